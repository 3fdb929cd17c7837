#include "engine/operator/stale_instruction.h"

#include <algorithm>

#include "engine/session/stale_view.h"

namespace runbook {
namespace {

Sequence latest_relevant_event(const RunState& state, const Instruction& instruction, bool driven) {
  const Instruction::Kind kind = instruction.kind;
  if (kind == Instruction::Kind::approve || kind == Instruction::Kind::deny ||
      kind == Instruction::Kind::answer) {
    const auto question = state.questions.find(instruction.step);
    return question == state.questions.end() ? state.last : question->second.opened;
  }
  if (!driven || state.starts.empty()) {
    return state.last;
  }
  if (const StepState* step = state.find_step(instruction.step)) {
    return std::max({state.starts.back(), step->started, step->finished});
  }
  return state.starts.back();
}

}  // namespace

void reject_stale(const RunState& state, const Instruction& instruction, bool driven) {
  require_seen(instruction.run, instruction.seen,
               latest_relevant_event(state, instruction, driven));
}

}  // namespace runbook
