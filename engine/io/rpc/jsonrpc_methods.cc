// The methods that only look. Not here, though their names may suggest it: eth_getFilterChanges
// (takes the changes out of the filter, a repeated call loses them), eth_newFilter and
// eth_subscribe (make something in the node), eth_getWork (may start the miner), eth_sign and
// eth_signTransaction (use a key).
#include "engine/io/rpc/jsonrpc_methods.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <iterator>
#include <string>

namespace runbook {

namespace {

// Sorted (checked below), for the binary search.
constexpr std::string_view kReads[] = {
    "admin_chainId",
    "admin_datadir",
    "admin_nodeInfo",
    "admin_peers",
    "anvil_getAutomine",
    "anvil_metadata",
    "anvil_nodeInfo",
    "bor_getAuthor",
    "bor_getCurrentProposer",
    "bor_getCurrentValidators",
    "bor_getRootHash",
    "bor_getSigners",
    "clique_getSigners",
    "clique_getSignersAtHash",
    "clique_getSnapshot",
    "clique_getSnapshotAtHash",
    "clique_proposals",
    "clique_status",
    "debug_accountRange",
    "debug_chaindbProperty",
    "debug_dbAncient",
    "debug_dbAncients",
    "debug_dbGet",
    "debug_dumpBlock",
    "debug_gcStats",
    "debug_getAccessibleState",
    "debug_getBadBlocks",
    "debug_getBlockRlp",
    "debug_getHeaderRlp",
    "debug_getModifiedAccountsByHash",
    "debug_getModifiedAccountsByNumber",
    "debug_getRawBlock",
    "debug_getRawHeader",
    "debug_getRawReceipts",
    "debug_getRawTransaction",
    "debug_getTrieFlushInterval",
    "debug_intermediateRoots",
    "debug_memStats",
    "debug_preimage",
    "debug_printBlock",
    "debug_stacks",
    "debug_storageRangeAt",
    "debug_traceBadBlock",
    "debug_traceBlock",
    "debug_traceBlockByHash",
    "debug_traceBlockByNumber",
    "debug_traceCall",
    "debug_traceCallMany",
    "debug_traceTransaction",
    "engine_getClientVersionV1",
    "erigon_blockNumber",
    "erigon_forks",
    "erigon_getHeaderByHash",
    "erigon_getHeaderByNumber",
    "erigon_getLogsByHash",
    "erigon_nodeInfo",
    "eth_accounts",
    "eth_baseFee",
    "eth_blobBaseFee",
    "eth_blockNumber",
    "eth_call",
    "eth_callBundle",
    "eth_callMany",
    "eth_chainId",
    "eth_coinbase",
    "eth_config",
    "eth_createAccessList",
    "eth_estimateGas",
    "eth_feeHistory",
    "eth_gasPrice",
    "eth_getAccount",
    "eth_getBalance",
    "eth_getBlobSidecars",
    "eth_getBlockByHash",
    "eth_getBlockByNumber",
    "eth_getBlockReceipts",
    "eth_getBlockTransactionCountByHash",
    "eth_getBlockTransactionCountByNumber",
    "eth_getCode",
    "eth_getCompilers",
    "eth_getFilterLogs",
    "eth_getHeaderByHash",
    "eth_getHeaderByNumber",
    "eth_getLogs",
    "eth_getProof",
    "eth_getRawTransactionByBlockHashAndIndex",
    "eth_getRawTransactionByBlockNumberAndIndex",
    "eth_getRawTransactionByHash",
    "eth_getStorageAt",
    "eth_getTransactionByBlockHashAndIndex",
    "eth_getTransactionByBlockNumberAndIndex",
    "eth_getTransactionByHash",
    "eth_getTransactionBySenderAndNonce",
    "eth_getTransactionCount",
    "eth_getTransactionReceipt",
    "eth_getTransactionReceiptsByBlock",
    "eth_getUncleByBlockHashAndIndex",
    "eth_getUncleByBlockNumberAndIndex",
    "eth_getUncleCountByBlockHash",
    "eth_getUncleCountByBlockNumber",
    "eth_hashrate",
    "eth_maxPriorityFeePerGas",
    "eth_mining",
    "eth_pendingTransactions",
    "eth_protocolVersion",
    "eth_simulateV1",
    "eth_syncing",
    "hardhat_getAutomine",
    "hardhat_metadata",
    "net_listening",
    "net_peerCount",
    "net_version",
    "ots_getApiLevel",
    "ots_getBlockDetails",
    "ots_getBlockDetailsByHash",
    "ots_getBlockTransactions",
    "ots_getContractCreator",
    "ots_getInternalOperations",
    "ots_getTransactionBySenderAndNonce",
    "ots_getTransactionError",
    "ots_hasCode",
    "ots_searchTransactionsAfter",
    "ots_searchTransactionsBefore",
    "ots_traceTransaction",
    "personal_listAccounts",
    "rpc_discover",
    "rpc_modules",
    "trace_block",
    "trace_call",
    "trace_callMany",
    "trace_filter",
    "trace_get",
    "trace_rawTransaction",
    "trace_replayBlockTransactions",
    "trace_replayTransaction",
    "trace_transaction",
    "txpool_content",
    "txpool_contentFrom",
    "txpool_inspect",
    "txpool_status",
    "web3_clientVersion",
    "web3_sha3",
};
static_assert(std::is_sorted(std::begin(kReads), std::end(kReads)));

}  // namespace

bool is_read_method(std::string_view method) {
  return std::binary_search(std::begin(kReads), std::end(kReads), method);
}

bool may_send(std::string_view method) {
  static constexpr std::array<std::string_view, 11> kNamespaces{
      "admin_", "anvil_",   "clique_", "debug_",    "engine_", "eth_",
      "evm_",   "hardhat_", "miner_",  "personal_", "wallet_"};
  static constexpr std::array<std::string_view, 5> kVerbs{"broadcast", "generate", "send", "submit",
                                                          "transfer"};
  if (is_read_method(method)) {
    return false;
  }
  std::string name(method);
  std::ranges::transform(name, name.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  const auto is_prefix = [&name](std::string_view prefix) { return name.starts_with(prefix); };
  const auto is_in_name = [&name](std::string_view verb) {
    return name.find(verb) != std::string::npos;
  };
  return std::ranges::any_of(kNamespaces, is_prefix) ||
         (!name.starts_with("get") && std::ranges::any_of(kVerbs, is_in_name));
}

}  // namespace runbook
