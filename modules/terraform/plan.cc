// What would be done: saved, so that exactly that is applied.

#include "modules/terraform/plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/fs/file.h"
#include "engine/base/text/suggestion.h"
#include "engine/store/shared_store.h"
#include "modules/declaration.h"
#include "modules/terraform/approval.h"
#include "modules/terraform/backend_switch.h"
#include "modules/terraform/diagnosis.h"
#include "modules/terraform/lineage.h"
#include "modules/terraform/plan_changes.h"
#include "modules/terraform/plan_variables.h"
#include "modules/terraform/state.h"
#include "modules/terraform/unsaved_state.h"
#include "modules/terraform/warnings.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

/// Providers, modules or a backend that came into the .tf files after they were initialised.
bool wants_init(const tool::Output& ran) {
  return ran.exit == 1 && (ran.err.find("terraform init") != std::string::npos ||
                           ran.err.find("tofu init") != std::string::npos);
}

/// A usual cause of an empty state is a wrong key: the plan would make everything a second time.
void require_state(Call& call, const Json& version, const PlanRequest& request) {
  const bool destroys = std::ranges::find(request.arguments, "-destroy") != request.arguments.end();
  if (version.is_null() && !call.flag("create") && !destroys) {
    refuse(Code::terraform_workspace,
           fmt::format("workspace {} has no state yet in {}", call.text("workspace"),
                       backend_of(call)),
           "correct the workspace or backend option; to start a new state, set create = true");
  }
}

// terraform only warns of a variable that there is not, and takes the value of another file.
void refuse_undeclared(const Call& call, const Json& shown) {
  const Json given = call.options().value("vars", Json::object());
  const Json declared =
      shown.value(Json::json_pointer("/configuration/root_module/variables"), Json::object());
  std::vector<std::string_view> names;
  for (const auto& [name, value] : declared.items()) {
    names.push_back(name);
  }
  for (const auto& [name, value] : given.items()) {
    if (!declared.contains(name)) {
      refuse(Code::terraform_config,
             fmt::format("vars: the configuration does not declare a variable \"{}\"{}", name,
                         did_you_mean_or_all(name, names)));
    }
  }
}

tool::Command plan_command(Call& call, const SavedPlan& made, const PlanRequest& request) {
  std::vector<std::string> words{"plan"};
  words.insert(words.end(), request.arguments.begin(), request.arguments.end());
  words.insert(words.end(), {"-input=false", "-no-color", "-detailed-exitcode", lock_timeout(call),
                             "-out=" + made.file().string()});
  tool::Command command = command_of(call, std::move(words));
  add_variables(command, request.variables);
  command.accepted = {0, 1, 2};
  return command;
}

Task<tool::Output> run_plan(Call& call, const SavedPlan& made, const PlanRequest& request,
                            Warnings& warnings) {
  tool::Command command = plan_command(call, made, request);
  command.on_line = [&warnings](Stream stream, std::string_view line) {
    if (stream == Stream::out) {
      warnings.read(tool::plain_output(std::string(line)));
    }
  };
  call.begin_observing_reads();  // only terraform knows which modules and templates it loads
  tool::Output ran = co_await run(call, command);
  if (wants_init(ran)) {
    co_await initialise(call);
    warnings = {};
    ran = co_await run(call, command);
  }
  call.end_observing_reads();
  // Terraform 1.15.5 reports a bad variables file, and then plans with the defaults.
  if (ran.exit == 1 || reports_error(ran.err)) {
    std::filesystem::remove(made.file());
    throw tool_of(call).diagnose({"terraform plan", ran.out, ran.err, ran.exit});
  }
  co_return ran;
}

bool is_planned_by(const Json& shown, std::string_view range) {
  const std::string version = first_version(string_field(shown, "terraform_version"));
  return !version.empty() && VersionRange::parse(range).value().contains(version);
}

/// Old versions cannot show a plan once the state has changed, as it has after a partial apply.
/// Other plans get no copy, which would bypass tofu's encryption.
bool needs_recorded_json(const Json& shown) {
  return is_planned_by(shown, ">=0.13,<1.2");
}

Json output_values(const Json& holder) {
  const Json outputs = holder.contains("outputs") ? holder.at("outputs") : Json::object();
  Json values = Json::object();
  for (const auto& [name, output] : outputs.items()) {
    values[name] = output.value("value", Json());
  }
  return values;
}

/// In 0.12, a plan that changes only outputs counts as empty, but only its apply stores them.
bool has_uncounted_outputs(const Json& shown, const Json& state) {
  return is_planned_by(shown, "<0.13") &&
         output_values(shown.value("planned_values", Json())) != output_values(state);
}

