// Applies a saved plan, once. apply_probe.h determines the outcome of an interrupted apply.

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/fs/file.h"
#include "modules/declaration.h"
#include "modules/terraform/apply_intent.h"
#include "modules/terraform/apply_probe.h"
#include "modules/terraform/approval.h"
#include "modules/terraform/known_state.h"
#include "modules/terraform/lineage.h"
#include "modules/terraform/plan.h"
#include "modules/terraform/plan_changes.h"
#include "modules/terraform/plan_variables.h"
#include "modules/terraform/preview.h"
#include "modules/terraform/progress.h"
#include "modules/terraform/state.h"
#include "modules/terraform/state_file.h"
#include "modules/terraform/unsaved_state.h"
#include "modules/terraform/warnings.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

// The shell gets the same INT as terraform, and waits for it. Before 0.15 terraform ends with 0
// also where that has stopped it half-way. `sync`: after a power cut too it is known that it had
// begun. `chmod` protects kErroredState even if the engine is gone; a umask would also change the
// files that providers create. $1 is the local state file, or empty; `version` writes what
// SavedPlan::version_left() reads.
constexpr const char* kScript =
    "state_file=$1; shift; version() { test ! -f \"$1\" || "
    "grep -oE '\"serial\": ?[0-9]+|\"lineage\": ?\"[^\"]*\"' \"$1\" 2>/dev/null | head -n 2; }; "
    "trap 'stopped=1' INT; echo begun >\"$0\" && sync \"$0\" || exit 125; test -z \"$stopped\" && "
    "\"$@\"; status=$?; test -z \"$stopped\" || test $status != 0 || ! \"$1\" version 2>/dev/null "
    "| grep -q '^Terraform v0\\.1[0-4]\\.' || status=1; "
    "test ! -f errored.tfstate || chmod 600 errored.tfstate; trap '' INT; "
    "version \"$state_file\" >\"$0.state\"; version errored.tfstate >\"$0.unsaved\"; "
    "echo $status >>\"$0\"; exit $status";

// --- what is applied -----------------------------------------------------------------------------

/// A plan freezes abspath(), path.cwd and variables, so it could read or write the old checkout.
Task<void> refuse_former_paths(Call& call, const SavedPlan& plan) {
  const std::string root = string_field(plan.about, "root");
  if (root.empty() || root == call.host().root.string()) {
    co_return;
  }
  const Json shown = co_await show_plan(call, plan);
  const std::vector<std::string> users = users_of_path(shown, root);
  if (!users.empty()) {
    reject_plan(
        Code::terraform_stale,
        fmt::format("the saved plan cannot be applied here: it was created in {}, and has that "
                    "path in {}",
                    root, fmt::join(users, ", ")),
        plan);
  }
}

/// A dry run reports an empty plan as no change. A real run applies it, which saves the state with
/// refreshed attributes, and encrypts it with the current key.
bool is_skipped(Call& call, const SavedPlan& plan) {
  return call.is_dry_run() && plan.shown().at("empty") == true &&
         !plan.about.value("uncounted_outputs", false);
}

/// `applied`: the plan that terraform is given, unless it is skipped; null: there is none.
Intent intent_of(Call& call, const SavedPlan& asked, const SavedPlan* applied) {
  const Json& shown = asked.shown();
  const bool is_empty = applied == nullptr || is_skipped(call, *applied);
  const std::string counts =
      fmt::format("{} to add, {} to change, {} to destroy", shown.at("add").dump(),
                  shown.at("change").dump(), shown.at("destroy").dump());
  return {{{"text", fmt::format("{} in {}, workspace {}", counts, backend_of(call),
                                call.text("workspace"))},
           {"plan", asked.id()},
           {"applied", is_empty ? Json() : Json(applied->id())},
           {"begun", false},
           {"rereads_inputs_of", asked.step()},
           {"add", shown.at("add")},
           {"change", shown.at("change")},
           {"destroy", shown.at("destroy")}},
          {}};
}

// An apply of ours has done a part of the plan. What is left is planned with the same variables,
// and needs no second approval, but for what the first plan did not have.
Task<Intent> prepare_rest(Call& call, const SavedPlan& asked) {
  const Json approved = co_await show_plan(call, asked);
  PlanRequest request{.arguments = asked.about.at("arguments").get<std::vector<std::string>>(),
                      .variables = variables_for_rest(call, asked, approved),
                      .var_files = variable_files_of(call, asked)};
  const SavedPlan rest = co_await make_plan(call, std::move(request));
  const Json planned = co_await show_plan(call, rest);
  std::vector<std::string> others = unapproved(approved, planned);
  const auto is_other = [&](const Json& address) {
    return std::ranges::find(others, address.get<std::string>()) != others.end();
  };
  // A resource that the plan only creates may have been imported, or created by someone else.
  const Json& approved_losses = asked.shown().at("lost");
  for (const Json& address : rest.shown().at("lost")) {
    if (!is_other(address) &&
        std::find(approved_losses.begin(), approved_losses.end(), address) ==
            approved_losses.end() &&
        !replaces_unfinished(call, rest, address.get<std::string>())) {
      others.push_back(address.get<std::string>());
    }
  }
  if (others.empty() || !call.has("approved")) {
    auto lost = rest.shown().at("lost").get<std::vector<std::string>>();
    std::erase_if(lost, [&](const std::string& address) { return !is_other(address); });
    refuse_losses(call, rest, std::move(lost));
    if (!others.empty()) {
      call.warn("planned again",
                fmt::format("the rest of the partly applied plan was planned from the current "
                            "files, and differs from the saved plan in {}",
                            fmt::join(others, ", ")));
    }
    co_return intent_of(call, asked, &rest);
  }
  Intent intent = intent_of(call, asked, nullptr);
  intent.data["left"] = rest.shown();
  for (const char* list : {"changes", "actions"}) {
    for (Json& change : intent.data["left"][list]) {
      change["new"] = is_other(change.at("address"));
    }
  }
  co_return intent;
}

