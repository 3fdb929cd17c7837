#pragma once
// With all_namespaces, makes the call's namespace the default for the objects of its manifests.
// --namespace would reject objects in other namespaces, so the context is overridden instead.

#include "modules/tool.h"

namespace runbook::kubectl {

/// For apply and delete, throws Error(Code::kubernetes_invalid) if an object without a namespace
/// exists only in the context's namespace, where version 0.5.0 put it. REQUIRES: the command has
/// its manifests.
Task<void> set_default_namespace(Call& call, tool::Command& command);

}  // namespace runbook::kubectl
