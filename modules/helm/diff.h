#pragma once
// Computes the revision that an upgrade would create, for helm.diff and for dry runs.

#include "modules/helm/history.h"

namespace runbook::helm {

/// The effect of the upgrade on the chart's CRDs.
struct CrdPlan {
  std::string manifests;
  std::vector<std::string> changes;   ///< lines of the diff
  std::vector<std::string> warnings;  ///< lines about differences that remain
  std::vector<std::string> outdated;  ///< names of the CRDs with such differences
  bool may_change = false;
};

struct UpgradePlan {
  std::vector<Revision> history;
  bool is_install = false;
  CrdPlan crds;
  Json planned;   ///< the record of the new revision
  Json deployed;  ///< the record of the deployed revision; null if there is none
  std::vector<std::string> warnings;  ///< lines about the CRDs and the dependencies
};

/// Changes nothing in the cluster. Throws the errors of helm and kubectl.
Task<UpgradePlan> plan_upgrade(Call& call);

/// Returns the record's hooks whose event ends with the suffix: "pre-upgrade Job/migrate".
std::vector<std::string> hooks_of(const Json& record, std::string_view event_suffix);

}  // namespace runbook::helm
