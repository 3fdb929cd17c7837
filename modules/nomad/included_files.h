#pragma once
// The files that a job file reads with file() and similar functions.

#include <filesystem>
#include <string>
#include <vector>

#include "engine/module/module.h"

namespace runbook::nomad {

/// Returns whether a job calls a function that Nomad's API disables, such as file().
bool calls_file_function(const std::string& source);
/// Returns whether it also calls try() or can(), so that the API may not report this.
bool hides_file_errors(const std::string& source);
/// Returns whether each such call reads a literal path that does not exist.
bool reads_only_missing_files(Call& call, std::string source);

/// Parses the job in the job file's directory, or else in the project root, which is where
/// `nomad job run` looks. If both work and the jobs differ, throws Error(nomad_job_invalid).
/// Also throws as read_by_program().
Task<Json> read_with_included_files(Call& call, std::string source, std::string variables);

/// An InputExpansion. Returns the job file, and the files that it reads by a literal path.
std::vector<std::filesystem::path> job_inputs(const std::filesystem::path& root,
                                              const std::filesystem::path& file,
                                              const Json& options);

}  // namespace runbook::nomad
