#pragma once
// The parts of the eth module that need no node. Only modules/eth/eth.cc declares them otherwise.

#include <vector>

#include "engine/module/module.h"

namespace runbook::eth {
std::vector<Function> abi_functions();
std::vector<Function> value_functions();
std::vector<Function> transaction_functions();
std::vector<Function> signing_functions();
std::vector<Function> key_functions();
}  // namespace runbook::eth
