#include "engine/step/replay/rollback_watch.h"

#include <fmt/core.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/kinds.h"
#include "engine/step/replay/attempt_replay.h"
#include "engine/step/replay/deployments.h"
#include "engine/step/replay/stored_trace.h"
#include "engine/step/replay/trace_history.h"

namespace runbook {
namespace {

/// The calls that followed a call in its attempt.
struct Reaction {
  std::vector<std::string> effects;  ///< those that have or may have acted
  bool ends_with_effect = false;     ///< so no later read can have caused a `fail`
};

bool has_exited(const replay::TracedCall& failed) {
  return failed.end.value.is_object() && Error::from_json(failed.end.value).detail.contains("exit");
}

Reaction reaction_to(const RunState& state, const StepChanges& changes, const std::string& step,
                     const replay::Trace& trace, const replay::TracedCall& cause) {
  const bool skips_change = changes.has_skipped(step);
  Reaction reaction;
  replay::Targets rewritten;  // a new attempt writes these again, so restoring them does no harm
  for (const replay::TracedCall& call : trace.calls) {
    if (call.attempt != cause.attempt || call.reverts_nothing) {
      continue;
    }
    if (&call <= &cause) {
      if (call.is_own() && call.is_effect() && !call.target.empty() && !skips_change) {
        rewritten.insert(call.target);
      }
      continue;
    }
    reaction.ends_with_effect = call.type != replay::CallClass::read;
    // A failed command may have taken effect. One helper may make both a check and a rollback.
    const bool is_retry = call.site == cause.site && call.type == cause.type;
    const bool may_have_acted = status_of(state, step, call) != replay::CallStatus::failed ||
                                (!is_retry && has_exited(call));
    if (call.is_effect() && !rewritten.contains(call.target) && may_have_acted) {
      const CallState* once = once_call_of(state, step, call);
      reaction.effects.push_back(once == nullptr ? call.name() : call_command(*once));
    }
  }
  return reaction;
}

/// Returns whether the latest attempt has met this failure. That of a nested step, or one that was
/// reused, is only replayed, so an earlier attempt may have reacted to it. So may an interrupted
/// attempt in which the same call failed, and whose reaction has not been examined yet.
bool is_current_failure(const replay::Trace& trace, const replay::TracedCall& failed) {
  const std::size_t latest = trace.attempts.size() - 1;
  if (failed.attempt == latest || failed.type == replay::CallClass::failed_step) {
    return true;
  }
  const bool was_interrupted = !trace.attempts[failed.attempt].has_ended;
  return std::ranges::any_of(trace.calls, [&](const replay::TracedCall& call) {
    const bool fails_again = was_interrupted && call.end.status == replay::CallStatus::failed;
    return call.attempt == latest && call.key == failed.key && (call.is_skipped || fails_again);
  });
}

bool has_rollback_since(const RunState& state, const std::string& failed, Sequence failure) {
  return std::ranges::any_of(recorded_rollbacks(state), [&](const Rollback& rollback) {
    return rollback.failed == failed && rollback.failure >= failure;
  });
}

std::vector<Rollback> possible_rollback(const StepChanges& changes, const std::string& failed,
                                        Sequence failure, const std::vector<std::string>& effects) {
  if (effects.empty()) {
    return {};
  }
  std::optional<Rollback> rollback = changes.latest_before(failure, failed);
  if (!rollback) {
    return {};
  }
  rollback->effects = listed_calls(effects);
  rollback->failed = failed;
  return {*rollback};
}

ReplayConflict question_about(const Rollback& rollback, bool rewinds) {
  return {.kind = StopKind::rollback,
          .call = rollback.effects,
          .text = rollback.summary(),
          .can_reuse = !rollback.is_certain,
          .rewind_to = rewinds ? rollback.restart : "",
          .headline = rollback.text()};
}

}  // namespace

RollbackWatch::RollbackWatch(Session& session) : session_(session), changes_(session.state()) {
  if (session.settings.resumed) {
    undecided_ = open_rollbacks(session.state());
  }
}

RollbackWatch& RollbackWatch::of(Session& session) {
  if (!session.rollback_watch) {
    session.rollback_watch = std::make_shared<RollbackWatch>(session);
  }
  return *session.rollback_watch;
}

void RollbackWatch::note_effect(const Attempt& attempt, std::string name) {
  changes_.add(attempt.path, std::move(name));
  update_failed_run();  // now, because no later session continues an interrupted on_fail
}

void RollbackWatch::resolve_skipped_change(Attempt& attempt, const replay::TracedCall& change) {
  changes_.add_skipped(attempt.path, change.name(), change.sequence);
  const RunState& state = session_.state();
  const replay::Trace& trace = attempt.replay->trace;
  const replay::TracedCall* failed = ending_failure_after(trace, change);
  if (failed == nullptr || is_ending(attempt.path) ||
      has_rollback_since(state, attempt.path, failed->end.sequence)) {
    return;
  }
  const Sequence failure = failed->end.sequence;
  const Reaction reaction = reaction_to(state, changes_, attempt.path, trace, *failed);
  add_inside_step(possible_rollback(changes_, attempt.path, failure, reaction.effects), attempt,
                  failure);
  resolve(attempt);
}

void RollbackWatch::add_inside_step(std::vector<Rollback> found, const Attempt& attempt,
                                    Sequence failure) {
  const std::string& failed = attempt.path;
  for (Rollback& rollback : found) {
    rollback.failed = failed;
    rollback.failure = failure;
    rollback.needs_rewind = !is_under(rollback.step, failed);
    if (!rollback.needs_rewind) {
      rollback.restart = failed;
    }
    rollback.question = failed;
    record_rollback(session_.journal, rollback);
    undecided_.push_back(std::move(rollback));
  }
}

void RollbackWatch::note_failed_attempt(const Attempt& attempt, const replay::Trace& trace) {
  const RunState& state = session_.state();
  const replay::AttemptOutcome& outcome = trace.attempts.back();
  std::vector<const replay::TracedCall*> causes;  // of the attempt's error
  for (const replay::TracedCall& call : trace.calls) {
    if (call.is_own() && &call != &trace.calls.back() &&
        call.end.status == replay::CallStatus::failed && is_current_failure(trace, call) &&
        (outcome.called_fail || std::ranges::count(outcome.rethrown, call.key) > 0)) {
      causes.push_back(&call);
    }
  }
  if (causes.empty() || is_ending(attempt.path)) {
    return;
  }
  std::vector<Rollback> found = module_rollbacks(state, attempt.path, causes.front()->end.sequence);
  // A reused failure leads to the reaction that the operator has already called harmless.
  if (found.empty() && causes.back()->is_skipped && attempt.replay->conflicts.denies_rollback()) {
    return;
  }
  for (auto cause = causes.rbegin(); cause != causes.rend() && found.empty(); ++cause) {
    const Reaction reaction = reaction_to(state, changes_, attempt.path, trace, **cause);
    if (reaction.ends_with_effect || !outcome.rethrown.empty()) {
      found = possible_rollback(changes_, attempt.path, (*cause)->end.sequence, reaction.effects);
    }
  }
  add_inside_step(std::move(found), attempt, causes.back()->end.sequence);
}

void RollbackWatch::note_failed_run(const Error& error) {
  const RunState& state = session_.state();
  failed_work_ = outermost_work(state, error.path, "");
  Sequence finished = 0;
  for (const StepState& step : state.steps) {
    if (!failed_work_.empty() && is_under(step.path, failed_work_)) {
      finished = std::max(finished, step.finished);
      was_rethrown_ |= step.handled;
    }
  }
  run_failure_ = was_rethrown_ ? finished : state.last;
  update_failed_run();
}

void RollbackWatch::update_failed_run() {
  if (!run_failure_) {
    return;
  }
  std::vector<Rollback> found = module_rollbacks(session_.state(), "", *run_failure_);
  if (found.empty()) {
    found = possible_rollback(changes_, "", *run_failure_, changes_.since(*run_failure_, alerts_));
  }
  for (Rollback& rollback : found) {
    rollback.failure = *run_failure_;
    rollback.needs_rewind = was_rethrown_;
    rollback.reacting_steps = listed_calls(changes_.since(*run_failure_, alerts_, true));
    rollback.question = failed_work_.empty() ? rollback.step : failed_work_;
    record_rollback(session_.journal, rollback);
  }
}

void RollbackWatch::take_answers() {
  SessionSettings& settings = session_.settings;
  const std::vector<std::string> answers = settings.reuse;
  const bool has_asked =
      std::ranges::count(undecided_, Rollback::Status::asked, &Rollback::status) > 0;
  std::erase_if(undecided_, [&](Rollback& rollback) {
    const bool was_shown = !has_asked || rollback.status == Rollback::Status::asked;
    if (rollback.is_certain || !was_shown || std::ranges::count(answers, rollback.question) == 0) {
      return false;
    }
    if (!has_asked) {
      session_.notice(fmt::format("--reuse says that the work of step \"{}\" was not rolled back",
                                  rollback.step));
    }
    rollback.status = Rollback::Status::dismissed;
    record_rollback(session_.journal, rollback);
    // Without another question, the flag would answer all conflicts of the step's next attempt.
    const auto is_other = [&rollback](const ReplayConflict& one) {
      return one.step == rollback.question && one.row().kind != StopKind::rollback;
    };
    if (std::ranges::count(settings.open_questions, rollback.question, &ReplayConflict::step) ==
            0 &&
        std::ranges::none_of(settings.predicted_questions, is_other)) {
      std::erase(settings.reuse, rollback.question);
    }
    return true;
  });
}

void RollbackWatch::resolve(Attempt& attempt) {
  if (undecided_.empty() || is_ending(attempt.path)) {
    return;
  }
  for (auto rollback = undecided_.begin(); rollback != undecided_.end();) {
    if (rollback->failed.empty() || rollback->failed == attempt.path ||
        is_bypassed(session_.state(), *rollback)) {
      decide(attempt, *rollback);
      rollback = undecided_.erase(rollback);
    } else {
      ++rollback;
    }
  }
}

void RollbackWatch::resolve_new_branch(Attempt& attempt, const replay::TracedCall& earlier) {
  const RunState& state = session_.state();
  const replay::Trace& trace = attempt.replay->trace;
  const Sequence failure = earlier.end.sequence;
  const bool has_failed = earlier.end.status == replay::CallStatus::failed;
  if ((!has_failed && !trace.attempts[earlier.attempt].called_fail) || is_ending(attempt.path) ||
      has_rollback_since(state, attempt.path, failure)) {
    return;
  }
  std::vector<Rollback> found = module_rollbacks(state, attempt.path, failure);
  const Reaction reaction = reaction_to(state, changes_, attempt.path, trace, earlier);
  if (found.empty() && (has_failed || reaction.ends_with_effect)) {
    found = possible_rollback(changes_, attempt.path, failure, reaction.effects);
  }
  add_inside_step(std::move(found), attempt, failure);
  resolve(attempt);
}

void RollbackWatch::resolve_bypassed_failures(Attempt& attempt) {
  if (session_.dry_run != nullptr || session_.settings.replay_only) {
    return;
  }
  const AttemptReplay& replay = *attempt.replay;
  for (const replay::TracedCall* call : failures_before_interruption(replay.trace)) {
    if (!replay.has_reached(*call)) {
      resolve_new_branch(attempt, *call);
    }
  }
}

void RollbackWatch::resolve_remaining() {
  for (Rollback& rollback : open_rollbacks(session_.state())) {
    const bool is_earlier_change =
        rollback.failed.empty() || !is_under(rollback.step, rollback.failed);
    if (!rollback.stops_session() || !is_earlier_change) {
      continue;
    }
    rollback.status = Rollback::Status::asked;
    rollback.question = rollback.question.empty() ? rollback.step : rollback.question;
    record_rollback(session_.journal, rollback);
    ReplayConflict conflict = question_about(rollback, true);
    conflict.step = rollback.question;
    Error error(Code::replay_conflict, conflict.text, {}, conflict_fields_json(conflict));
    error.path = conflict.step;
    session_.open_conflicts.push_back(std::move(conflict));
    throw SessionStop(RunPhase::unknown, error);
  }
}

std::optional<Rollback> RollbackWatch::interrupted_rollback(const Attempt& attempt) const {
  return find_interrupted_rollback(session_.state(), changes_, attempt.path, attempt.replay->trace);
}

void RollbackWatch::add_interrupted(const Rollback& rollback) {
  if (!has_rollback_since(session_.state(), rollback.failed, rollback.failure)) {
    Attempt attempt;
    attempt.path = rollback.failed;
    add_inside_step({rollback}, attempt, rollback.failure);
  }
}

void RollbackWatch::decide(Attempt& attempt, Rollback& rollback) {
  using Status = Rollback::Status;
  ReplayConflicts& conflicts = AttemptReplay::of(session_, attempt).conflicts;
  const auto record = [&](Status status) {
    rollback.status = status;
    record_rollback(session_.journal, rollback);
  };
  const bool is_open = rollback.status == Status::asked;
  if (is_open && !rollback.is_certain && conflicts.denies_rollback()) {
    record(Status::dismissed);
    return;
  }
  rollback.question = attempt.path;
  record(Status::asked);
  const bool rewinds = rollback.needs_rewind || rollback.restart != attempt.path;
  conflicts.ask_about_rollback(question_about(rollback, rewinds));
}

std::optional<Rollback> find_interrupted_rollback(const RunState& state, const StepChanges& changes,
                                                  const std::string& step,
                                                  const replay::Trace& trace) {
  for (const replay::TracedCall* call : failures_before_interruption(trace)) {
    if (is_ending(step) || has_rollback_since(state, step, call->end.sequence)) {
      break;
    }
    const Reaction reaction = reaction_to(state, changes, step, trace, *call);
    auto found = possible_rollback(changes, step, call->end.sequence, reaction.effects);
    if (!found.empty()) {
      found.front().failure = call->end.sequence;
      return found.front();
    }
  }
  return std::nullopt;
}

void take_rollback_answers(Session& session) {
  if (!session.settings.reuse.empty()) {
    RollbackWatch::of(session).take_answers();
  }
}

}  // namespace runbook
