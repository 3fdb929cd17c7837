#pragma once
// Before something that cannot be taken back: a person says yes, or --yes does.

#include <string>
#include <string_view>

#include "engine/cli/shared/command.h"

namespace runbook {

inline constexpr int kNotConfirmed = 12;  ///< the exit code after a "no"

/// Asks "QUESTION [y/N]: ", and returns whether the answer is yes: Enter and the end of the input
/// are a no. With --yes it returns true at once. Throws Error(usage) if nobody can be asked.
bool is_confirmed(Context& context, const std::string& question);
/// Asks a question that --yes does not answer. REQUIRES: can_ask().
bool ask_yes(Context& context, const std::string& question);
/// Throws Error(usage) if --yes is given without the option that it confirms.
void check_yes_option(const Arguments& arguments, std::string_view option);

inline constexpr CommandParameter kYesParameter{"--yes", "", "skip the confirmation prompt",
                                                CommandParameter::Count::optional};

}  // namespace runbook