bool is_empty_plan(const Json& plan) {
  return plan.contains("empty") && plan.at("empty") == true;
}

Task<Json> plan(Call& call) {
  co_await make_ready(call);
  PlanRequest request = request_of(call, call.flag("destroy"));
  const SavedPlan made = co_await make_plan(call, std::move(request));
  co_return made.shown();
}

}  // namespace

PlanRequest request_of(const Call& call, bool destroys) {
  PlanRequest request{.arguments = call.options().value("args", std::vector<std::string>()),
                      .variables = variables_of(call),
                      .var_files = variables_of(call).files};
  if (destroys) {
    request.arguments.emplace_back("-destroy");
  }
  return request;
}

Task<SavedPlan> make_plan(Call& call, PlanRequest request) {
  require_state_key(call.host().shared_store, "a saved terraform plan");
  require_variable_files(call, request.variables.files);
  co_await store_unsaved_state(call);
  const Json state = co_await read_state(call);
  const Json before = version_of_state(state);
  require_state(call, before, request);
  co_await record_lineage(call, state);
  co_await forget_harmless_edit(call);
  const SavedPlan made = new_plan(call);
  const std::string at = format_timestamp(call.host().loop.clock().now());
  Warnings warnings;
  const tool::Output ran = co_await run_plan(call, made, request, warnings);
  const Json all = co_await show_plan(call, made);
  refuse_undeclared(call, all);
  Json shown = summary_of(all);
  shown["at"] = at;
  shown["empty"] = ran.exit == 0 && shown.at("actions").empty();
  shown.update(warnings.summary());
  shown.update(diffs_for_approval(call, all));
  Json about{{"workspace", workspace_key(call)},
             {"before", before},
             {"uncounted_outputs", has_uncounted_outputs(all, state)},
             {"arguments", request.arguments},
             {"var_files", request.var_files},
             {"shown", std::move(shown)}};
  record_ephemeral(call, all, about);
  SavedPlan kept = keep_plan(call, made, std::move(about));
  if (needs_recorded_json(all)) {
    write_file_atomically(kept.json_file(), dump_json(all));
  }
  co_return kept;
}

Task<Json> show_plan(Call& call, const SavedPlan& plan) {
  if (std::filesystem::exists(plan.json_file())) {
    co_return parse_json(read_file(plan.json_file(), kLargestPlan), "the record of a saved plan");
  }
  tool::Command command = command_of(call, {"show", "-json", plan.file().string()});
  try {
    co_return co_await read_json(call, std::move(command));
  } catch (Error& error) {
    if (error.code == Code::terraform_stale) {
      error.hint = "to plan again, run: runbook resume";
      if (!plan.about.is_null()) {
        error = needs_new_plan(error, plan);
      }
    }
    throw;
  }
}

Function plan_function() {
  return {
      .name = "plan",
      .effect = Effect::idempotent,
      .summary = "Creates and saves a plan. terraform.apply then applies exactly that plan.",
      .options = with_variables({{"destroy", Type::boolean, Required::no, "create a destroy plan"},
                                 {"args", Type::strings, Required::no,
                                  "extra arguments: \"-target=ADDRESS\", \"-replace=ADDRESS\""}}),
      .returns = table_with(
          {{"id", "string", "id of the saved plan"},
           {"at", "string", "creation time"},
           {"changes", "table[]",
            "list of { address, action, reason, attributes, note }; `action` is create, update, "
            "replace, delete, forget, import or move"},
           {"diffs", "table<string, string>", "masked diffs of the changed attributes, by address"},
           {"omitted_diffs", "integer", "number of diffs that did not fit into 64 KiB"},
           {"outputs", "table[]", "outputs that change, as a list of { name, action }"},
           {"actions", "table[]", "provider actions to invoke, as a list of { address, trigger }"},
           {"failed_checks", "string[]", "check blocks that fail, with their messages"},
           {"warnings", "string[]", "other terraform warnings"},
           {"lost", "string[]",
            "addresses of resources that are deleted, replaced or removed from the state"},
           {"drift", "string[]",
            "resources changed outside terraform; reported by terraform 1.0.1 and later"},
           {"add", "integer", "number of resources to add, including replacements"},
           {"change", "integer"},
           {"destroy", "integer", "number of resources to destroy, including replacements"},
           {"empty", "boolean", "true if the plan has no changes"}}),
      .errors = with_errors({Code::terraform_locked, Code::terraform_state_unsaved}),
      .run = plan,
      .executes_in_dry_run = true,
      .replay = {.plan = {.applied_by = "terraform.apply",
                          .id_field = "plan",
                          .is_empty = is_empty_plan}},
      .role = CallRole::temporary};
}

}  // namespace runbook::terraform
