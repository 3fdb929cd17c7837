#pragma once
// The runs and schedules that need each team key, for `store rekey` and `doctor`.

#include <set>
#include <string>
#include <vector>

#include "engine/cluster/cluster_context.h"
#include "engine/store/key_rotation.h"

namespace runbook {

struct KeyNeeds {
  /// Such as "run ID of pay.lua (signed transactions)". Finished runs are only counted, and not at
  /// all for a retired key, which may be lost.
  std::vector<std::string> users{};
  std::set<std::string> remedies{};  ///< what ends these needs
  bool has_unfinished_work = false;  ///< a schedule or an unfinished run is among the users
  /// Schedules with this key that were removed, or printed and not applied. They are not users.
  std::vector<std::string> absent_schedules{};
};

/// Asks the clusters whether they still use a schedule's record. If one cannot be asked, its
/// records count as used.
KeyNeeds find_key_needs(const ClusterContext& context, const ProjectKey& key);

}  // namespace runbook
