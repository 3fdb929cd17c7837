#pragma once
// Makes the primitive `run` of a family, for any other command of its tool: with the target and the
// credentials of the family, and most options of process.run.

#include "modules/tool.h"

namespace runbook::tool {

/// Returns the declaration, except for its summary and `run`. `target` are the options that say on
/// what the tool acts, `errors` those of the family. Its own options win over those of `target`.
Function run_function(std::vector<Option> target, std::vector<Code> errors);

/// Lets the recipe decide what the command reads, how long it may take, what its exit status means
/// (none is a failure yet), and whether its output is a secret.
void leave_to_recipe(const Call& call, Command& command);

/// Returns whether the option `argv` has one of these arguments. Flags may precede a subcommand.
bool has_argument(const Call& call, std::initializer_list<std::string_view> wanted);

/// Runs the command and returns what output_of() does. Throws as tool::run() and output_of(), and
/// the error that the tool's words mean if the status is not 0, unless check = false. REQUIRES:
/// `tool` outlives the task.
Task<Json> pass(Call& call, const Tool& tool, Command command);

/// Returns the result of a command that the recipe chose; `value` is null without `decode`, or if
/// the status is not 0. `what` names the output. Throws Unusable if it cannot be decoded or kept.
Json output_of(const Call& call, const Output& ran, const std::string& what);
/// Returns `own`, and the fields of such a result except `code`.
std::vector<Field> with_decoded_output(std::vector<Field> own);

}  // namespace runbook::tool
