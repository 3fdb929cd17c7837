// runbook skip RUN STEP: the step is left out, whether it began or not.

#include "engine/cli/shared/steering_command.h"
#include "engine/cli/shared/typed_steps.h"

namespace runbook {

namespace {

int skip(Context& context) {
  Json result = result_argument(context.arguments);
  SteeringCommand command = begin_steering(context, Instruction::Kind::skip);
  check_skipped_step(context, command.project, *command.store, command.row,
                     command.instruction.step);
  command.instruction.result = std::move(result);
  give_instruction(context, command);
  return 0;
}

}  // namespace

Command skip_command() {
  using enum CommandParameter::Count;
  return {
      "Repair",
      "skip",
      "skip a step, even one that has not started yet",
      {kRunParameter,
       kStepParameter,
       kReasonParameter,
       {"--result", "JSON|@FILE", "the result to return to the recipe (default: nil)", optional},
       kAllowUnknownStepParameter,
       kIfHeadParameter,
       kStateParameter},
      skip};
}

}  // namespace runbook
