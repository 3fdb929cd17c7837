#include "engine/step/replay/rules/earlier_calls.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "engine/step/replay/rules/targets.h"

namespace runbook::replay {
namespace {

/// The last calls of one attempt that changed a target, by index; 0 if there is none.
struct LastChanges {
  std::size_t any = 0, foreign = 0, final = 0;
};

struct TargetHistory {
  std::map<std::size_t, LastChanges> by_attempt;
  const Observation* last_change = nullptr;
  std::string left;         ///< see EarlierCall::target_left
  bool is_watched = false;  ///< every change was observed
  std::size_t last_final = 0;
};

/// Summarizes the calls that follow a call in its attempt.
struct LaterCalls {
  bool has_effect = false;
  bool has_finished_effect = false;
  bool has_idempotent = false;
  bool has_separate_idempotent = false;  ///< beyond the file changes that follow directly
  const TracedCall* follower = nullptr;
  /// The first call that a new attempt repeats, and that may read any file or end differently.
  std::size_t reader = SIZE_MAX;
};

class Analysis {
 public:
  Analysis(const Trace& trace, const std::vector<Finality>& finality)
      : trace_(trace), finality_(finality), later_(trace.calls.size()) {}

  EarlierCalls run() {
    for (const Observation& observation : trace_.observations) {
      add_observation(observation);
    }
    for (std::size_t index = trace_.calls.size(); index-- > 1;) {
      if (trace_.calls[index - 1].attempt == trace_.calls[index].attempt) {
        later_[index - 1] = from(index);
      }
      if (!trace_.calls[index].source.empty()) {
        copies_[trace_.calls[index].source].insert(index);
      }
    }
    for (std::size_t index = 0; index < trace_.calls.size(); ++index) {
      add_call(index);
    }
    protect_kept_changes();
    return std::move(calls_);
  }

 private:
  bool is_final(std::size_t index) const { return finality_[index] >= Finality::finished_call; }
  bool has_succeeded(const Observation& change) const {
    const CallStatus status = trace_.calls[change.call].end.status;
    return change.cause == Cause::call &&
           (status == CallStatus::ok || (status == CallStatus::failed && is_final(change.call)));
  }
  void add_observation(const Observation& observation);
  LaterCalls from(std::size_t index) const;
  bool may_change_later(const std::string& target, std::size_t index);
  void add_call(std::size_t index);
  void add_input(std::size_t index, const std::string& input, EarlierCall& earlier);
  void add_change(std::size_t index, EarlierCall& earlier);
  bool supersedes(const Observation& change, std::size_t index) const;
  void protect_kept_changes();

