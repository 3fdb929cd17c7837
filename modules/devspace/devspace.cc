// The module: its primitives are declared beside the code they call.
#include <iterator>

#include "engine/base/embedded.h"
#include "modules/devspace/project.h"
#include "modules/modules.h"

namespace runbook::devspace {

// Each stands beside the code that it calls.
std::vector<Function> deploy_functions();   ///< deploy.cc
std::vector<Function> purge_functions();    ///< purge.cc: purge, use_namespace
std::vector<Function> command_functions();  ///< commands.cc: run, enter, command
std::vector<Function> reading_functions();  ///< reading.cc: what devspace.yaml and the cluster say

}  // namespace runbook::devspace

namespace runbook {

std::span<const EmbeddedFile> devspace_files();  // generated: devspace.lua

Module devspace_module() {
  Module module{.name = "devspace",
                .summary = "Deploys DevSpace projects to Kubernetes.",
                .lua = devspace_files().front().text,
                .tools = {devspace::program()}};
  for (const auto declare : {devspace::deploy_functions, devspace::purge_functions,
                             devspace::command_functions, devspace::reading_functions}) {
    std::vector<Function> declared = declare();
    std::move(declared.begin(), declared.end(), std::back_inserter(module.functions));
  }
  return module;
}

}  // namespace runbook
