#pragma once
// Applies the option `by` of a question: users, Unix groups and database roles.

#include <string>
#include <string_view>
#include <vector>

#include "engine/operator/instruction.h"

namespace runbook {

/// Throws Error(may_not_answer) unless `by` is empty or names the author of the instruction.
void check_actor(const Instruction& said, std::string_view step,
                 const std::vector<std::string>& by);

}  // namespace runbook
