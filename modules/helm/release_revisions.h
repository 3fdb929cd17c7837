#pragma once
// Describes the revisions of a release to modules/rollback_rule.h.

#include <cstdint>
#include <string>
#include <vector>

#include "modules/helm/workloads.h"
#include "modules/rollback_rule.h"

namespace runbook::helm {

/// The RunChange::mark of an uninstall. That of an upgrade is the mark of its revision.
inline constexpr const char* kUninstallMark = "uninstall";

/// Describes a revision by the chart, values and manifest in its record.
tool::ObjectRevision described_revision(Call& call, const Revision& release, const Json& record);

/// Durably records that the call is about to change the release, which is in this state. Only in
/// prepare.
Task<void> record_change(Call& call, ReleaseState state, std::string mark);

/// Records what a command of the recipe has done to a release, given its history before and after.
Task<void> record_command_change(Call& call, std::string release, std::vector<Revision> before,
                                 std::vector<Revision> after);

struct RollbackTarget {
  std::int64_t revision = 0;
  bool is_live = false;     ///< helm has nothing to do
  bool must_serve = false;  ///< false if the call has neither an option nor a change to revert
};

/// Chooses and records the target of the call. Throws the errors of RunChanges::choose_target().
/// Only in prepare.
Task<RollbackTarget> choose_rollback_target(Call& call, std::vector<Revision> history);

}  // namespace runbook::helm
