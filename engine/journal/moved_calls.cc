#include "engine/journal/moved_calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/decided_calls.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/replaced_calls.h"

namespace runbook {
namespace {

std::string moved_key(std::string_view primitive, std::string_view fingerprint) {
  return fmt::format("{}\n{}", primitive, fingerprint);
}

bool was_dropped(const RunState& state, const CallState& call) {
  return records::kDroppedCall.exists(state, call.step, std::to_string(call.begun));
}

/// Returns whether the steps are in different items of one `each`. Items run the same function, so
/// each of them makes its own calls. An item that `is_decided` does not run again, so its record
/// keeps the function from before the edit.
bool are_in_sibling_items(const RunState& state, std::string_view one, std::string_view other,
                          bool is_decided) {
  if (is_under(one, other) || is_under(other, one)) {
    return false;
  }
  while (!is_under(other, parent_path(one))) {
    one = parent_path(one);
  }
  while (parent_path(other) != parent_path(one)) {
    other = parent_path(other);
  }
  const StepState* first = state.find_step(one);
  const StepState* second = state.find_step(other);
  return first != nullptr && second != nullptr && first->kind == Kind::item &&
         second->kind == Kind::item && (is_decided || first->body == second->body);
}

/// Returns whether `step` has made the same call as `call` after it.
bool has_retried(const RunState& state, const StepState& step, const CallState& call) {
  return std::ranges::any_of(step.calls, [&](std::uint32_t index) {
    const CallState& other = state.calls[index];
    return other.begun > call.begun && other.primitive == call.primitive &&
           other.fingerprint == call.fingerprint && other.occurrence == call.occurrence;
  });
}

/// A skipped or marked step does not run, so only an unchanged function, its own or that of a
/// replayed step around it, shows that it still has the call.
bool may_have_left_decided_step(const RunState& state, const SessionView& view,
                                const CallState& call, const StepState& step) {
  if (deciding_step(state, call) == nullptr ||
      are_in_sibling_items(state, call.step, step.path, true) ||
      has_retried(state, *state.find_step(call.step), call) || has_retried(state, step, call)) {
    return false;
  }
  for (std::string_view path = call.step; !path.empty(); path = parent_path(path)) {
    const StepState* holder = state.find_step(path);
    if (holder != nullptr && holder->body != 0 && has_recorded_end(state, *holder) &&
        holder->session < state.sessions && view.has_requested(state, path) &&
        !view.changed.contains(path)) {
      return false;
    }
  }
  return true;
}

/// Returns whether the call may have left its own step for `step`.
bool may_have_moved(const RunState& state, const SessionView& view, const CallState& call,
                    const StepState& step) {
  const StepState* old = state.find_step(call.step);
  if (old == nullptr || old == &step || !was_edited_between(state, call.begun, step.started) ||
      are_in_sibling_items(state, old->path, step.path, false)) {
    return false;
  }
  if (is_open_payment(state, call) || may_have_left_decided_step(state, view, call, step)) {
    return true;
  }
  if (call.forgotten || call.end == CallState::End::failed) {
    return false;
  }
  if (has_result(old->state)) {
    return was_dropped(state, call) || (is_under(old->path, step.path) &&
                                        is_left_behind(state, view, *old, {step.path, step.body}));
  }
  // A handled failure is replayed without its calls. Its unchanged function still has them.
  const bool is_replayed =
      old->state == State::failed && (old->handled || old->marked) && old->session < state.sessions;
  return !is_replayed || !view.has_requested(state, old->path) || view.changed.contains(old->path);
}

}  // namespace

void MovedCalls::index(const RunState& state) {
  edits_ = state.edits.size();
  calls_.clear();
  for (std::uint32_t i = 0; i < state.calls.size(); ++i) {
    const CallState& call = state.calls[i];
    if (call.begun < state.edits.back() && !is_ending(call.step)) {
      calls_[moved_key(call.primitive, call.fingerprint)].push_back(i);
    }
  }
}

const CallState* MovedCalls::find(const RunState& state, const SessionView& view,
                                  const CallRequest& request) {
  const StepState* step = state.find_step(request.step);
  if (state.edits.empty() || step == nullptr || is_ending(request.step)) {
    return nullptr;
  }
  if (edits_ != state.edits.size()) {
    index(state);
  }
  const auto equal = calls_.find(moved_key(request.primitive, request.fingerprint));
  if (equal == calls_.end()) {
    return nullptr;
  }
  std::erase_if(equal->second, [&](std::uint32_t i) {
    const CallState& call = state.calls[i];
    if (is_open_payment(state, call) || deciding_step(state, call) != nullptr) {
      return false;
    }
    const StepState* old = state.find_step(call.step);
    const bool is_kept = old != nullptr && has_result(old->state) &&
                         view.has_requested(state, old->path) && !was_dropped(state, call);
    return is_kept || call.forgotten || call.end == CallState::End::failed ||
           replayed_.contains(call.begun);
  });
  const auto found = std::ranges::find_if(equal->second, [&](std::uint32_t i) {
    return may_have_moved(state, view, state.calls[i], *step);
  });
  return found == equal->second.end() ? nullptr : &state.calls[*found];
}

std::vector<Sequence> dropped_calls(const RunState& state, std::string_view step,
                                    const std::unordered_set<Sequence>& claimed) {
  std::vector<Sequence> dropped;
  if (state.edits.empty()) {
    return dropped;
  }
  for (const CallState* call : state.calls_of(*state.find_step(step))) {
    if (call->end == CallState::End::ok && call->begun < state.edits.back() &&
        !claimed.contains(call->begun)) {
      dropped.push_back(call->begun);
    }
  }
  return dropped;
}

Error looks_moved(std::string_view step, const CallState& call) {
  Error error(
      Code::step_renamed,
      fmt::format("step \"{}\" is about to repeat a call that step \"{}\" {} before the recipe was "
                  "edited: {}",
                  step, call.step, call.end == CallState::End::ok ? "made" : "may have made",
                  described_call(call)),
      fmt::format("if the call was moved:      runbook resume --same {0}\nif it is a different "
                  "call:  runbook resume --new {0}",
                  shell_word(step)),
      Json{{"step", step}, {"renamed_from", call.step}, {"moved_call", true}});
  error.effect = EffectDone::none;
  return error;
}

bool move_call(RunState& state, StepState& to, const event::ValueRecorded& moved) {
  Sequence begun = 0;
  std::from_chars(moved.key.data(), moved.key.data() + moved.key.size(), begun);
  const auto entry = state.call_index.find(begun);
  if (entry == state.call_index.end() || !moved.value.is_number_unsigned()) {
    return false;
  }
  const std::uint32_t index = entry->second;
  CallState& call = state.calls[index];
  if (StepState* from = state.steps.find(call.step)) {
    std::erase(from->calls, index);
    for (const std::uint32_t i : from->calls) {
      CallState& other = state.calls[i];
      if (other.primitive == call.primitive && other.fingerprint == call.fingerprint &&
          other.occurrence > call.occurrence) {
        --other.occurrence;
      }
    }
  }
  call.step = to.path;
  call.occurrence = moved.value.get<std::uint32_t>();
  to.calls.insert(std::ranges::upper_bound(to.calls, index), index);
  return true;
}

}  // namespace runbook
