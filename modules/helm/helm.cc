// The module: its primitives are declared beside the code they call.

#include "engine/base/embedded.h"
#include "modules/helm/connection.h"
#include "modules/kubectl/connection.h"
#include "modules/modules.h"

namespace runbook::helm {

// Each stands beside the code that it calls.
Function upgrade_function();
Function rollback_function();
Function uninstall_function();
Function connect_function();  ///< reading.cc
Function status_function();   ///< reading.cc
Function history_function();  ///< reading.cc
Function diff_function();
Function run_function();

}  // namespace runbook::helm

namespace runbook {

std::span<const EmbeddedFile> helm_files();  // generated: helm.lua

Module helm_module() {
  return {
      .name = "helm",
      .summary = "Manages Helm releases on a Kubernetes cluster with helm 4 or 3.",
      .functions = {helm::upgrade_function(), helm::rollback_function(), helm::uninstall_function(),
                    helm::connect_function(), helm::status_function(), helm::history_function(),
                    helm::diff_function(), helm::run_function()},
      .lua = helm_files().front().text,
      .tools = {helm::program(), kubectl::program().program}};
}

}  // namespace runbook
