#pragma once
// Finds out from helm's words what went wrong. There is one row for each kind of failure.

#include "modules/tool.h"

namespace runbook::helm {

/// Part of the message when server-side apply rejects an unknown field.
inline constexpr const char* kUndeclaredField =
    "the chart sets a field that the cluster does not know";
inline constexpr const char* kUndeclaredFieldHint =
    "correct the field, or update its CustomResourceDefinition; then runbook resume. To deploy "
    "without the field, set flags = { [\"disable-openapi-validation\"] = true }, and with helm 4 "
    "also [\"server-side\"] = \"false\"";

/// The commands that a person types for the same release.
struct TypedCommands {
  std::string helm;     ///< "helm --kube-context x -n web"
  std::string kubectl;  ///< "kubectl --context x -n web"
  std::string release;
};

/// Returns the error that the words of helm mean, or those of the cluster behind it, else
/// helm_failed. The message has the whole reason, which helm 4 says before its last line. Of a
/// change, its effect does not count: settled() of settle.h sets that.
Error diagnose(const tool::Failure& failure, const TypedCommands& typed);

}  // namespace runbook::helm
