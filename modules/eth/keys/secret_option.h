#pragma once
// Keys and passwords that a call is given.

#include "engine/module/module.h"

namespace runbook::eth {

/// Throws Error(Code::option_invalid) in a run if the value of an option is not known as a secret.
/// The options and the result of a call are recorded, and only secrets are kept out. REQUIRES: the
/// option is given.
void expect_secret(Call& call, std::string_view name);

}  // namespace runbook::eth
