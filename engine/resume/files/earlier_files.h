#pragma once
// Lists the files of the session in which the run's steps last ran, so that another checkout or
// a cluster job can compare its own with them.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/files/file_archive.h"
#include "engine/files/inputs/earlier_checkout.h"
#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Runs git only for a move to or from a job. `run_files` are those that the run itself has
/// changed. REQUIRES: the session is not recorded yet.
std::shared_ptr<const EarlierCheckout> find_earlier_checkout(
    Store& store, const RunState& state, const RunOptions& options, bool has_moved,
    const std::vector<std::string>& run_files);

/// For a run that moves to a cluster, whose job has no repository: returns the record of how the
/// earlier commit differs from the archive. Returns nullopt if that is unknown or not needed.
std::optional<event::ValueRecorded> commit_differences_event(Store& store, const RunState& state,
                                                             const RunOptions& options,
                                                             const std::string& archive,
                                                             const FileArchive& files);

}  // namespace runbook
