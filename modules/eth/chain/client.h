#pragma once
// A node as primitives ask it. Reads of one turn of the loop go out as one batch, equal ones once,
// and are repeated while the node does not answer or has too much to do.

#include "engine/base/numbers/bigint.h"
#include "engine/io/rpc/jsonrpc.h"

namespace runbook::eth {

/// The identity of a chain: what tells it from others, whichever node says it.
struct ChainIdentity {
  std::uint64_t chain_id = 0;
  std::string genesis;  ///< hash of block 0; empty if the node does not have that block any more

  auto operator<=>(const ChainIdentity&) const = default;
};
/// Returns whether the ids are equal, and the genesis hashes too if both are known.
bool may_be_same(const ChainIdentity& one, const ChainIdentity& other);
/// Returns "chain 1 (genesis 0x…)", for messages.
std::string chain_text(const ChainIdentity& chain);

/// The head of a chain: its newest block.
struct Head {
  std::uint64_t number = 0;
  std::string hash;
  std::optional<Bigint> base_fee;  ///< nullopt if the chain has none
  Bigint gas_limit;
};

/// The fees that a chain asks for each gas now, in wei.
struct FeeData {
  std::optional<Bigint> base_fee;
  std::optional<Bigint> tip;  ///< nullopt without a base fee, or if the node does not say it
  Bigint gas_price;           ///< known if there is no tip
};

/// The client of one node in a session. chain_of() returns that of a call. All that asks the node
/// throws Error if it does not answer, and Cancelled. Loop thread only.
class ChainClient {
 public:
  /// Makes a client that repeats a call without an answer for `patience`, but 5 s at most before it
  /// has reached the node. `loop` and `http` must outlive it. Throws as parse_origin() for the URL.
  ChainClient(Loop& loop, HttpClient& http, JsonRpcEndpoint endpoint,
              std::chrono::milliseconds patience);
  ~ChainClient();
  ChainClient(const ChainClient&) = delete;
  ChainClient& operator=(const ChainClient&) = delete;

  /// Returns what the node answers, which may be an error. Throws Error if it does not answer.
  /// Reads are repeated. A method that acts is not, unless a batch with it was refused as a whole:
  /// the caller decides whether to send it again.
  Task<JsonRpcAnswer> ask(std::string method, Json params, CancelPtr cancel);
  /// Does the same for several reads, in their order. Blocks may be made between the answers.
  Task<std::vector<JsonRpcAnswer>> ask_all(std::vector<JsonRpcCall> calls, CancelPtr cancel);
  /// Returns the results of several calls, all of one block: "latest" in them becomes the number of
  /// the newest block. Waits for a node that is behind another one of this URL, a minute at most; a
  /// result that is null counts as behind. Throws a transient Error, effect none, if it stays
  /// behind or answers an error.
  Task<std::vector<Json>> read_at_head(std::vector<JsonRpcCall> calls, CancelPtr cancel);
  /// Returns the result of a call. Throws Error(Code::jsonrpc_error), effect none, with detail {
  /// code, message, data, method }, if the node answers an error.
  Task<Json> read(std::string method, Json params, CancelPtr cancel);

  /// Returns which chain the node serves. The node is asked once.
  Task<ChainIdentity> identity(CancelPtr cancel);
  /// Completes identity() if the node did not return block 0. REQUIRES: identity() has returned.
  void assume_genesis(const std::string& genesis);
  /// Returns the newest block that the node has.
  Task<Head> head(CancelPtr cancel);
  /// Returns a head that is up to a second old, which is good enough for fees.
  Task<Head> recent_head(CancelPtr cancel);
  /// Returns what a gas costs now, or did up to a second ago.
  Task<FeeData> fee_data(CancelPtr cancel);
  /// Returns how many transactions the account 0x… has sent. `block` is "latest", "pending" or a
  /// number in hex.
  Task<std::uint64_t> count(std::string address, std::string block, CancelPtr cancel);
  /// Returns the receipt of a transaction, or null if it is in no block.
  Task<Json> receipt(std::string hash, CancelPtr cancel);

  /// Returns the head that a result of eth_getBlockByNumber says, and remembers it as the newest.
  /// Throws Error(Code::jsonrpc_invalid), which is transient if that is no block.
  Head take_head(const Json& block);
  /// Returns the highest block that any node behind this URL has said to have; 0 before that.
  std::uint64_t seen_head() const;
  /// Throws the transient error of a node that has not reached this block, effect none.
  [[noreturn]] void throw_behind(std::uint64_t block) const;
  /// Waits until the next multiple of `interval`, which is not 0. All who wait look again at the
  /// same time, so that their reads are one batch.
  Task<void> tick(std::chrono::milliseconds interval, CancelPtr cancel);
  /// Returns "http://127.0.0.1:8545/…", the URL without its path and credentials, for messages.
  std::string shown_url() const;
  /// Returns 8 hex digits that distinguish URLs with the same shown_url(): the start of a hash of
  /// the path and query, which may contain an API key.
  std::string path_digest() const;
  /// Returns the URL, headers and request timeout, which may contain secrets.
  const JsonRpcEndpoint& endpoint() const;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

/// Returns a number as nodes write it: "0x1f".
std::string hex_number(std::uint64_t number);
/// Returns the number that a node has written. Throws Error(Code::jsonrpc_invalid) if it is no hex
/// with 0x, or more than 2^63 - 1.
std::uint64_t node_number(const Json& value);
/// Does the same for a number of up to 256 bits.
Bigint node_quantity(const Json& value);
/// Returns the bytes that a node has written. Throws Error(Code::jsonrpc_invalid) if it is no hex.
std::string node_bytes(const Json& value);
/// Returns the text under `key` in what a node has answered. Throws Error(Code::jsonrpc_invalid),
/// which names the key, if there is none.
std::string node_text(const Json& answer, const char* key);

}  // namespace runbook::eth