Task<Intent> prepare_saved(Call& call) {
  const SavedPlan asked = get_plan(call);
  refuse_losses(call, asked);
  co_await store_unsaved_state(call);
  const Json now = co_await state_version(call);
  const bool is_same = now == asked.about.at("before");
  if (!is_same && asked.end().empty()) {
    reject_plan(
        Code::terraform_stale,
        fmt::format(
            "the saved plan is stale: the state has changed since the plan was created at {}",
            asked.shown().at("at").get<std::string>()),
        asked);
  }
  if (!is_whole(asked)) {
    reject_plan(Code::terraform_plan_gone,
                fmt::format("the file of the saved plan {} is missing or was modified", asked.id()),
                asked);
  }
  co_await refuse_former_paths(call, asked);
  co_await require_planned_inputs(call, asked);
  if (is_same) {
    co_return intent_of(call, asked, &asked);
  }
  co_return co_await prepare_rest(call, asked);
}

Task<Intent> prepare_fresh(Call& call, bool destroys) {
  PlanRequest request = request_of(call, destroys);
  const SavedPlan plan = co_await make_plan(call, std::move(request));
  refuse_losses(call, plan);
  co_return intent_of(call, plan, &plan);
}

Task<Intent> prepare_apply(Call& call) {
  co_await make_ready(call);
  if (call.has("plan")) {
    co_return co_await prepare_saved(call);
  }
  co_return co_await prepare_fresh(call, false);
}

Task<Intent> prepare_destroy(Call& call) {
  co_await make_ready(call);
  co_return co_await prepare_fresh(call, true);
}

// --- applying ------------------------------------------------------------------------------------

/// What terraform said, as an error of an apply that had begun. `printed`: the state, where
/// terraform could store it nowhere; store_unsaved_state() finds it.
Error partial(Call& call, const Progress& progress, const std::string& printed,
              const SavedPlan& plan, Error error) {
  std::filesystem::path file = folder_of(call) / kErroredState;
  if (!printed.empty()) {
    file = plan.folder / "printed.tfstate";
    write_file_atomically(file, printed);
  }
  if (std::filesystem::is_regular_file(file)) {
    error.message +=
        fmt::format("; the state, including its secrets, is saved in {}", file.string());
  }
  if (error.code == Code::terraform_stale) {
    error = needs_new_plan(error, plan);
  }
  if (error.code == Code::tool_failed || error.code == Code::terraform_config) {
    error.code = Code::terraform_partial;
    error.message = fmt::format("{} of {} changes were applied; {}", progress.done(),
                                progress.all(), error.message);
    error.hint.clear();
  }
  return error;
}

/// With remote execution, a run without changes ends with its plan, which cannot be applied.
bool is_refused_as_empty(const SavedPlan& plan, const Error& error) {
  return plan.shown().at("empty") == true &&
         error.message.find("Saved plan has no changes") != std::string::npos;
}

/// Returns Warnings::summary().
Task<Json> apply_plan(Call& call, const SavedPlan& plan) {
  Progress progress(plan.shown().at("changes"));
  Progress errors(Json::array());  // of stderr, where a state is printed that cannot be stored
  tool::Command command = command_of(
      call, {"apply", "-input=false", "-no-color", lock_timeout(call), plan.file().string()});
  co_await add_apply_variables(call, plan, command);
  Warnings warnings;
  const std::filesystem::path state = local_state_file(call);
  const std::vector<std::string> shell{"-c", kScript, plan.end_file().string(),
                                       state.empty() ? "" : (call.host().root / state).string(),
                                       call.text("program")};
  command.arguments.insert(command.arguments.begin(), shell.begin(), shell.end());
  command.program = "/bin/sh";
  command.logged = tool::Logged::nothing;   // but for what stands below: a state has secrets in it
  command.capture = std::size_t{64} << 20;  // the reason is printed after the state
  command.on_line = [&](Stream stream, std::string_view line) {
    const std::string plain = tool::plain_output(std::string(line));
    if (!(stream == Stream::out ? progress : errors).hear(plain)) {
      return;
    }
    call.log(stream, plain);
    if (stream == Stream::out) {
      warnings.read(plain);
      call.waits(progress.text(), 0);
    }
  };
  require_durable_state(call);
  std::filesystem::remove(plan.created_file());
  co_await mark_begun(call);
  begin_state_change(call, plan.id());
  std::optional<Error> failure;
  try {
    co_await run(call, std::move(command));
  } catch (const Error& error) {
    failure = error;
  }
  co_await end_state_change(call);
  if (!has_recorded_lineage(call) && !plan.was_killed()) {
    co_await update_lineage(call);  // the first apply creates the state
  }
  if (!failure || is_refused_as_empty(plan, *failure)) {
    co_return warnings.summary();
  }
  if (plan.was_killed()) {
    Json intent = call.intent();
    intent["made"] = progress.made();
    intent["action_started"] = progress.has_started_action();
    co_await call.amend(std::move(intent));
    throw failure->with_effect(EffectDone::unknown);
  }
  Error error = partial(call, progress, errors.printed_state(), plan, *failure);
  write_file_atomically(plan.created_file(), dump_json(Json(progress.made())));
  throw error.with_effect(EffectDone::none);
}

