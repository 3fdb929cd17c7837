#pragma once
// Counts how often a run has reverted or reset a development chain (evm_revert, anvil_reset,
// hardhat_reset). Transactions that disappear that way were removed on purpose, not lost.

#include <cstdint>
#include <filesystem>
#include <string_view>

namespace runbook {

/// Returns whether this JSON-RPC method reverts or resets a development chain.
bool is_chain_reset(std::string_view method);

/// Durably adds one to the count of the node at `url`. Does nothing if `run_folder` is empty.
/// Throws Error(file_unwritable).
void record_chain_reset(const std::filesystem::path& run_folder, std::string_view url);

/// Returns how often record_chain_reset() was called for this node, in all sessions of the run.
std::uint64_t count_chain_resets(const std::filesystem::path& run_folder, std::string_view url);

}  // namespace runbook
