#pragma once
// The options that say which node is meant, who asks and how long.

#include "engine/module/module.h"

namespace runbook::chainlink {

/// Returns `more`, and then the options that all primitives of the module share.
std::vector<Option> with_connection(std::vector<Option> more);
/// Returns `more`, and then the errors that each of them may throw.
std::vector<Code> with_connection_errors(std::vector<Code> more);

/// Returns the digits of a whole number, which a recipe gives as an integer or as text. Throws
/// Error(Code::option_invalid) for anything else: a sign, a leading zero, more than 20 digits.
/// REQUIRES: the option is given.
std::string digits_option(const Call& call, const char* name);

}  // namespace runbook::chainlink
