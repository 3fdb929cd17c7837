#pragma once
// What the primitives that send a transaction have in common.

#include "engine/module/module.h"

namespace runbook::eth {

/// Returns the options of a chain and a sender: key, keystore, password, account, signer, sender.
std::vector<Option> sender_options();
/// Returns sender_options(), and confirmations, timeout, gas, fees and in_flight.
std::vector<Option> sending_options();
/// Returns `more` and the errors that every such primitive can throw.
std::vector<Code> sending_errors(std::vector<Code> more);

}  // namespace runbook::eth
