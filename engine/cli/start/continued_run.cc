#include "engine/cli/start/continued_run.h"

#include <fmt/core.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "engine/advice/next_commands.h"
#include "engine/base/identity.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/cluster/job_request.h"
#include "engine/journal/load.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/expired_questions.h"
#include "engine/journal/waits/question_history.h"
#include "engine/resume/checkout/run_commits.h"
#include "engine/session/given_answers.h"
#include "engine/session/held_runs.h"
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

std::string failed_question_text(const RunState& state, const RunOptions& options) {
  if (phase_now(state, false) != RunPhase::failed) {
    return {};
  }
  const std::string& code = string_field(state.error, "code");
  const std::string& step = string_field(state.error, "path");
  if (code == code_text(Code::gate_denied)) {
    return fmt::format("\"{}\" was denied", one_line(step));
  }
  if (code == code_text(Code::gate_expired) && !gives_answer(options, step)) {
    return fmt::format("\"{}\" has expired", one_line(step));
  }
  return {};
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
  const std::unique_ptr<RunLock> lock =
      is_run_held(options) ? nullptr : store.lock_run(options.run, actor_name());
  if (const std::vector<Event> events = read_events(); !events.empty()) {
    append_directly(store, options.run, clock, events);
  }
}

}  // namespace runbook
