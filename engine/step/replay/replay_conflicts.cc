#include "engine/step/replay/replay_conflicts.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/step/replay/rollback_watch.h"

namespace runbook {
namespace {

std::string subject_of_call(const CallState& call) {
  return fmt::format("call {}", call.begun);
}

bool has_waited_since(const RunState& state, const std::string& step, Sequence sequence) {
  return std::ranges::any_of(state.steps.under(step), [&](const StepState* inner) {
    return inner->state == State::waiting && inner->started > sequence &&
           (state.questions.contains(inner->path) || suspension_of(state, *inner));
  });
}

/// Returns whether a side effect has begun since this event that a new attempt does not repeat.
bool has_kept_work_since(const RunState& state, const std::string& step, const replay::Trace& trace,
                         Sequence sequence) {
  const std::vector<replay::Finality> finality = finality_of(state, step, trace);
  for (std::size_t index = 0; index < trace.calls.size(); ++index) {
    const replay::TracedCall& call = trace.calls[index];
    if (call.sequence >= sequence && !call.reverts_nothing &&
        finality[index] != replay::Finality::repeated) {
      return true;
    }
  }
  return false;
}

/// Returns the length of the longest of the names that is the step or contains it; 0 if none is.
std::size_t longest_name(const std::vector<std::string>& names, const std::string& step) {
  std::size_t longest = 0;
  for (const std::string& name : names) {
    if (is_under(step, name)) {
      longest = std::max(longest, name.size());
    }
  }
  return longest;
}

}  // namespace

Json conflict_fields_json(const ReplayConflict& conflict) {
  Json fields{{"conflict", stop_name(conflict.kind)},
              {"call", conflict.call},
              {"can_reuse", conflict.can_reuse}};
  if (conflict.prefers_repeat) {
    fields["prefers_repeat"] = true;
  }
  if (!conflict.rewind_to.empty()) {
    fields["rewind_to"] = conflict.rewind_to;
  }
  return fields;
}

OnReplay ReplayConflicts::take_flag() {
  SessionSettings& settings = session_.settings;
  const std::size_t reuse = longest_name(settings.reuse, attempt_.path);
  const std::size_t repeat = longest_name(settings.repeat, attempt_.path);
  if (reuse + repeat == 0 || !session_.answered_steps.insert(attempt_.path).second) {
    return OnReplay::unset;
  }
  if (!answers_.question.empty()) {  // it answers that question, and none of a nested step
    std::erase(settings.reuse, attempt_.path);
    std::erase(settings.repeat, attempt_.path);
  }
  return reuse > repeat ? OnReplay::reuse : OnReplay::repeat;
}

void ReplayConflicts::load_answers(const replay::Trace& trace) {
  const RunState& state = session_.state();
  answers_ = trace.answers;
  const bool has_ended =
      !trace.attempts.empty() && trace.attempts.back().has_ended && !attempt_.is_retry;
  if (!answers_.by_subject.empty() &&
      (has_ended || has_waited_since(state, attempt_.path, answers_.sequence))) {
    answers_.by_subject.clear();
  }
  // Repeating could revert work that did not exist when the operator answered. An interruption
  // alone does not end an answer: the questions of a step and its nested step would alternate.
  if (!answers_.by_subject.empty() &&
      has_kept_work_since(state, attempt_.path, trace, answers_.sequence)) {
    std::erase_if(answers_.by_subject,
                  [](const auto& answer) { return answer.second == OnReplay::repeat; });
  }
  if (const OnReplay answer = take_flag(); answer != OnReplay::unset) {
    if (answers_.question.empty()) {
      answers_.by_subject = {{kAllConflicts, answer}};
    } else {
      answers_.by_subject[answers_.question] = answer;
    }
    answers_.sequence = state.last;
  }
  answers_.question.clear();
  for (const CallState* call : state.calls_of(*state.find_step(attempt_.path))) {
    if (keeps_call(*call)) {
      kept_call_ = call->begun;
    }
  }
  tracer_.flush();
  tracer_.stored.add(replay::answers_record(answers_));
}

OnReplay ReplayConflicts::answer_for(const std::string& subject) const {
  for (const std::string& answered : {subject, std::string(kAllConflicts)}) {
    if (answers_.by_subject.contains(answered)) {
      return answers_.by_subject.at(answered);
    }
  }
  return OnReplay::unset;
}

OnReplay ReplayConflicts::policy_for(const std::string& subject, bool can_reuse) const {
  OnReplay policy = answer_for(subject);
  if (policy == OnReplay::unset) {
    policy = awaits_kept_call() ? OnReplay::reuse : attempt_.on_replay;
  }
  // An inserted call has never been made, so only an answer to its own question skips it.
  can_reuse =
      can_reuse && (!subject.starts_with(kEditedCall) || answers_.by_subject.contains(subject));
  return policy == OnReplay::reuse && !can_reuse ? OnReplay::ask : policy;
}

bool ReplayConflicts::resolve_external(const ReplayConflict& conflict, const std::string& subject) {
  const OnReplay policy = policy_for(subject, true);
  if (!conflict.can_reuse && answer_for(subject) == OnReplay::unset &&
      (policy == OnReplay::reuse || policy == OnReplay::repeat)) {
    session_.warn("unreusable_call", conflict.text);
    return false;
  }
  return resolve(conflict, subject, [&conflict] { return conflict.details; });
}

bool ReplayConflicts::resolve(ReplayConflict conflict, const std::string& subject,
                              const std::function<std::string()>& details) {
  conflict.step = attempt_.path;
  const OnReplay policy = policy_for(subject, conflict.can_reuse);
  if (policy == OnReplay::ask) {
    conflict.details = details();
    const auto rollback = RollbackWatch::of(session_).interrupted_rollback(attempt_);
    if (rollback && !is_under(rollback->step, attempt_.path)) {  // --rerun would not restore it
      conflict.rewind_to = rollback->restart;
      conflict.details = rollback->text() + "\n" + conflict.details;
    }
    throw SessionStop(RunPhase::unknown, ask(std::move(conflict), subject, Code::replay_conflict));
  }
  if (policy == OnReplay::reuse &&
      reported_.insert(stop_name(conflict.kind) + conflict.call).second) {
    session_.notice(
        fmt::format("{}: reusing the earlier result of {}", attempt_.path, conflict.call));
  }
  has_reused_ |= policy == OnReplay::reuse;
  has_repeated_ |= policy != OnReplay::reuse;
  return policy == OnReplay::reuse;
}

bool ReplayConflicts::keeps_call(const CallState& recorded) const {
  const auto answer = answers_.by_subject.find(subject_of_call(recorded));
  return answer != answers_.by_subject.end() && answer->second == OnReplay::reuse;
}

bool ReplayConflicts::awaits_kept_call() const {
  return kept_call_ != 0 && !attempt_.claimed.contains(kept_call_);
}

Error ReplayConflicts::ask_about_call(ReplayConflict conflict, const CallState& recorded) {
  conflict.step = attempt_.path;
  Error error = ask(std::move(conflict), subject_of_call(recorded), Code::outcome_unknown);
  error.hint =
      "to continue with the recorded call: runbook resume RUN --reuse STEP; to make the new call "
      "as well: runbook resume RUN --new STEP";
  return error;
}

bool ReplayConflicts::denies_rollback() const {
  const auto answer = answers_.by_subject.find(kRollbackSubject);
  return answer != answers_.by_subject.end() && answer->second == OnReplay::reuse;
}

void ReplayConflicts::ask_about_rollback(ReplayConflict conflict) {
  conflict.step = attempt_.path;
  answers_.by_subject.erase(kRollbackSubject);  // it was about another one
  throw SessionStop(RunPhase::unknown,
                    ask(std::move(conflict), kRollbackSubject, Code::replay_conflict));
}

bool ReplayConflicts::is_decided_by_recipe() const {
  return attempt_.on_replay == OnReplay::reuse || attempt_.on_replay == OnReplay::repeat;
}

Error ReplayConflicts::ask(ReplayConflict conflict, const std::string& subject, Code code) {
  has_asked_ = true;
  answers_.question = subject;
  tracer_.flush();
  tracer_.stored.add(replay::answers_record(answers_));
  Error error(code, conflict.text, {}, conflict_fields_json(conflict));
  error.path = attempt_.path;
  session_.open_conflicts.push_back(std::move(conflict));
  return error;
}

}  // namespace runbook
