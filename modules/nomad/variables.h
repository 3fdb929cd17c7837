#pragma once
// The values that a recipe gives to the variables of an HCL job: options `var_files` and
// `variables`.

#include <map>
#include <string>
#include <string_view>

#include "engine/module/module.h"

namespace runbook::nomad {

/// An assignment in HCL, "name = value\n".
struct Assignment {
  std::string line;
  std::string origin;  ///< the file that has it, or "variables ="
};
using Assignments = std::map<std::string, Assignment>;

/// Returns the assignments by variable. A later file overrides an earlier one, and `variables`
/// overrides all files. Throws Error(nomad_job_invalid) if a file has anything but assignments, and
/// as read_text_file() and parse_json().
Assignments read_variables(Call& call);

/// Returns the assignments as one variable file, which is all that Nomad's API accepts.
std::string variable_file(const Assignments& assignments);

/// Throws Error(nomad_job_invalid) if the job declares one of the variables neither in a `variable`
/// nor in a `variables` block. Nomad's API would ignore it.
void check_declared(const Assignments& assignments, std::string_view source,
                    std::string_view source_name);

/// Throws Error(target_unconfirmed) if NOMAD_VAR_x is set, and the job declares x, but
/// `assignments` lacks it. The nomad CLI would use that value, even an empty one.
void reject_ignored_variables(const Assignments& assignments, std::string_view source,
                              std::string_view source_name);

}  // namespace runbook::nomad
