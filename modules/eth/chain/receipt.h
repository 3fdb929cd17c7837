#pragma once
// Receipts and logs as recipes see them.

#include "engine/module/module.h"
#include "modules/eth/chain/client.h"

namespace runbook::eth {

/// Returns { hash, block, block_hash, status, gas_used, fee, from, to | address, logs } of a node's
/// receipt, in stored form. `status` is 1, or 0 if it reverted; `address` is that of a contract
/// that was created. What the node does not say is absent: the status of old receipts, and the fee
/// if there is no price. Throws as log_result(), also for what is no receipt.
Json receipt_result(const Json& receipt);
/// Returns the fields of that, for declarations.
std::vector<Field> receipt_fields();
/// Returns `own` and the fields that all receipts have.
std::vector<Field> with_receipt(std::vector<Field> own);
/// Returns { address, block, block_hash, hash, index, topics, data } of a node's log in stored
/// form, each if the node says it. Throws Error(Code::jsonrpc_invalid) for what is no log.
Json log_result(const Json& log);
/// Returns a list of a node's as it is, if all in it are texts; else null. A table in it could be
/// read as a tag of the stored form.
Json text_list(const Json& value);

/// Returns whether a node's result is the receipt of a transaction in a block. Some rollups return
/// a receipt with a zero block hash while they are still building its block.
bool is_in_block(const Json& receipt);

/// Returns whether a receipt, never null, says what a gas has cost. On some chains none does.
bool has_price(const Json& receipt);
/// Returns the receipt with the price that its transaction says, if that says one.
Json with_price(Json receipt, const Json& transaction);
/// Returns the same, and asks the node for the transaction if the receipt has no price. Null stays
/// null. Throws Error if the node does not answer.
Task<Json> priced_receipt(ChainClient& client, Json receipt, CancelPtr cancel);

}  // namespace runbook::eth
