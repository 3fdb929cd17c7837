#pragma once
// Computes the revision that an upgrade would create, for helm.diff and for dry runs.

#include "modules/helm/crd_changes.h"
#include "modules/helm/history.h"

namespace runbook::helm {

/// The effect of the upgrade on the chart's CRDs.
struct CrdPlan {
  std::string manifests;
  std::vector<std::string> changes;   ///< lines of the diff
  std::vector<std::string> warnings;  ///< lines about differences that remain
  std::vector<CrdChange> outdated;    ///< the CRDs with such differences
  bool may_change = false;
};

struct UpgradePlan {
  std::vector<Revision> history;
  bool is_install = false;
  CrdPlan crds;
  Json planned;   ///< the record of the new revision
  Json deployed;  ///< the record of the deployed revision; null if there is none
};

/// Changes nothing in the cluster. Throws the errors of helm and kubectl.
Task<UpgradePlan> plan_upgrade(Call& call);

/// Returns the record that helm's dry run of the upgrade prints. Throws the errors of helm.
Task<Json> dry_run_record(Call& call);

/// Returns whether a hook of the planned revision runs before helm applies its objects.
bool runs_hook_first(const Call& call, const Json& planned, bool is_install);

/// Returns the record's hooks whose event ends with the suffix: "pre-upgrade Job/migrate".
std::vector<std::string> hooks_of(const Json& record, std::string_view event_suffix);

}  // namespace runbook::helm
