#pragma once
// Compares the CustomResourceDefinitions of a chart with those in the cluster.

#include "engine/module/module.h"

namespace runbook::helm {

/// A CRD of the chart that is missing from the cluster, or differs there.
struct CrdChange {
  std::string name;  ///< "widgets.example.test"
  Json live;         ///< its compared fields in the cluster; null if it is missing
  Json wanted;       ///< those fields once the chart's version is applied
};

/// Returns the CRDs that applying `crds` would change. Uses a server-side dry run, so that defaults
/// are not reported as differences; that needs the permission to patch CRDs. Throws the errors of
/// kubectl.
Task<std::vector<CrdChange>> crd_changes(Call& call, std::string crds);

/// Returns whether helm itself makes this change. It touches CRDs only in an install: helm 3
/// creates the missing ones, and helm 4 also updates the others unless server-side apply is turned
/// off.
bool is_applied_by_helm(const Call& call, const CrdChange& change, bool is_install,
                        int helm_version);

/// Returns the sentence that reports a change which the upgrade does not make.
std::string outdated_crd_warning(const CrdChange& change);

/// Returns the lines of a diff for a change, 20 at most.
std::vector<std::string> crd_diff_lines(const CrdChange& change);

}  // namespace runbook::helm
