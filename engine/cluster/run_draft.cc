#include "engine/cluster/run_draft.h"

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "engine/advice/repeating_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/temporary_directory.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/load.h"
#include "engine/journal/submission.h"
#include "engine/lua/values.h"
#include "engine/recipe/env_variables.h"
#include "engine/recipe/parameter_value.h"
#include "engine/recipe/parameters.h"
#include "engine/recipe/profile.h"
#include "engine/session/admission.h"
#include "engine/session/allowed_changes.h"
#include "engine/session/inputs.h"
#include "engine/session/loop_options.h"
#include "engine/session/opened_run.h"
#include "engine/session/recipe_lock.h"
#include "engine/session/recorded_files.h"
#include "engine/session/repeated_command.h"
#include "engine/session/run_reporter.h"
#include "engine/session/session_record.h"
#include "engine/session/start_command.h"
#include "engine/session/store_secrets.h"
#include "engine/store/unused_run_id.h"

namespace runbook {
namespace {

constexpr std::chrono::seconds kLockTimeout{10};

/// Makes the parameter optional, and removes its default and its file.
void remove_implicit_sources(Parameter& parameter) {
  parameter.required = false;
  parameter.fallback = nullptr;
  parameter.file.clear();
}

bool is_set_by_cluster(const ClusterSettings& cluster, const Parameter& parameter) {
  return cluster.secrets.contains(parameter.env) || cluster.env.contains(parameter.env);
}

/// The job gets the recipe's env files, so their values need not be recorded for it.
bool is_set_in_job(const ClusterSettings& cluster, const Parameter& parameter) {
  return is_set_by_cluster(cluster, parameter) || added_variables().contains(parameter.env);
}

std::string secret_advice(const ClusterSettings& cluster, const Parameter& parameter) {
  if (parameter.env.empty()) {
    return fmt::format(
        "declare it with env = 'NAME', and add NAME: SECRET/KEY to clusters.{}.secrets in "
        "runbook.yaml",
        cluster.name);
  }
  return fmt::format("the job reads it from {}, which clusters.{}.secrets in runbook.yaml sets",
                     parameter.env, cluster.name);
}

/// Checks only the values of -p and -P.
CheckedParameters check_typed(const ClusterSettings& cluster, std::vector<Parameter> declared,
                              const RunOptions& options) {
  for (Parameter& parameter : declared) {
    remove_implicit_sources(parameter);
  }
  GivenParameters given;
  given.arguments = options.parameters;
  given.files = options.parameter_files;
  given.directory = options.directory;
  CheckedParameters checked = check_parameters(declared, given, options.root);
  for (const Parameter& parameter : declared) {
    if (parameter.type == ParameterType::secret && checked.values.contains(parameter.name)) {
      refuse(Code::parameters_invalid,
             fmt::format("{} is a secret, which is never sent to a cluster ({})", parameter.name,
                         checked.sources.at(parameter.name)),
             "remove the value; " + secret_advice(cluster, parameter));
    }
  }
  return checked;
}

void check_secret_source(const ClusterContext& context, const ClusterSettings& cluster,
                         const Parameter& secret) {
  if (!secret.required || !secret.fallback.is_null() || !secret.file.empty() ||
      is_set_in_job(cluster, secret)) {
    return;
  }
  if (secret.env.empty()) {
    refuse(Code::parameters_invalid,
           fmt::format("a job has no source for the secret {}", secret.name),
           secret_advice(cluster, secret));
  }
  if (!cluster.entry.contains("patch")) {
    context.warn("missing_job_secret",
                 fmt::format("the secret {} needs {}, which is not in clusters.{}.secrets",
                             secret.name, secret.env, cluster.name));
  }
}

/// Returns the parameters whose values this machine decides.
Inputs submitted_inputs(const ClusterContext& context, const ClusterSettings& cluster,
                        Header header, const RunOptions& options, const Profile* profile,
                        SecretVault& vault) {
  const Json typed = check_typed(cluster, header.parameters, options).values;
  for (Parameter& parameter : header.parameters) {
    const bool is_secret = parameter.type == ParameterType::secret;
    const bool is_profile_secret = profile != nullptr && profile->secrets.contains(parameter.name);
    if (is_secret && !is_profile_secret && !typed.contains(parameter.unless)) {
      check_secret_source(context, cluster, parameter);
    }
    if ((is_secret || is_profile_secret || is_set_in_job(cluster, parameter)) &&
        !typed.contains(parameter.name)) {
      remove_implicit_sources(parameter);
      parameter.env.clear();
    }
  }
  return first_inputs(header, options, vault);
}

/// A lock function may need the job's tools or secrets. The job takes the lock in any case.
std::string predicted_lock(const ClusterContext& context, RunOptions options, OpenedRun& run,
                           RunObserver& observer) {
  if (!run.file.header->has_lock) {
    return run.file.header->lock.value_or("");
  }
  const TemporaryDirectory directory("runbook-lock");
  options.state_folder = std::filesystem::absolute(directory.path());
  std::filesystem::create_directories(options.state_folder / "runs" / run.id);
  options.timeout = kLockTimeout;
  RunReporter reporter(observer);
  const JournalHooks no_hooks;
  try {
    return ask_recipe_lock({context.clock, context.store, context.modules, reporter, no_hooks,
                            Journal::Writer::on_loop},
                           options, run);
  } catch (const LockNotFound& failure) {
    if (!failure.report.error) {
      throw Error(Code::cancelled, "the submission was interrupted", "run the command again");
    }
    context.print("note: the job will take the recipe's lock, which cannot be computed here: " +
                  one_line(observer.redactor->redact(failure.report.error->message)));
    return {};
  }
}

/// Returns the last answer to a changed parameter.
Answer cluster_restart_answer(const RunState& state, const Header& header, RunOptions options,
                              const CheckedParameters& typed) {
  Json kept = Json::object();
  for (const auto& entry : state.created.parameters.items()) {
    kept[entry.key()] = typed.values.contains(entry.key()) ? Json() : entry.value();
  }
  if (state.created.item_limit.is_string()) {
    options.limit = state.created.item_limit.get<std::string>();
  }
  if (state.submission && runs_on_cluster(state) && !refusal_to_restart(state, options.run)) {
    const Invocation invocation = typed_invocation(options, header.parameters, kept)
                                      .with({option_with_value("--on", state.submission->cluster)});
    if (std::optional<CommandLine> restart = restart_command(invocation)) {
      const std::string repeats = new_run_repeats(state);
      restart->needs_confirmation = !repeats.empty();
      return {"Start over" + repeats, {*restart}};
    }
  }
  return {"Cancel the run", {CommandLine{"cancel", options.run}}};
}

/// The job compares the parameters too, including paths and URLs with secrets, but by then this
/// command has superseded the previous job, and may have detached.
void reject_changed_parameters(const RunState& state, const Header& header,
                               const RunOptions& options, const CheckedParameters& typed,
                               const CommandLine::Options& placement) {
  std::set<std::string> allowed = changes_allowed(state, options);
  allowed.insert(options.keep.begin(), options.keep.end());
  const Json& recorded = state.created.parameters;
  std::vector<std::string> changed;
  for (const Parameter& parameter : header.parameters) {
    const std::string& name = parameter.name;
    const bool is_comparable = typed.values.contains(name) && recorded.contains(name) &&
                               !typed.relative_paths.contains(name) &&
                               secret_parts(parameter, typed.values.at(name)).empty() &&
                               url_logins(typed.values.at(name)).empty();
    if (is_comparable && !parameter.may_change && !allowed.contains(name) &&
        typed.values.at(name) != recorded.at(name)) {
      changed.push_back(name);
    }
  }
  if (changed.empty()) {
    return;
  }
  RunOptions accepted = options;
  accepted.may_change.insert(accepted.may_change.end(), changed.begin(), changed.end());
  const Invocation accepting = typed_invocation(accepted, header.parameters);
  throw answered_error(Code::parameters_changed,
                       fmt::format("{} {} changed since the run was started",
                                   fmt::join(changed, ", "), changed.size() == 1 ? "has" : "have"),
                       {{"List the finished steps that used the old value",
                         {repeated_command(accepting, {{"--dry-run"}})}},
                        {"Use the new value. Add --rerun for each step that needs it",
                         {repeated_command(accepting.with(placement))}},
                        {"Keep the old value",
                         {repeated_command(invocation_of(options, options.run).with(placement))}},
                        cluster_restart_answer(state, header, options, typed)},
                       Json::object())
      .with_effect(EffectDone::none);
}

}  // namespace

RunDraft draft_run(const ClusterContext& context, const ClusterSettings& cluster,
                   const RunOptions& options) {
  RunOptions local = options;
  if (options.profile != nullptr) {
    local.profile = std::make_shared<Profile>(*options.profile);
    local.profile->secrets.clear();  // the job reads them
  }
  RunObserver observer;
  OpenedRun run{.id = unused_run_id(context.store),
                .file = read_recipe_file(options.root, options.recipe, context.modules)};
  check_limit_applies(options, context.modules);
  options.check_recipe(options);
  run.vault = std::make_unique<SecretVault>(run.id, *observer.redactor);
  mask_store_secrets(context.store.shared(), *run.vault, *observer.redactor);
  const Header header = run.file.header.value_or(Header());
  run.variables = load_env_files(header, options.root);
  run.inputs = submitted_inputs(context, cluster, header, local, options.profile.get(), *run.vault);
  for (const Sentence& notice : run.inputs->notices) {
    context.print("note: " + redacted(*observer.redactor, notice));
  }
  RunDraft draft{
      .id = run.id,
      .created = creation_event(run, options, *run.inputs),
      .is_fresh = options.beside_others,
      .paths = run.vault->to_references(run.inputs->paths),
      .url_secrets = run.inputs->url_secrets,
      .commands = commands_beside_rival(typed_invocation(options, header.parameters)
                                            .with({option_with_value("--on", cluster.name)}))};
  if (!options.parameter_files.empty()) {
    draft.parameter_files = parameter_files_event(options);
  }
  if (run.file.header) {
    draft.lock = predicted_lock(context, local, run, observer);
  }
  return draft;
}

Json typed_parameters(const ClusterContext& context, const ClusterSettings& cluster,
                      const RunOptions& options, bool updates_files) {
  if (options.parameters.empty() && options.parameter_files.empty()) {
    return Json::object();
  }
  const Header header =
      read_recipe_file(options.root, options.recipe, context.modules).header.value_or(Header());
  const RunState state = read_run_state(context.store, options.run);
  CheckedParameters checked = check_typed(cluster, header.parameters, options);
  checked.values.update(checked.relative_paths);
  if (!options.own_parameters) {
    CommandLine::Options placement{option_with_value("--on", cluster.name)};
    if (updates_files) {
      placement.push_back({"--update"});
    }
    reject_changed_parameters(state, header, options, checked, placement);
  }
  for (const Parameter& parameter : header.parameters) {
    if (parameter.type == ParameterType::json && checked.values.contains(parameter.name)) {
      checked.values[parameter.name] = lua::unescape_keys(checked.values[parameter.name]);
    }
  }
  return checked.values;
}

std::optional<Json> resolved_parameters(const ClusterContext& context,
                                        const ClusterSettings& cluster, const RunOptions& options,
                                        const RunState& state, bool updates_files) {
  Header header;
  std::unique_ptr<AddedVariables> variables;
  try {
    require_state_key(context.store.shared(), "a parameter's value");
    header =
        read_recipe_file(options.root, options.recipe, context.modules).header.value_or(Header());
    variables = load_env_files(header, options.root);
  } catch (const Error& error) {  // a job that uses the recorded files needs none of these
    context.print("note: your -P files and variables are not compared with the run's parameters: " +
                  one_line(error.message));
    return std::nullopt;
  }
  std::erase_if(header.parameters, [&options](const Parameter& parameter) {
    return parameter.type == ParameterType::secret ||
           (options.profile != nullptr && options.profile->secrets.contains(parameter.name));
  });
  std::vector<std::string> set_by_cluster;
  for (Parameter& parameter : header.parameters) {
    if (is_set_by_cluster(cluster, parameter)) {
      set_by_cluster.push_back(parameter.name);
      remove_implicit_sources(parameter);
      parameter.env.clear();
    }
  }
  Redactor redactor;
  CommandLine::Options placement{option_with_value("--on", cluster.name)};
  if (updates_files) {
    placement.push_back({"--update"});
  }
  Json values =
      values_for_job(header, options, state, SecretVault(options.run, redactor), placement);
  for (const std::string& name : set_by_cluster) {
    if (values.contains(name) && values.at(name).at("value").is_null()) {
      values.erase(name);
    }
  }
  return values;
}

}  // namespace runbook
