// The module: its primitives are declared beside the code they call.
#include <iterator>

#include "engine/base/embedded.h"
#include "engine/module/module.h"
#include "modules/modules.h"

namespace runbook::chainlink {

// Each stands beside the code that it calls.
std::vector<Function> health_functions();
std::vector<Function> metrics_functions();
std::vector<Function> key_functions();
std::vector<Function> create_key_functions();
std::vector<Function> job_functions();
std::vector<Function> change_job_functions();
std::vector<Function> replay_functions();
std::vector<Function> bridge_functions();
std::vector<Function> transfer_functions();

}  // namespace runbook::chainlink

namespace runbook {

std::span<const EmbeddedFile> chainlink_files();  // generated: chainlink.lua

Module chainlink_module() {
  Module module{.name = "chainlink",
                .summary = "Manages the keys, jobs and bridges of Chainlink nodes.",
                .lua = chainlink_files().front().text};
  for (const auto declare :
       {chainlink::health_functions, chainlink::metrics_functions, chainlink::key_functions,
        chainlink::create_key_functions, chainlink::job_functions, chainlink::change_job_functions,
        chainlink::replay_functions, chainlink::bridge_functions, chainlink::transfer_functions}) {
    std::vector<Function> declared = declare();
    std::move(declared.begin(), declared.end(), std::back_inserter(module.functions));
  }
  return module;
}

}  // namespace runbook
