#pragma once
// The local anvil forks on which `plan --fork` rehearses transactions, one for each node URL.

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "engine/io/process/process.h"
#include "engine/io/rpc/jsonrpc.h"

namespace runbook {

/// An anvil process that forks one node. It reaches the node only through a read relay.
class ChainFork {
 public:
  /// Starts anvil in `directory`. `processes` must live as long as the loop runs.
  ChainFork(Loop& loop, Processes& processes, const JsonRpcEndpoint& node,
            const std::filesystem::path& directory);
  ~ChainFork();  ///< kills anvil. REQUIRES: the loop does not run again
  ChainFork(const ChainFork&) = delete;
  ChainFork& operator=(const ChainFork&) = delete;

  /// Waits until anvil listens. Throws Error(tool_missing | tool_failed), and Cancelled.
  Task<void> wait_until_ready(CancelPtr cancel);
  /// Returns anvil's endpoint. Its URL is empty until anvil listens.
  const JsonRpcEndpoint& endpoint() const { return endpoint_; }
  /// Calls any method on the fork, including those that a dry run must not call on a real node.
  /// Throws as JsonRpcClient::call(). REQUIRES: it is ready.
  Task<Json> execute(std::string method, Json params, CancelPtr cancel);

  std::uint64_t chain_id = 0;
  bool has_transactions = false;

 private:
  Task<void> run_anvil(Processes& processes, ProcessSpec spec);

  HttpClient http_;
  JsonRpcClient client_{http_};
  JsonRpcEndpoint endpoint_;
  CancelPtr stop_ = Cancel::root();
  Latch started_;
  std::optional<Error> failure_;
};

/// The forks of a dry run. Loop thread only.
struct ChainForks {
  std::map<std::string, std::unique_ptr<ChainFork>> by_url;

  /// Returns the fork of this URL if it is ready, or null.
  ChainFork* find(const std::string& url) const;
  /// Returns whether a fork of another URL has transactions of the same chain, which `fork` lacks.
  bool misses_transactions(const ChainFork& fork) const;
};

/// Returns whether the method reads the chain's state or history, so that a fork can answer it.
/// Other reads, such as net_peerCount, are about the node itself.
bool reads_chain_state(std::string_view method);

}  // namespace runbook