  const Trace& trace_;
  const std::vector<Finality>& finality_;
  std::vector<LaterCalls> later_;
  std::map<std::string, TargetHistory> histories_;
  std::map<std::string, std::set<std::size_t>> copies_;  ///< by source
  EarlierCalls calls_;
};

void Analysis::add_observation(const Observation& observation) {
  const auto [entry, is_first] = histories_.try_emplace(observation.target);
  TargetHistory& history = entry->second;
  history.is_watched = (is_first || history.is_watched) && !observation.stamp.empty();
  if (is_first) {
    history.left = observation.stamp;
  }
  if (observation.cause == Cause::none) {
    return;
  }
  const TracedCall& call = trace_.calls[observation.call];
  const bool is_by_call = observation.cause == Cause::call;
  LastChanges& last = history.by_attempt[call.attempt];
  last.any = std::max(last.any, observation.call);
  if (!is_by_call || !call.is_own() || call.target.empty()) {
    last.foreign = std::max(last.foreign, observation.call);
  }
  if (is_by_call && is_final(observation.call)) {
    last.final = std::max(last.final, observation.call);
    history.last_final = last.final;
  }
  // Concurrent nested steps observe each other's changes.
  const bool is_known = history.last_change != nullptr && history.left == observation.stamp &&
                        trace_.calls[history.last_change->call].attempt == call.attempt;
  if (is_known && !has_succeeded(observation)) {
    return;
  }
  history.last_change = &observation;
  // The effect of an interrupted command is observed late, when an operator may have edited it.
  const bool is_late = call.end.status == CallStatus::interrupted && call.target.empty();
  history.left = is_by_call && !is_late ? observation.stamp : "";
}

/// Summarizes this call and those that follow it.
LaterCalls Analysis::from(std::size_t index) const {
  const TracedCall& call = trace_.calls[index];
  LaterCalls later = later_[index];
  const bool is_idempotent = call.type == CallClass::idempotent;
  const bool is_kept = finality_[index] != Finality::repeated;
  if (call.is_effect()) {
    later.has_effect = true;
    later.has_finished_effect |=
        is_kept || (is_idempotent && call.end.status != CallStatus::failed);
    if (is_kept && !call.reverts_nothing) {
      later.follower = &call;
    }
  }
  if (call.is_own()) {
    later.has_idempotent |= is_idempotent && call.end.status == CallStatus::ok;
    if (call.type == CallClass::read || call.end.status == CallStatus::failed ||
        (call.target.empty() && !is_kept)) {
      later.reader = index;
    }
  }
  if (!call.is_own() || !is_idempotent || !is_file_target(call.target)) {
    later.has_separate_idempotent = later.has_idempotent;
  }
  return later;
}

bool Analysis::may_change_later(const std::string& target, std::size_t index) {
  TargetHistory& history = histories_[target];
  if (!history.is_watched) {
    return later_[index].has_effect;
  }
  return history.by_attempt[trace_.calls[index].attempt].any > index;
}

void Analysis::add_call(std::size_t index) {
  const TracedCall& call = trace_.calls[index];
  if (!call.is_own()) {
    return;
  }
  EarlierCall& earlier = calls_[call.key];
  const bool is_ok = call.end.status == CallStatus::ok;
  const bool has_failed = call.end.status == CallStatus::failed;
  const std::vector<std::string>& rethrown = trace_.attempts[call.attempt].rethrown;
  const bool is_rethrown = has_failed && std::ranges::count(rethrown, call.key) > 0;
  if (is_ok || has_failed || is_final(index)) {
    earlier.latest = &call;
  }
  if (call.type == CallClass::read) {
    add_input(index, call.target, earlier);
    if (is_rethrown && earlier.acted_on != nullptr &&
        earlier.acted_on->end.status == CallStatus::failed) {
      earlier.acted_on = nullptr;
    }
    return;
  }
  if (is_ok || is_rethrown || is_final(index)) {
    earlier.caught = nullptr;
  } else if (has_failed && later_[index].has_finished_effect) {
    earlier.caught = &call;
  }
  if (call.type == CallClass::idempotent && is_ok) {
    add_change(index, earlier);
  }
}

void Analysis::add_input(std::size_t index, const std::string& input, EarlierCall& earlier) {
  const TracedCall& call = trace_.calls[index];
  if (later_[index].has_effect && !call.keeps_record && !call.is_skipped) {
    earlier.acted_on = &call;
    earlier.input_was_changed = false;
  }
  earlier.input_was_changed |= may_change_later(input, index);
}

void Analysis::add_change(std::size_t index, EarlierCall& earlier) {
  const TracedCall& call = trace_.calls[index];
  const LaterCalls& later = later_[index];
  // The directory of fs.temp may have replaced that of an earlier attempt.
  if (earlier.finished == nullptr ||
      (call.primitive == "fs.temp" && call.target != earlier.finished->target)) {
    earlier.finished = &call;
  }
  if (earlier.follower == nullptr) {
    earlier.follower = later.follower;
  }
  earlier.precedes_fail |= trace_.attempts[call.attempt].called_fail;
  earlier.relies_on_false |= later.has_separate_idempotent || earlier.precedes_fail;
  if (!call.source.empty()) {
    add_input(index, call.source, earlier);
    earlier.source_left = histories_[call.source].is_watched ? histories_[call.source].left : "";
  }
  earlier.target_was_changed |= may_change_later(call.target, index);
  TargetHistory& history = histories_[call.target];
  if (!history.is_watched) {
    earlier.has_foreign_change = true;
    earlier.has_final_change = earlier.follower != nullptr;
    return;
  }
  earlier.target_left = history.left;
  earlier.has_foreign_change |= history.by_attempt[call.attempt].foreign > index;
  const Observation* change = history.last_change;
  const bool is_changed_later = change != nullptr && change->call > index;
  if (!call.is_skipped) {
    earlier.has_final_change = history.last_final > index;
    earlier.is_reverted = is_changed_later;
    earlier.is_superseded = false;
  }
  if (is_changed_later && trace_.calls[change->call].attempt == call.attempt) {
    earlier.is_reverted = false;
    earlier.is_superseded = earlier.has_final_change && supersedes(*change, index);
  }
}

/// REQUIRES: `change` follows the call in its attempt.
bool Analysis::supersedes(const Observation& change, std::size_t index) const {
  const TracedCall& changer = trace_.calls[change.call];
  if (!has_succeeded(change) || later_[index].reader < change.call) {
    return false;
  }
  const bool only_adds_files = changer.target.starts_with(change.target + '/');
  if (changer.is_own() && !is_final(change.call) && !only_adds_files) {
    return false;
  }
  if (changer.follows_read && finality_[change.call] != Finality::finished_step) {
    return false;
  }
  return std::ranges::none_of(copies_, [&](const auto& copies) {
    const auto copy = copies.second.upper_bound(index);
    return copy != copies.second.end() && *copy < change.call &&
           overlap(copies.first, change.target);
  });
}

/// If a change is skipped, repeating an earlier change of the same files would revert it.
void Analysis::protect_kept_changes() {
  std::vector<Targets> kept(trace_.attempts.size());
  std::vector<bool> has_kept_copy(trace_.attempts.size());
  std::vector<bool> has_kept_command(trace_.attempts.size());
  for (std::size_t index = trace_.calls.size(); index-- > 0;) {
    const TracedCall& call = trace_.calls[index];
    if (call.type != CallClass::idempotent || call.end.status != CallStatus::ok ||
        call.reverts_nothing) {
      continue;
    }
    if (call.target.empty()) {  // a command may change any file
      if (call.is_own() && has_kept_copy[call.attempt]) {
        calls_[call.key].precedes_kept_change = true;
        has_kept_command[call.attempt] = true;
      }
      continue;
    }
    bool may_be_skipped = !call.source.empty() && may_change_later(call.source, index);
    if (may_be_skipped) {
      has_kept_copy[call.attempt] = true;
    }
    if (call.is_own()) {
      EarlierCall& earlier = calls_[call.key];
      earlier.precedes_kept_change |=
          earlier.target_was_changed && overlaps_any(kept[call.attempt], call.target);
      earlier.precedes_kept_change |= earlier.has_foreign_change && has_kept_command[call.attempt];
      may_be_skipped |= earlier.precedes_kept_change ||
                        (earlier.follower != nullptr && earlier.has_foreign_change);
    }
    if (may_be_skipped) {
      kept[call.attempt].insert(call.target);
    }
  }
}

}  // namespace

EarlierCalls analyze(const Trace& trace, const std::vector<Finality>& finality) {
  return Analysis(trace, finality).run();
}

}  // namespace runbook::replay
