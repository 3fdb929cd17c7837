#pragma once
// The options of every function that runs a command of the recipe's choice. A module in Lua gets
// them by extending one of command_option_classes().

#include <string_view>
#include <vector>

#include "engine/module/option.h"

namespace runbook {

inline const Option kStdoutFileOption{
    "stdout_file", Type::path, Required::no,
    "a local file that receives all of stdout, if the command succeeds"};
inline const Option kQuietOption{
    "quiet", Type::boolean, Required::no,
    "true: omit the output from the step's log; it still appears in the result and in errors"};

/// Returns `own`, followed by the options of a command that `own` does not redefine.
std::vector<Option> with_command_options(std::vector<Option> own);

struct OptionClass {
  std::string_view name;
  std::vector<Option> options;
};
/// command.Options has all of them. command.BasicOptions omits those that judge or parse the
/// result.
const std::vector<OptionClass>& command_option_classes();

/// Returns whether the exit status is 0, or is listed in the option `expect`.
bool is_expected_status(const Json& options, int status);
/// Returns whether the exit status raises an error: it is unexpected, and `check` is not false.
bool is_error_status(const Json& options, int status);

}  // namespace runbook
