#pragma once
// Selects the context for the programs that devspace starts. Its --kube-context and --namespace do
// not reach them, so a private kubeconfig without credentials is placed first in KUBECONFIG.

#include "modules/tool.h"

namespace runbook::devspace {

/// Makes the call's context and namespace the defaults of the command's child processes, unless the
/// option `bind_context` is false. Throws Error(Code::kubernetes_context).
void bind_context(Call& call, tool::Command& command);

/// Makes the call's context the current one for the command. Changes to that context still go to
/// the user's kubeconfig. Throws Error(Code::kubernetes_context).
void select_context(Call& call, tool::Command& command);

}  // namespace runbook::devspace
