#pragma once
// Runs the program `nomad`. It is needed for what the API cannot do with a job file: read other
// files, and before Nomad 1.6 take variables.

#include "modules/tool.h"

namespace runbook::nomad {

/// Returns the program nomad as modules/tool.h runs it.
const tool::Tool& program();

/// Returns the job that the program makes of a job file in HCL and a variable file: what the
/// API takes under "Job". Looks in `folder` for files that the source names. Sends nothing. Throws
/// Error(Code::nomad_job_invalid) if it cannot be read, and as tool::run_json().
Task<Json> read_by_program(Call& call, std::string source, std::string variables,
                           std::filesystem::path folder);

}  // namespace runbook::nomad
