#pragma once
// The error for a working directory that lacks the work of finished steps.

#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/error.h"
#include "engine/files/edits/missing_work.h"
#include "engine/journal/locations/left_files.h"
#include "engine/session/run_options.h"

namespace runbook {

/// A path that differs from its recorded hash.
struct DifferentFile {
  std::string name;
  LeftFile writers;
  Json here = Json::value_t::null;  ///< its file_record()
  bool is_absent = false;
  bool was_absent = false;
};

struct OutputDifferences {
  std::string origin;  ///< "host:/root" of the directory that has the run's files
  std::vector<DifferentFile> files;
  std::vector<MissingWork> missing;
  bool can_stage = false;      ///< the files are restored, and only the index differs
  std::string revert_command;  ///< for those files, because a rerun would edit them a second time

  /// Returns one line for each of `files`.
  std::vector<std::string> file_lines() const;
};

/// Returns a --rerun for each step.
CommandLine::Options rerun_options(const std::vector<std::string>& steps);

/// Returns Error(files_differ), with at most three commands.
Error output_error(const RunOptions& options, const RunState& state, const std::string& run,
                   OutputDifferences found);

}  // namespace runbook
