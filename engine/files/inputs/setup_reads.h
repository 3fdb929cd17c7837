#pragma once
// The tracked files that commands have read in `setup`. Such a command often reads far more than it
// uses, so a file counts for the later steps only once its `setup` has returned something else.

#include <set>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/journal.h"

namespace runbook {

/// Call it when a `setup` whose commands have read these files returns `result`.
void record_setup_reads(Journal& journal, const SecretVault& vault,
                        const std::set<std::string>& files, const Json& result);
/// Returns the files of all such calls, which the baseline must cover.
std::vector<std::string> setup_read_files(const RunState& state);

}  // namespace runbook
