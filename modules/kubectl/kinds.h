#pragma once
// Knows the kinds of objects that are in no namespace.

#include <string_view>

namespace runbook::kubectl {

/// Returns whether the kind is one of them, written as people or kubectl write it: Node, nodes, no,
/// clusterroles.rbac.authorization.k8s.io. Returns false for kinds of CustomResourceDefinitions,
/// which only the cluster knows, and for IPAddress, which may be one.
bool is_cluster_kind(std::string_view kind);

/// Returns whether an apiVersion belongs to a group that Kubernetes itself does not define.
bool is_custom_api(std::string_view api_version);

}  // namespace runbook::kubectl
