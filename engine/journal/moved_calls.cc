#include "engine/journal/moved_calls.h"

#include <algorithm>
#include <charconv>
#include <cstdint>

namespace runbook {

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