Task<Json> run_apply(Call& call) {
  const Json intent = call.intent();
  const std::optional<SavedPlan> plan = applied_plan(call, intent);
  Json result = result_of(intent);
  result.update(planned_warnings(call, intent));
  if (plan) {
    const Json printed = co_await apply_plan(call, *plan);
    result = with_apply_warnings(std::move(result), printed);
  }
  if (!intent.contains("left")) {
    forget_plans(call, intent);
  }
  co_return result;
}

// --- declarations --------------------------------------------------------------------------------

Json apply_identity(Call& call) {
  if (call.has("plan")) {
    return {{"plan", call.text("plan")}};
  }
  Json same = Json::object();
  for (const char* key : {"cwd", "workspace", "backend", "args"}) {
    same[key] = call.options().value(key, Json());
  }
  if (!backend_files(call).empty()) {
    same["backend_files"] = backend_files(call);
  }
  return same;
}

Result applied() {
  return table_with({{"add", "integer", "number of resources added, according to the plan"},
                     {"change", "integer"},
                     {"destroy", "integer"},
                     {"plan", "string", "id of the applied plan"},
                     {"failed_checks", "string[]?",
                      "failed check blocks; nil if runbook was killed during the apply"},
                     {"warnings", "string[]?",
                      "other terraform warnings; nil if runbook was killed during the apply"},
                     {"left", "table?",
                      "a new plan; returned if completing an interrupted apply requires changes "
                      "that have not been approved"}});
}

const Option kArgumentsOption{"args", Type::strings, Required::no,
                              "extra arguments for terraform plan, such as \"-target=ADDRESS\"; "
                              "a saved plan must have been created with them"};

Option may_lose(Required required) {
  return {"may_lose", Type::strings, required,
          "resource addresses that may be deleted, replaced or removed from the state; * is a "
          "wildcard"};
}

std::vector<Code> apply_errors() {
  return with_errors({Code::terraform_locked, Code::terraform_unapproved, Code::terraform_stale,
                      Code::terraform_plan_gone, Code::terraform_partial,
                      Code::terraform_state_unsaved, Code::workspace_ephemeral});
}

}  // namespace

Function apply_function() {
  return {.name = "apply",
          .effect = Effect::once,
          .summary =
              "Applies a saved plan, or creates and applies a plan if none is given. After an "
              "interruption, applies the remaining changes. If terraform itself was killed, the "
              "operator must check for resources that were created but not recorded in the state.",
          .options = with_variables(
              {{"plan", Type::string, Required::no, "id of a saved plan"},
               {"approved", Type::table, Required::no,
                "the approval record (approver, plan and time), added by infra:approve()"},
               {"from_handle", Type::table, Required::no,
                "the handle's part of `vars` and `var_files`, added by infra:apply(); the rest "
                "must agree with a saved plan"},
               may_lose(Required::no),
               kArgumentsOption}),
          .returns = applied(),
          .errors = apply_errors(),
          .identity = apply_identity,
          .run = run_apply,
          .prepare = prepare_apply,
          .probe = probe_apply,
          .describe = [](Call& call) { return describe_command(call, {"apply"}); },
          .preview = [](Call& call) { return preview_apply(call, prepare_apply); },
          .role = CallRole::convergent};
}

Function destroy_function() {
  return {.name = "destroy",
          .effect = Effect::once,
          .summary =
              "Destroys all resources in the workspace. Every resource must match an address in "
              "the may_lose option.",
          .options = with_variables({may_lose(Required::yes), kArgumentsOption}),
          .returns = applied(),
          .errors = apply_errors(),
          .identity = apply_identity,
          .run = run_apply,
          .prepare = prepare_destroy,
          .probe = probe_apply,
          .describe = [](Call& call) { return describe_command(call, {"destroy"}); },
          .preview = [](Call& call) { return preview_apply(call, prepare_destroy); },
          .role = CallRole::convergent};
}

}  // namespace runbook::terraform
