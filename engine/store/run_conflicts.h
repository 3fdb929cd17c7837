#pragma once
// The rules for conflicts between runs, which admission, `prune` and `store move` share.

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "engine/store/store.h"

namespace runbook {

bool is_newer_run(const RunRow& run, const RunRow& other);
/// Returns whether the run has succeeded, or was cancelled or undone.
bool has_ended_permanently(const RunRow& run);

/// Returns the run's lock, followed by those of the recipes that it has called.
std::vector<std::string> locks_of(const RunRow& run);
/// Returns the first lock of `other` that is also in `wanted`, in any spelling; empty if there is
/// none.
std::string shared_lock(const RunRow& other, const std::vector<std::string>& wanted);

/// Returns whether no other run of the recipe may have this run's --once-for value, even with
/// --fresh.
bool reserves_once_for(const RunRow& run);

/// Returns whether `run` stops an unfinished run of the same recipe from blocking that recipe.
/// The run of one schedule never supersedes that of another.
bool supersedes(const RunRow& run, const RunRow& unfinished);
/// Maps the ID of each superseded run to that of the newest run that supersedes it. `root_of` tells
/// projects apart if they share the store.
std::map<std::string, std::string> superseded_runs(
    const std::vector<RunRow>& runs, const std::function<std::string(const RunRow&)>& root_of = {});

}  // namespace runbook
