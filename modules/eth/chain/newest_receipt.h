#pragma once
// The block of the newest receipt that a run has seen at each URL, in any of its sessions. It is
// the lower bound for reads of the current state (current_state.h).

#include <cstdint>
#include <string>
#include <vector>

#include "engine/module/module.h"
#include "modules/eth/chain/client.h"

namespace runbook::eth {

struct ReceiptBlock {
  std::uint64_t number = 0;
  std::string hash{};
};

/// Raises the bound of the URL to this block. Throws Error(file_unwritable).
void record_receipt_block(Host& host, const std::string& url, const ChainIdentity& chain,
                          const ReceiptBlock& block);
/// Does the same for a receipt that the client's node has returned. REQUIRES: is_in_block(receipt).
Task<void> record_receipt(Call& call, ChainClient& client, Json receipt);
/// Removes the bound of the URL, because its chain has lost that block.
void forget_receipt_block(Host& host, const std::string& url);

/// Returns whether the run has a bound for any URL.
bool has_receipt_blocks(Host& host);
/// Returns the bound of the URL. It is 0 if there is none, if the run has reset the chain since, or
/// if the URL served another chain then.
std::uint64_t receipt_block(Host& host, const std::string& url, const ChainIdentity& chain);
/// Returns the higher bounds of other URLs that served this chain, or a fork of it.
std::vector<ReceiptBlock> newer_receipt_blocks(Host& host, const std::string& url,
                                               const ChainIdentity& chain);

}  // namespace runbook::eth
