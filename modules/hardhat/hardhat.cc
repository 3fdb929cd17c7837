// The module: its primitives are declared beside the code they call.
#include <iterator>

#include "engine/lua/module.h"
#include "modules/modules.h"

namespace runbook::hardhat {

// Each stands beside the code that it calls.
Function deploy_function();                 ///< deploy.cc
Function node_function();                   ///< node.cc
std::vector<Function> task_functions();     ///< tasks.cc: compile, run, test, task
std::vector<Function> reading_functions();  ///< reading.cc: deployments, ignition

}  // namespace runbook::hardhat

namespace runbook {

Module hardhat_module() {
  Module module{.name = "hardhat", .summary = "Compiles and deploys contracts with Hardhat 2."};
  module.functions = hardhat::task_functions();
  module.functions.push_back(hardhat::deploy_function());
  module.functions.push_back(hardhat::node_function());
  std::vector<Function> reading = hardhat::reading_functions();
  std::move(reading.begin(), reading.end(), std::back_inserter(module.functions));
  return module;
}

}  // namespace runbook
