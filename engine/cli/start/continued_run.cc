#include "engine/cli/start/continued_run.h"

#include <fmt/core.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "engine/base/identity.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/cluster/job_request.h"
#include "engine/journal/load.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/expired_questions.h"
#include "engine/journal/waits/question_history.h"
#include "engine/session/admission.h"
#include "engine/session/context/differences.h"
#include "engine/session/context/git_state.h"
#include "engine/session/given_answers.h"
#include "engine/session/location/directory_change.h"
#include "engine/session/location/run_commits.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

/// Until a job has started, only the submission has the answers of the run's command.
RecordedCommand submitted_command(Store& store, const RunState& state, const SecretVault& vault) {
  const Json flags =
      decrypt_flags(store.shared()->keys(), JobRequest::from_json(state.submission->request).flags);
  RunOptions submitted;
  submitted.approve = flags.value("approve", submitted.approve);
  submitted.answers = flags.value("answer", submitted.answers);
  return {.answers = given_answers(submitted, vault)};
}

bool was_denied(const Question* question) {
  return question != nullptr && !question->decisions.empty() &&
         question->decisions.back().verdict == "denied";
}

std::vector<Event> events_before_continuing(const RunState& state, Timestamp now,
                                            const RunOptions& options,
                                            const std::optional<OtherCommit>& commits,
                                            bool fails_expired) {
  std::vector<Event> events;
  if (state.finished) {
    return events;
  }
  for (const std::string& step : expired_questions(state, now)) {
    if (fails_expired && !gives_answer(options, step)) {
      events.push_back(expiry_event(state, step));
    }
  }
  if (commits != recorded_other_commit(state)) {
    events.push_back(other_commit_event(commits));
  }
  return events;
}

}  // namespace

std::optional<OtherCommit> find_other_commit(Store& store, const RunState& state,
                                             const RunOptions& options) {
  const GitState here = read_git_head(options.root);
  if (here.commit.empty()) {
    return std::nullopt;
  }
  std::vector<RecordedCommand> commands = recorded_commands(store, options.run, state);
  if (commands.empty() && state.submission) {
    const Json git = JobRequest::from_json(state.submission->request).git;
    commands.push_back({.first_commit = string_field(git, "commit")});
  }
  if (commands.empty()) {
    return std::nullopt;
  }
  std::vector<std::string> own{commands.front().first_commit};
  for (const RecordedCommand& command : commands) {
    if (std::ranges::count(own, command.first_commit) > 0) {
      own.insert(own.end(), command.later_commits.begin(), command.later_commits.end());
    }
  }
  const auto is_other = [&here](const std::string& commit) {
    return std::ranges::any_of(
        context_differences({.git = GitState{.commit = commit}}, {.git = here}),
        [](const ContextDifference& difference) { return !difference.is_unknown; });
  };
  if (!std::ranges::all_of(own, is_other)) {
    return std::nullopt;
  }
  return OtherCommit{.started = own.front(), .requested = here.commit};
}

bool was_stopped_by_operator(const RunState& state) {
  const auto is_stop = [](const Json& error) {
    return string_field(error, "code") == code_text(Code::run_stopped);
  };
  return !is_submitted(state) &&
         (is_stop(state.error) || (runs_on_cluster(state) && is_stop(state.submission->error)));
}

bool has_left_first_directory(const RunOptions& options, const RunState& state) {
  return state.directories.empty() ||
         first_directory_id(state, state.directories.front()) !=
             first_directory_id(state, state.directories.back()) ||
         is_other_directory(options, state);
}

bool is_blocked_by_file(const RunState& state, const std::string& run) {
  if (refusal_to_restart(state, run)) {
    return false;
  }
  return std::ranges::any_of(unanswered_conflicts(state), [&state](const OpenConflict& conflict) {
    const StopKind kind = conflict.row().kind;
    return kind == StopKind::changed_input || (kind == StopKind::changed_command_input &&
                                               !file_changes(state, InputHistory(state)).empty());
  });
}

std::vector<std::string> withhold_denied_answers(const RunState& state, RunOptions& options) {
  Redactor redactor;
  const SecretVault vault(options.run, redactor);
  std::vector<std::string> sentences;
  for (const auto& given : given_answers(options, vault)) {
    const std::string& step = given.first;
    if (was_denied(latest_question(state, step))) {
      remove_answer(options, step);
      sentences.push_back(
          fmt::format("The answer for \"{}\" does not apply to run {}, where it was denied.",
                      one_line(shown_step(state, step)), options.run));
    }
  }
  return sentences;
}

std::vector<std::string> withhold_answers(Store& store, const RunState& state,
                                          RunOptions& options) {
  if (options.approve.empty() && options.answers.empty()) {
    return {};
  }
  Redactor redactor;
  const SecretVault vault(options.run, redactor);
  const std::vector<RecordedCommand> commands =
      awaits_first_session(state) ? std::vector{submitted_command(store, state, vault)}
                                  : recorded_commands(store, options.run, state);
  std::vector<std::string> sentences = withhold_denied_answers(state, options);
  for (const auto& given : given_answers(options, vault)) {
    const std::string& step = given.first;
    const Question* question = latest_question(state, step);
    const auto had_answer = [&](const RecordedCommand& command) {
      if (command.answers.is_null()) {  // only an unanswered question shows that it had none
        return question == nullptr || question->answer.has_value();
      }
      return string_field(command.answers, step.c_str()) == given.second;
    };
    if (std::ranges::none_of(commands, had_answer)) {
      remove_answer(options, step);
      sentences.push_back(fmt::format(
          "The answer for \"{}\" does not apply to run {}, which was not started with that answer.",
          one_line(shown_step(state, step)), options.run));
    }
  }
  return sentences;
}

void prepare_to_continue(Store& store, Clock& clock, const RunOptions& options,
                         const std::optional<OtherCommit>& commits, bool fails_expired) {
  const auto read_events = [&] {
    return events_before_continuing(read_run_state(store, options.run), clock.now(), options,
                                    commits, fails_expired);
  };
  if (read_events().empty()) {
    return;
  }
  const std::unique_ptr<RunLock> lock = store.lock_run(options.run, actor_name());
  if (const std::vector<Event> events = read_events(); !events.empty()) {
    append_directly(store, options.run, clock, events);
  }
}

}  // namespace runbook
