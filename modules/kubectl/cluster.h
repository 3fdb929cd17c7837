#pragma once
// `connect`, which families that act on a cluster have in common.

#include "engine/module/module.h"

namespace runbook::kubectl {

/// Returns the output of `kubectl config view --minify` for the call's context.
Task<Json> context_configuration(Call& call);
/// Returns the namespace that kubectl uses with that configuration and without --namespace.
std::string context_namespace(const Json& config);

/// Returns the cluster that a context means: { context, server, namespace }, the last as the call
/// says it, else the context, else "default". `config` is what kubectl config view --minify has
/// printed. Throws Error(Code::kubernetes_context) if it names no server.
Json chosen_cluster(const Call& call, const Json& config);

/// Returns the declaration of `connect`. Its options are those of kubectl. REQUIRES: `summary` is a
/// literal.
Function connect_function(std::string_view summary);

}  // namespace runbook::kubectl
