// The module: it gathers the primitives, which the sources in the folders declare.
#include <iterator>

#include "engine/base/embedded.h"
#include "engine/module/module.h"
#include "modules/modules.h"

namespace runbook::eth {

std::vector<Function> abi_functions();          ///< abi/functions.cc
std::vector<Function> value_functions();        ///< values/functions.cc
std::vector<Function> transaction_functions();  ///< transactions/functions.cc
std::vector<Function> signing_functions();      ///< signing/functions.cc
std::vector<Function> key_functions();          ///< keys/functions.cc
std::vector<Function> read_functions();         ///< chain/wait_functions.cc
std::vector<Function> logs_functions();         ///< chain/logs_functions.cc
std::vector<Function> connect_functions();      ///< sending/connect_functions.cc
std::vector<Function> signature_functions();    ///< sending/signature_functions.cc
std::vector<Function> send_functions();         ///< sending/send_functions.cc
std::vector<Function> deploy_functions();       ///< sending/deploy_functions.cc
std::vector<Function> top_up_functions();       ///< sending/top_up_functions.cc

}  // namespace runbook::eth

namespace runbook {

std::span<const EmbeddedFile> eth_files();  // generated: eth.lua

Module eth_module() {
  Module module{.name = "eth",
                .summary = "Ethereum and EVM-compatible chains.",
                .lua = eth_files().front().text};
  for (const auto declare :
       {eth::abi_functions, eth::value_functions, eth::transaction_functions,
        eth::signing_functions, eth::key_functions, eth::read_functions, eth::logs_functions,
        eth::connect_functions, eth::send_functions, eth::deploy_functions, eth::top_up_functions,
        eth::signature_functions}) {
    std::ranges::move(declare(), std::back_inserter(module.functions));
  }
  return module;
}

}  // namespace runbook
