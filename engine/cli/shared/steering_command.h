#pragma once
// What the commands share that tell a run something: approve, deny, answer, mark, skip, cancel.

#include <memory>

#include "engine/cli/shared/command.h"
#include "engine/cli/shared/if_head.h"
#include "engine/cli/shared/instruct.h"
#include "engine/cli/shared/state_folder.h"

namespace runbook {

/// The run that was named, and the instruction so far: who says it, to which run and step, why.
struct SteeringCommand {
  Project project;
  std::unique_ptr<Store> store;
  RunRow row;
  Instruction instruction;
};

/// Returns what was typed. The step need not exist. Makes the folder of the
/// run. Throws Error(run_not_found | run_ambiguous | file_unwritable), and fails as open_store()
/// does.
SteeringCommand begin_steering(const Context& context, Instruction::Kind kind);
/// Returns what instruct() does, or fails so. Prints it, and what to type next if anything.
InstructionResult give_instruction(const Context& context, const SteeringCommand& command);

/// Prints what to type next. The web UI gets it as a field, apart from the command's message.
void print_next(const Context& context, const std::string& lines);
/// Returns the value of --result, which may be in a file (@FILE); null without it. Throws
/// Error(usage) if it is not JSON, result_too_large, and what read_file() throws.
Json result_argument(const Arguments& arguments);

// Parameters that these commands share.
inline constexpr CommandParameter kRunParameter{
    "run", "", "run ID or prefix, @last, @failed, or a recipe to select its latest run",
    CommandParameter::Count::required};
inline constexpr CommandParameter kStepParameter{"step", "", "path of the step",
                                                 CommandParameter::Count::required};
inline constexpr CommandParameter kReasonParameter{
    "--reason", "TEXT", "reason to record in the journal", CommandParameter::Count::required};
inline constexpr CommandParameter kCommentParameter{
    "--comment", "TEXT", "comment to record with the answer", CommandParameter::Count::optional};

}  // namespace runbook
