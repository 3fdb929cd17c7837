#pragma once
// Chooses the directory in which file() and similar functions of a job file resolve relative paths.

#include <string>

#include "engine/lua/module.h"

namespace runbook::nomad {

/// Parses the job in the job file's directory, or else in the project root, which is where
/// `nomad job run` looks. If both work and the jobs differ, throws Error(nomad_job_invalid) from
/// edition 2, and otherwise warns. Also throws as read_by_program().
Task<Json> read_with_included_files(Call& call, std::string source, std::string variables);

}  // namespace runbook::nomad
