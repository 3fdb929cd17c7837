// The module: its primitives are declared beside the code they call.
#include <iterator>

#include "engine/base/embedded.h"
#include "modules/kubectl/connection.h"
#include "modules/modules.h"

namespace runbook::kubectl {

// Each stands beside the code that it calls.
std::vector<Function> manifest_functions();  ///< apply.cc: apply, delete, diff
std::vector<Function> read_functions();      ///< read.cc: get, list
std::vector<Function> change_functions();    ///< change.cc: label, annotate, scale, patch
std::vector<Function> create_functions();    ///< create.cc: create_secret, create_namespace
/// cluster.cc: connect, contexts, current_context, version, can_i, events
std::vector<Function> cluster_functions();
std::vector<Function> wait_functions();     ///< wait.cc: wait, rollout_status
std::vector<Function> rollout_functions();  ///< rollout.cc: rollout_restart, rollout_undo
Function run_job_function();
Function logs_function();
Function exec_function();
Function cp_function();  ///< copy.cc
Function port_forward_function();
Function run_function();  ///< run.cc

}  // namespace runbook::kubectl

namespace runbook {

std::span<const EmbeddedFile> kubectl_files();  // generated: kubectl.lua

Module kubectl_module() {
  Module module{.name = "kubectl",
                .summary = "Manages the objects of a Kubernetes cluster with kubectl.",
                .lua = kubectl_files().front().text,
                .tools = {kubectl::program().program}};
  for (const auto declare :
       {kubectl::manifest_functions, kubectl::read_functions, kubectl::change_functions,
        kubectl::create_functions, kubectl::cluster_functions, kubectl::wait_functions,
        kubectl::rollout_functions}) {
    std::vector<Function> declared = declare();
    std::move(declared.begin(), declared.end(), std::back_inserter(module.functions));
  }
  for (const auto declare :
       {kubectl::run_job_function, kubectl::logs_function, kubectl::exec_function,
        kubectl::cp_function, kubectl::port_forward_function, kubectl::run_function}) {
    module.functions.push_back(declare());
  }
  for (Function& function : module.functions) {
    function.replay.has_outcomes = true;
  }
  return module;
}

}  // namespace runbook
