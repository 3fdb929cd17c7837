#pragma once
// The -P files of a run, which each resume reads again.

#include <string>
#include <vector>

#include "engine/journal/journal.h"
#include "engine/recipe/header.h"
#include "engine/session/run_options.h"

namespace runbook {

struct RecordedFile {
  std::string name;   ///< the path in the sources of its parameters
  GivenFile file;     ///< follows the project to another directory, and may be absent
  bool has_own_edit;  ///< a step of the run has changed it last
};

/// Returns the files in the order in which they override each other. Pipes are not recorded.
std::vector<RecordedFile> recorded_parameter_files(const RunState& state, const Header& header,
                                                   const RunOptions& options);

/// Adds this session's files to those of the earlier ones. A cluster job's own file is temporary.
void record_parameter_files(Journal& journal, const std::vector<RecordedFile>& earlier,
                            const RunOptions& options);
/// At the end of a session: records the files that have changed during a step with side effects.
void record_edited_parameter_files(Journal& journal);

}  // namespace runbook
