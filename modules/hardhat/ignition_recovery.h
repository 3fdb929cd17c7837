#pragma once
// Compares Ignition's journal with the chain, and repairs what would make Ignition stop or send a
// transaction twice.

#include "modules/hardhat/sent_transactions.h"

namespace runbook::hardhat {

/// The journal of one deployment, as it was when the object was created.
class IgnitionJournal {
 public:
  /// A missing journal is empty. Throws Error(Code::json_invalid).
  explicit IgnitionJournal(std::filesystem::path directory);

  bool exists() const { return !text_.empty(); }
  DeployRecords records() const;
  /// Returns the block of the newest confirmed transaction, or 0.
  std::uint64_t newest_block() const { return newest_block_; }
  /// Returns the addresses by future ID.
  Json addresses() const;
  /// Returns the IDs of the futures that have prepared a transaction, but have not sent it.
  std::vector<std::string> unsent_futures() const;

  /// Looks up each unconfirmed transaction, and adopts one with the same nonce and content: its
  /// hash was lost, or it is a speed-up. Returns not_done if Ignition can continue safely after
  /// save_repairs().
  Task<Outcome> reconcile(Chain& chain);
  void save_repairs() const;

  /// On chain 31337, Ignition deletes a journal unless its cache names the node's instance. Writes
  /// that entry, unless the journal belongs to an earlier chain: then returns false. Throws
  /// Error(Code::hardhat_deployment_missing) if that is unclear.
  Task<bool> protect(Chain& chain, std::filesystem::path cache) const;
  /// Throws Error(Code::hardhat_deployment_missing) if a deployed contract has no code.
  Task<void> verify(Chain& chain) const;

 private:
  /// The latest transaction of a future.
  struct Interaction {
    std::string from{};
    Json request = Json::value_t::null;    ///< id, to, data, value
    std::optional<std::uint64_t> nonce{};  ///< set while it is unconfirmed
    std::vector<std::string> hashes{};
    std::string confirmed{};  ///< hash
    std::string created{};    ///< address
  };

  void read_message(const Json& message);
  Task<Outcome> reconcile_future(Chain& chain, std::string id, std::uint64_t nonce);

  std::filesystem::path directory_;
  std::string text_, repairs_;
  std::map<std::string, Interaction> futures_;
  std::uint64_t newest_block_ = 0;
};

}  // namespace runbook::hardhat
