#pragma once
// The -P files of a run, which each resume reads again.

#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/journal.h"
#include "engine/recipe/header.h"
#include "engine/session/run_options.h"

namespace runbook {

struct RecordedFile {
  std::string name;      ///< the recorded path
  GivenFile file;        ///< follows the project to another directory, and may be absent
  std::string own_edit;  ///< the fingerprint of the content that a step has last given it
  bool has_own_edit;     ///< it has that content now
};

/// Returns the files in the order in which they override each other. Pipes are not recorded.
std::vector<RecordedFile> recorded_parameter_files(const RunState& state, const Header& header,
                                                   const RunOptions& options,
                                                   const SecretVault& vault);
/// Returns the latest source of each parameter. The path of a file follows the project.
Json recorded_sources(const RunState& state, const RunOptions& options);

/// Returns the record of the files of a new run that is submitted to a cluster.
event::ValueRecorded parameter_files_event(const RunOptions& options);
/// Returns the record that adds the files of a later submission.
event::ValueRecorded parameter_files_event(const RunOptions& options, const RunState& state);
/// Adds this session's files to those of the earlier ones. A cluster job's own file is temporary.
void record_parameter_files(Journal& journal, const std::vector<RecordedFile>& earlier,
                            const RunOptions& options);
/// At the end of a session: records the files that have changed during a step with side effects.
void record_edited_parameter_files(Journal& journal, const SecretVault& vault);

}  // namespace runbook
