#pragma once
// Renders a chart with `helm template`, for the cases that a dry run of `helm upgrade` cannot
// handle: it omits the CRDs of subcharts, and rejects objects whose CRD is not installed yet.

#include <set>

#include "engine/module/module.h"

namespace runbook::helm {

/// The state of the release that a rendering depends on.
struct RenderTarget {
  bool is_install = true;
  Json reused_values{};  ///< with `reuse_values`: the values of the current revision
};

/// Returns the API versions of the cluster, as "apps/v1" and as "apps/v1/Deployment". Throws the
/// errors of kubectl.
Task<std::set<std::string>> cluster_apis(Call& call);

/// Returns the manifests and hooks, rendered against the cluster. With `with_crds` the result
/// includes crds/, and no post-renderer runs. Throws the errors of helm, including
/// kubernetes_type_unknown for an object whose CRD is missing.
Task<std::string> render_with_cluster(Call& call, RenderTarget target, bool with_crds);

/// Returns the manifests and hooks without validating them, as if the cluster served `apis`. With
/// `with_crds` the result includes crds/, and no post-renderer runs. In helm 4, `lookup` finds
/// nothing in this mode. Throws the errors of helm and kubectl.
Task<std::string> render_without_validation(Call& call, RenderTarget target,
                                            std::set<std::string> apis, bool with_crds);

/// Reads the release's history. Throws the errors of kubectl.
Task<RenderTarget> render_target(Call& call, bool is_install);

}  // namespace runbook::helm
