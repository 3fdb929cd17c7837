#include "engine/resume/checkout/context_capture.h"

#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <future>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "engine/base/fs/change_stamp.h"
#include "engine/base/path.h"
#include "engine/files/file_state.h"
#include "engine/files/git/checkout.h"
#include "engine/files/git/tracked_files.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/resume/checkout/uncommitted_changes.h"
#include "engine/session/context/git_state.h"
#include "engine/session/context/kubeconfig.h"
#include "engine/session/context/variables.h"
#include "engine/session/prepared_run.h"
#include "engine/session/repeated_command.h"
#include "engine/session/stops.h"

namespace runbook {
namespace {

constexpr std::chrono::milliseconds kGitTimeLimitAfterStop{250};

/// Returns whether Lua source has `env = 'NAME'`.
bool has_env_option(std::string_view source, const std::string& name) {
  for (std::size_t at = source.find(name); at != std::string_view::npos;
       at = source.find(name, at + 1)) {
    const std::string_view before = source.substr(0, at);
    if (before.substr(0, before.find_last_not_of("'\"= ") + 1).ends_with("env") &&
        before.find('=', before.rfind("env")) != std::string_view::npos) {
      return true;
    }
  }
  return false;
}

/// The context is recorded before the recipe calls secret(), so this also searches its source.
bool is_secret_source(const PreparedRun& run, const std::string& variable) {
  for (const auto& entry : records::kSecretSource.all(run.parts.journal.state())) {
    if (entry.second.source == "env " + variable) {
      return true;
    }
  }
  const RecipeFile& file = run.opened.file;
  if (file.header) {
    const auto parameter = std::ranges::find(file.header->parameters, variable, &Parameter::env);
    if (parameter != file.header->parameters.end()) {
      return parameter->type == ParameterType::secret;
    }
  }
  return std::ranges::any_of(
      file.sources, [&](const auto& source) { return has_env_option(source.second, variable); });
}

SessionContext capture_context(const PreparedRun& run, const RunOptions& options, bool runs_git) {
  SessionContext context{.parameters = run.inputs.current, .options = context_options(options)};
  if (options.call_answers != nullptr) {
    return context;  // with mocks, the run acts on no real system
  }
  context.variables = system_variables(
      options.root, file_variables(), [&run](const std::string& name, std::string_view value) {
        return run.parts.vault.is_masked_in(mask_credentials(value)) ||
               run.parts.vault.name_of(value) || is_secret_source(run, name);
      });
  const std::optional<Header>& header = run.opened.file.header;
  if (header && std::ranges::count(header->parameters, kDatabaseUrl, &Parameter::env) > 0) {
    context.variables->erase(kDatabaseUrl);  // the parameter is compared instead
  }
  const std::optional<Submission>& submission = run.parts.journal.state().submission;
  if (options.submission == 0) {
    // The comparison of the sources shares this listing, or repeats it and reports its failure.
    std::future<Checkout> listing;
    if (runs_git && options.purpose == Purpose::run &&
        records::kBaseline.exists(run.parts.journal.state())) {
      listing = std::async([&options] { return Checkout(options.root); });
    }
    context.git = runs_git ? inspect_git(options.root) : read_git_head(options.root);
  } else if (submission) {
    const Json& request = submission->request;
    if (request.contains("settings")) {
      context.cluster = request.at("settings").get<SessionContext::Values>();
    }
    if (request.contains("git")) {
      context.git = request.at("git").get<GitState>();
    }
  }
  return context;
}

bool is_used_only_by_failed_steps(const RunState& state, const InputHistory& history,
                                  const std::string& file) {
  const auto may_have_used = [&](const StepState& step) {
    if (step.state != State::ok || only_waits(step.kind)) {
      return has_finished_call(state, step) && step.state != State::ok;
    }
    const StepUsage* usage = history.usage_of(step);
    return usage == nullptr || !usage->reads.problem.empty() || usage->reads.has_read(file) ||
           usage->reads.has_certainly_listed(parent_path(file)) ||
           std::ranges::any_of(usage->inputs, [&file](const auto& input) {
             return is_under(file, input_path(input.first));
           });
  };
  return history.all_reads().has_read(file) && std::ranges::none_of(state.steps, may_have_used);
}

/// Returns whether this command decides about a file that a finished step has read.
bool is_being_corrected(const RunState& state, const InputHistory& history,
                        const RunOptions& options, const std::string& file, bool has_terminal) {
  const bool was_rewound = std::ranges::count(state.steps, State::pending, &StepState::state) > 0;
  const bool decides = was_rewound || !options.rerun.empty() || !options.reuse.empty() ||
                       (has_terminal && options.dry_run == nullptr);
  return decides && history.all_reads().has_read(file);
}

/// Removes the note about modified files if only Lua sources have changed since the last step,
/// because they have their own comparison, or files that only failed steps have used, or that are
/// being corrected. Otherwise lets it say how to repeat finished steps, unless some are repeated.
void adapt_note_of_modified_files(const PreparedRun& run, const RunOptions& options,
                                  const GitState& before,
                                  std::vector<ContextDifference>& differences) {
  const RunState& state = run.parts.journal.state();
  const std::optional<GitState>& git = run.session_context.git;
  const auto note =
      std::ranges::find(differences, ContextDifference::Kind::files, &ContextDifference::kind);
  if (note == differences.end() || !git || !git->changes) {
    return;
  }
  const std::filesystem::path found = git_work_tree(options.root);
  const std::filesystem::path& tree = found.empty() ? options.root : found;
  Timestamp last_step = 0;
  for (const StepState& step : state.steps) {
    last_step = std::max<Timestamp>(last_step,
                                    step.marked || only_waits(step.kind) ? 0 : step.finished_time);
  }
  const auto is_source = [&](const std::string& file) {
    return records::kSource.exists(state, (tree / file).lexically_relative(options.root).string());
  };
  const InputHistory history(state);
  const auto is_explained = [&](const std::string& file) {
    const struct stat status = link_status(tree, file);
    const std::string name = (tree / file).lexically_relative(options.root).string();
    return is_source(file) || is_used_only_by_failed_steps(state, history, name) ||
           is_being_corrected(state, history, options, name,
                              run.parts.session.settings.has_terminal) ||
           (std::ranges::count(before.files, file) > 0 && S_ISREG(status.st_mode) &&
            change_time(status) / kNanosecondsPerMillisecond <= last_step);
  };
  if (options.submission == 0 && !is_other_directory(options, state) &&
      std::ranges::all_of(before.files, is_explained) &&
      std::ranges::all_of(git->files, is_explained)) {
    differences.erase(note);
  } else if (!std::ranges::all_of(git->files, is_source) && options.rerun.empty() &&
             std::ranges::count(state.steps, State::pending, &StepState::state) == 0 &&
             std::ranges::count(state.steps, State::ok, &StepState::state) > 0) {
    note->name = run.opened.id;
  }
}

/// Returns whether a step that ran git in the latest session has left HEAD at this commit. During
/// any other step, someone else has moved it.
bool is_own_commit(const RunState& state, const std::optional<GitState>& git) {
  const std::vector<std::string> heads = recorded_heads(state)[state.sessions];
  if (!git || heads.empty() || heads.back() != git->commit) {
    return false;
  }
  const std::map<std::string, LeftRef> refs = left_refs(state, {});
  const auto head = refs.find("HEAD");
  const StepState* step = head == refs.end() ? nullptr : state.find_step(head->second.steps.back());
  if (step == nullptr) {
    return false;
  }
  const auto names_git = [](const CallState* call) {
    const std::string text = dump_json(call->arguments);
    return text.find("git ") != std::string::npos || text.find("\"git\"") != std::string::npos;
  };
  return std::ranges::any_of(state.calls_of(*step), names_git);
}

}  // namespace

SessionContext ambient_context(const std::filesystem::path& root, const RunState& state,
                               const VariableValues& from_files) {
  const SessionContext recorded = recorded_context(state).value_or(SessionContext());
  SessionContext context;
  if (recorded.variables) {
    const SessionContext::Values& before = *recorded.variables;
    context.variables = system_variables(
        root, from_files, [&before](const std::string& name, std::string_view /*value*/) {
          return before.contains(name) && before.at(name) == SessionContext::kSecret;
        });
  }
  if (recorded.git) {
    context.git = inspect_git(root);
  }
  return context;
}

std::optional<ContextDifference> commit_change_in_session(const RunState& state) {
  const auto start = recorded_context(state.session, state.created).value_or(SessionContext()).git;
  const auto end = recorded_context(state).value_or(SessionContext()).git;
  if (!start || !end || start->commit.empty() || end->commit.empty() ||
      start->commit == end->commit || is_own_commit(state, end)) {
    return std::nullopt;
  }
  const std::string abbreviated = end->commit.substr(0, 7);
  const auto names_commit = [&](Sequence begun, const RawJson& result) {
    return begun > state.starts.back() && result.text().find(abbreviated) != std::string::npos;
  };
  if (std::ranges::any_of(
          state.calls,
          [&](const CallState& call) { return names_commit(call.begun, call.result); }) ||
      std::ranges::any_of(state.steps, [&](const StepState& step) {
        return names_commit(step.started, step.value);
      })) {
    return std::nullopt;
  }
  return ContextDifference{ContextDifference::Kind::commit, "the previous session",
                           commit_summary(*start), commit_summary(*end)};
}

std::vector<ContextDifference> establish_context(PreparedRun& run, const RunOptions& options,
                                                 bool compares) {
  const RunState& state = run.parts.journal.state();
  std::optional<SessionContext> previous;
  if (compares && !options.force) {
    previous = recorded_context(state);
  }
  run.session_context = capture_context(run, options, previous.has_value());
  if (!previous) {
    return {};
  }
  previous->parameters = run.inputs.previous;
  previous->cluster.reset();  // the command that submitted the job has compared them
  if (options.purpose != Purpose::run) {
    previous->options.reset();
  }
  std::vector<ContextDifference> differences = context_differences(*previous, run.session_context);
  previous->parameters.reset();  // they may be large
  if (options.purpose == Purpose::run && !options.follows_answer) {
    adapt_note_of_modified_files(run, options, previous->git.value_or(GitState()), differences);
  }
  compare_kubeconfig_targets(run.parts, differences);
  const std::optional<GitState>& git = run.session_context.git;
  if (is_own_commit(state, git)) {  // a killed session has no recorded end
    std::erase_if(differences, [](const ContextDifference& difference) {
      return difference.kind == ContextDifference::Kind::commit;
    });
  }
  if (const auto change = commit_change_in_session(state);
      change && !is_own_commit(state, previous->git)) {
    differences.push_back(*change);
  }
  const auto lacks_repository = [](const std::optional<GitState>& side) {
    return side && side->commit.empty() && !side->changes;
  };
  if (options.submission != 0 || !is_other_directory(options, state)) {
    const bool names_files = options.submission == 0 && git && !git->files.empty();
    std::erase_if(differences, [names_files](const ContextDifference& difference) {
      return difference.is_unknown && difference.kind != ContextDifference::Kind::commit &&
             !(names_files && difference.kind == ContextDifference::Kind::files);
    });
  } else if (!options.follows_answer && lacks_repository(previous->git) && lacks_repository(git)) {
    differences.push_back({.kind = ContextDifference::Kind::files, .is_unknown = true});
  }
  return differences;
}

Task<void> record_git_at_end(PreparedRun& run, const RunOptions& options, RunPhase phase,
                             Stops& stops) {
  if (!run.session_context.git || options.submission != 0) {
    co_return;
  }
  const std::string first_commit = run.session_context.git->commit;
  GitState git;
  if (is_for_good(phase)) {
    git = read_git_head(options.root);
  } else {
    const auto limit = stops.stopped() ? kGitTimeLimitAfterStop : kGitTimeLimit;
    const CancelPtr cancel = stops.next_signal();
    std::vector<std::string> modified;
    git = co_await inspect_git(run.parts.loop, options.root, limit, cancel, &modified);
    record_uncommitted_changes(run.parts.journal, options.root, modified);
  }
  if (git.changes || git.commit != first_commit) {
    run.parts.journal.append(git_end_event(run.parts.journal.state(), git));
  }
}

}  // namespace runbook
