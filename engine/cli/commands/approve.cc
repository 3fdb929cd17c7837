// runbook approve RUN STEP and runbook deny RUN STEP: the answer to a gate.

#include "engine/cli/shared/steering_command.h"

namespace runbook {

namespace {

int approve(Context& context) {
  give_instruction(context, begin_steering(context, Instruction::Kind::approve));
  return 0;
}

int deny(Context& context) {
  give_instruction(context, begin_steering(context, Instruction::Kind::deny));
  return 0;
}

}  // namespace

Command approve_command() {
  return {"Everyday",
          "approve",
          "approve a pending approval gate",
          {kRunParameter, kStepParameter, kCommentParameter, kIfHeadParameter, kStateParameter},
          approve};
}

Command deny_command() {
  return {"Everyday",
          "deny",
          "deny a pending approval gate, which fails its step",
          {kRunParameter, kStepParameter, kCommentParameter, kIfHeadParameter, kStateParameter},
          deny};
}

}  // namespace runbook
