#pragma once
// Finds the sources that have changed on disk although Git calls them unmodified: through LFS,
// git-crypt or line endings, or because a sparse checkout or a submodule has gained them.

#include <filesystem>
#include <map>
#include <string>

#include "engine/files/git/checkout.h"
#include "engine/files/inputs/used_sources.h"
#include "engine/journal/journal.h"
#include "engine/journal/records/input_changes.h"

namespace runbook {

/// Records the snapshot, with the presence and the sizes of its committed sources.
void record_source_snapshot(Journal& journal, const std::filesystem::path& root,
                            const SourceSnapshot& snapshot, const Checkout& checkout,
                            const UsedSources& used);

struct SizeChange {
  std::string before{}, present{};  ///< `before` is empty for a file that was absent
  std::string directory{};          ///< whose listing has shown the file, or its absence
};

/// Returns the files of the snapshot's commit that have appeared, or have another size.
/// REQUIRES: the snapshot was taken in this working directory.
std::map<std::string, SizeChange> find_size_changes(const RunState& state,
                                                    const std::filesystem::path& root,
                                                    const SourceSnapshot& snapshot,
                                                    const SourceVersions& committed);

}  // namespace runbook
