#include "engine/session/session_record.h"

#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <utility>

#include "engine/advice/start_arguments.h"
#include "engine/base/advice_text.h"
#include "engine/base/ci_job.h"
#include "engine/base/identity.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/valid_text.h"
#include "engine/files/git/git_refs.h"
#include "engine/io/process/process_table.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/rewind.h"
#include "engine/journal/submission.h"
#include "engine/lua/calls/secrets/resumed_secrets.h"
#include "engine/recipe/profile.h"
#include "engine/session/allowed_changes.h"
#include "engine/session/context/kubeconfig.h"
#include "engine/session/context/parameters.h"
#include "engine/session/given_answers.h"
#include "engine/session/location/working_directory.h"
#include "engine/session/recorded_files.h"
#include "engine/session/start_command.h"
#include "engine/step/loops/item_limit.h"
#include "engine/step/replay/rollback_watch.h"

namespace runbook {
namespace {

/// Whether a run has recorded nothing but that it began.
bool is_blank(const RunState& state) {
  return state.values.empty() && state.steps.empty();
}

/// Adds the parameters that the submitter of a run has left to the cluster.
event::ValueRecorded completed_inputs(event::RunCreated created, const Inputs& inputs,
                                      const SecretVault& vault) {
  for (const auto& [name, value] : inputs.values.items()) {
    if (!created.parameters.contains(name)) {
      created.parameters[name] = vault.to_references(value);
      created.sources[name] = inputs.sources.at(name);
    }
  }
  created.secrets.update(inputs.fingerprints);
  return records::kCompletedInputs.event({{"parameters", created.parameters},
                                          {"sources", created.sources},
                                          {"secrets", created.secrets}});
}

/// Returns the value of kStartArguments; nothing if it would be too long to print.
std::string start_arguments(const EngineParts& parts, const OpenedRun& run, RunOptions options,
                            const Inputs& inputs) {
  constexpr std::size_t kLongestArguments = 1000;
  const RunState& state = parts.journal.state();
  const std::string& earlier = string_field(state.session.options, kStartArguments);
  // Without them, no report offers --restart, which would also cancel the run that --fresh has
  // kept.
  const bool is_fresh =
      state.sessions == 0 ? options.beside_others && options.once_for.empty() : earlier.empty();
  if (is_fresh) {
    return {};
  }
  const auto is_same = [](const auto& left, const auto& right) {
    return left.first == right.first && left.second.value == right.second.value;
  };
  if (!earlier.empty() && options.root == state.created.root &&
      std::ranges::equal(inputs.current, inputs.previous, is_same)) {
    return earlier;
  }
  options.parameter_files = inputs.files;
  const std::set<std::string> supplied = keep_repeatable_arguments(options, inputs);
  Json values = Json::object();
  for (const auto& [name, value] : inputs.values.items()) {
    if (options.submission == 0 && supplied.contains(name)) {
      continue;  // `options` has it
    }
    if (parts.vault.to_references(value) == value) {
      values[name] = value;
    } else if (inputs.current.contains(name) && is_typed_source(inputs.current.at(name).source)) {
      values[name] = "...";
    }
  }
  std::vector<Parameter> declared =
      run.file.header ? run.file.header->parameters : std::vector<Parameter>();
  CommandLine::Options recorded;
  if (options.profile == nullptr && state.created.profile.is_string()) {
    recorded = recorded_invocation(state).options;
    for (Parameter& parameter : declared) {
      parameter.fallback = nullptr;  // the profile may override a default
    }
  }
  const Invocation invocation = typed_invocation(options, declared, values).with(recorded);
  const std::string& recipe = invocation.recipe;
  std::string flags = options_text(start_command(invocation, {}, CommandUse::start_record).options);
  flags.insert(0, flags.empty() ? "" : " ");
  if (recipe.starts_with('-') || flags.size() > kLongestArguments) {
    return {};
  }
  return parts.redactor.redact(
      valid_text(shell_word(options.submission == 0 ? recipe : state.created.recipe) + flags));
}

/// A new container has another ID for the directory of the previous session.
void record_same_directory(Journal& journal, const RunOptions& options, const std::string& id) {
  const RunState& state = journal.state();
  if (state.directories.empty()) {
    return;
  }
  const std::string previous = first_directory_id(state, state.directories.back());
  if (previous != first_directory_id(state, id) && is_directory_of(options, state.session)) {
    journal.append(records::kSameDirectory.event(previous, id));
  }
}

}  // namespace

// A blank run follows today's rules, whether it is new or was killed before it could record them.
bool hides_null_fields(const RunState& state) {
  return is_blank(state) || records::kNullFields.exists(state);
}

event::RunCreated creation_event(const OpenedRun& run, const RunOptions& options,
                                 const Inputs& inputs) {
  event::RunCreated created;
  created.recipe = options.recorded_recipe();
  created.name = run_name(options, run.file);
  created.root = options.root.string();
  created.parameters = run.vault->to_references(inputs.values);
  created.sources = inputs.sources;
  created.secrets = inputs.fingerprints;
  created.user = user_name();
  created.host = host_name();
  if (options.call_answers != nullptr) {
    created.mocked = true;
  }
  if (options.profile != nullptr) {
    created.profile = options.profile->name;
  }
  if (!options.once_for.empty()) {
    created.once_for = options.once_for;
  }
  if (!options.limit.empty()) {
    created.item_limit = options.limit;
  }
  return created;
}

event::ValueRecorded language_rules_event() {
  return records::kNullFields.event("read as nil");
}

void record_start(EngineParts& parts, const OpenedRun& run, const RunOptions& options,
                  const Inputs& inputs, SessionContext& context) {
  Journal& journal = parts.journal;
  const bool was_blank = is_blank(journal.state());
  const bool completes_inputs = awaits_first_session(journal.state());
  if (!run.resumed) {
    journal.append(creation_event(run, options, inputs));
  } else if (completes_inputs) {
    journal.append(completed_inputs(journal.state().created, inputs, parts.vault));
  }
  event::SessionStarted started;
  started.resumed = run.resumed && !completes_inputs;
  started.pid = ::getpid();
  started.user = user_name();
  started.host = host_name();
  started.boot = boot_id();
  started.options = Json{{"accept_new", options.accept_new},
                         {"rerun", options.rerun},
                         {"cancel_on_failure", options.cancel_on_failure}};
  started.options.update(working_directory_ids(options));
  record_same_directory(journal, options, string_field(started.options, "directory"));
  if (options.root != journal.state().created.root) {
    started.options["root"] = options.root.string();
  }
  if (context.git && !context.git->commit.empty()) {
    started.options[kSessionBranch] =
        parts.redactor.redact(valid_text(GitRefs(options.root).current_branch()));
  }
  started.options[kGivenAnswers] = given_answers(options, parts.vault);
  std::optional<CiJob> ci = current_ci_job();
  if (options.submission != 0) {
    started.options[kSubmission] = options.submission;
    started.options["saves_edits"] = true;
    ci = recorded_ci_job(journal.state().submission.value().request);
  }
  if (ci) {
    started.options[kCiJob] = *ci;
  }
  if (options.is_attended && (!run.resumed || journal.state().session.options.contains("web"))) {
    started.options["web"] = true;  // the web UI has started every session so far
  }
  if (acts_for_web_user()) {
    started.options["web_user"] = true;
  }
  started.options.update(current_rules_options());
  if (options.purpose == Purpose::run) {
    started.options[kStartArguments] = start_arguments(parts, run, options, inputs);
  }
  if (options.retry_failed) {
    started.options["retry_failed"] = true;
  }
  if (!inputs.paths.empty()) {
    started.options["paths"] = parts.vault.to_references(inputs.paths);
  }
  if (!options.as_new.empty()) {
    started.options["new"] = options.as_new;
  }
  if (!options.as_same.empty()) {
    started.options["same"] = options.as_same;
  }
  if (options.purpose == Purpose::cancel) {
    started.options["cancel"] = true;
  }
  if (options.force) {
    started.options["force"] = true;
  }
  if (options.purpose == Purpose::undo) {
    started.options["undo"] = parts.vault.conceal(options.reason);
  }
  store_context(started, context, journal.state().created);
  context.parameters.reset();
  journal.append(std::move(started));
  if (was_blank) {
    journal.append(language_rules_event());
  }
  record_kubeconfig_target(parts);
  record_parameter_files(journal, inputs.recorded_files, options);
  const bool takes_limit = options.purpose == Purpose::run && !options.own_parameters;
  if (takes_limit && !options.limit.empty() && options.limit != recorded_limit(journal.state())) {
    record_limit(journal, options.limit);
  }
  record_allowed_changes(journal, options, inputs.current);
  for (const std::string& name : inputs.corrected) {
    lua::record_rotation(parts.session, name, inputs.fingerprints.at(name).get<std::string>());
  }
  for (const std::string& name : inputs.late) {
    journal.append(
        records::kParameter.event(parts.vault.to_references(inputs.values.at(name)), name));
  }
}

Json added_parameters(const RunState& state) {
  return records::kParameter.all(state);
}

std::vector<FormerResult> record_reruns(EngineParts& parts, const std::vector<std::string>& steps,
                                        const std::function<RecipeOutline()>& outline) {
  std::vector<FormerResult> former;
  for (const std::string& step : steps) {
    const RunState& state = parts.journal.state();
    if (const StepState* known = state.find_step(step);
        known != nullptr && has_result(known->state)) {
      former.push_back({step, known->value});
    }
    // The event is needed for a new step too, or a cluster's retry of the job would repeat it.
    const bool is_new = outline && state.steps.under(step).empty() && names_step(outline(), step);
    std::vector<std::string> forgotten =
        is_new ? std::vector<std::string>()
               : forgotten_by_rerun(state, step, parts.session.settings.reuse);
    record_interrupted_rollbacks(parts.session, forgotten);
    for (const CallState* call :
         calls_among(repeated_by_rewind(state, step, forgotten), EffectSource::open_call)) {
      if (call->resource.empty()) {
        event::CallEnded ended{.call = call->begun, .result = {}, .error = {}, .settled = "rerun"};
        ended.error = Error(Code::outcome_unknown, "abandoned by --rerun")
                          .with_effect(EffectDone::none)
                          .to_json();
        parts.journal.append(std::move(ended), call->step, call->attempt);
      }
    }
    parts.journal.append(event::RunRewound{.kind = "rerun",
                                           .to = step,
                                           .reason = "--rerun",
                                           .actor = user_name(),
                                           .forgotten = std::move(forgotten)});
  }
  return former;
}

bool record_source(EngineParts& parts, const std::string& path, const std::string& content) {
  const std::string hash = to_hex(sha256(content));
  const RunState& state = parts.journal.state();
  const auto known = records::kSource.find(state, path);
  if (known == hash) {
    return false;
  }
  const bool is_another = known.has_value();
  parts.journal.put_blob(content);  // not after the event: it would name what is not there
  parts.journal.append(records::kSource.event(hash, path));
  return is_another;
}

void record_end(EngineParts& parts, const RunReport& ending) {
  record_kubeconfig_target(parts);  // the run itself may have changed it
  if (!is_for_good(ending.phase)) {
    record_edited_parameter_files(parts.journal, parts.vault);
  }
  Json error;
  if (ending.error) {
    error = recordable(parts.vault, ending.error->to_json());
  }
  parts.journal.append(
      event::SessionEnded{.state = ending.phase, .exit = ending.exit, .error = std::move(error)});
  if (is_for_good(ending.phase)) {
    parts.journal.append(event::RunFinished{.state = ending.phase});
  }
}

}  // namespace runbook
