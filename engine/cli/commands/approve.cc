// runbook approve RUN [STEP] and runbook deny RUN [STEP]: the answer to a gate.

#include <fmt/format.h>

#include <string>
#include <vector>

#include "engine/advice/suggested_commands.h"
#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/cli/shared/steering_command.h"
#include "engine/journal/load.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/waits/suspended_waits.h"

namespace runbook {

namespace {

constexpr CommandParameter kGateParameter{
    "step", "", "path of the step (default: the only step that is waiting for an answer)"};

void select_open_question(SteeringCommand& command, Timestamp now) {
  const RunState state = read_run_state(*command.store, command.row.id);
  std::vector<std::string> open;
  for (const auto& [path, question] : state.questions) {
    const StepState* step = state.find_step(path);
    if (question.is_open(now) && step != nullptr && step->state == State::waiting) {
      open.push_back(path);
    }
  }
  if (open.empty()) {
    throw advised_error(Code::nothing_asked,
                        fmt::format("run {} is not waiting for an answer", command.row.id),
                        suspended_waits(state).empty()
                            ? Decision{}
                            : format_advice("it waits for a condition; to check again: {}",
                                            continuation(state, command.row.id)));
  }
  if (open.size() > 1) {
    for (std::string& path : open) {
      path = shown_step(state, path);
    }
    throw Error(Code::usage,
                fmt::format("several steps are waiting for an answer: {}", fmt::join(open, ", ")),
                "add the name of one to the command");
  }
  command.instruction.step = open.front();
}

int answer_gate(Context& context, Instruction::Kind kind) {
  SteeringCommand command = begin_steering(context, kind);
  if (!context.arguments.has("step")) {
    select_open_question(command, context.clock.now());
  }
  give_instruction(context, command);
  return 0;
}

int approve(Context& context) {
  return answer_gate(context, Instruction::Kind::approve);
}

int deny(Context& context) {
  return answer_gate(context, Instruction::Kind::deny);
}

}  // namespace

Command approve_command() {
  return {"Everyday",
          "approve",
          "approve a pending approval gate",
          {kRunParameter, kGateParameter, kCommentParameter, kIfHeadParameter, kStateParameter},
          approve};
}

Command deny_command() {
  return {"Everyday",
          "deny",
          "deny a pending approval gate, which fails its step",
          {kRunParameter, kGateParameter, kCommentParameter, kIfHeadParameter, kStateParameter},
          deny};
}

}  // namespace runbook
