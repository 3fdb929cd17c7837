#pragma once
// Obtains and verifies signatures from the call's `signer`, or from the node for an `account`.
// A session makes one request at a time. The functions throw Error(Code::signer_failed) if there is
// no signature, and Error(Code::signer_mismatch) if it is wrong; both have no effect.

#include <string>

#include "engine/module/module.h"
#include "modules/eth/transactions/intent.h"

namespace runbook::eth {

/// Returns the signed bytes of the intent's transaction with these fees. They are empty if the node
/// holds the account and cannot sign without sending.
Task<std::string> request_transaction(Call& call, ChainClient& node, TransactionIntent intent,
                                      Fees fees, CancelPtr cancel);
/// Returns the signature of `sender` (20 bytes). Also throws as typed_data_hash().
Task<Signature> request_typed_data(Call& call, ChainClient& node, std::string sender,
                                   Json typed_data);

/// Returns the time limit for one request.
std::chrono::milliseconds signer_timeout(const Call& call, const ChainClient& node);
/// Returns whether the error has one of the two codes above.
bool is_signer_error(const Error& error);

}  // namespace runbook::eth
