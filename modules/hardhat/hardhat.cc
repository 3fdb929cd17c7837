// The module: its primitives are declared beside the code they call.
#include <iterator>

#include "engine/base/embedded.h"
#include "engine/module/module.h"
#include "modules/modules.h"

namespace runbook::hardhat {

// Each stands beside the code that it calls.
Function deploy_function();                 ///< deploy.cc
Function ignition_deploy_function();        ///< ignition_deploy.cc
Function node_function();                   ///< node.cc
std::vector<Function> task_functions();     ///< tasks.cc: compile, run, test, task
std::vector<Function> reading_functions();  ///< reading.cc: deployments, ignition

}  // namespace runbook::hardhat

namespace runbook {

std::span<const EmbeddedFile> hardhat_files();  // generated: hardhat.lua

Module hardhat_module() {
  Module module{.name = "hardhat",
                .summary = "Compiles and deploys contracts with Hardhat 2 or 3.",
                .lua = hardhat_files().front().text};
  module.functions = hardhat::task_functions();
  module.functions.push_back(hardhat::deploy_function());
  module.functions.push_back(hardhat::ignition_deploy_function());
  module.functions.push_back(hardhat::node_function());
  std::vector<Function> reading = hardhat::reading_functions();
  std::move(reading.begin(), reading.end(), std::back_inserter(module.functions));
  return module;
}

}  // namespace runbook
