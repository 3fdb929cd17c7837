#pragma once
// `connect`, which families that act on a cluster have in common.

#include "engine/module/module.h"

namespace runbook::kubectl {

/// Returns the cluster that a context means: { context, server, namespace }, the last as the call
/// says it, else the context, else "default". `config` is what kubectl config view --minify has
/// printed. Throws Error(Code::kubernetes_context) if it names no server.
Json chosen_cluster(const Call& call, const Json& config);

/// Returns the declaration of `connect`. Its options are those of kubectl. REQUIRES: `summary` is a
/// literal.
Function connect_function(std::string_view summary);

}  // namespace runbook::kubectl
