#pragma once
// A server for eth_signTransaction that never returns the same signature twice, like a KMS. Until
// calm() is called, it sometimes refuses, stalls or alters a field.

#include <map>
#include <mutex>
#include <random>
#include <set>
#include <string>

#include "modules/eth/transactions/transaction.h"
#include "tests/modules/eth/campaign/story.h"
#include "tests/support/http_server.h"

namespace runbook::campaign {

class FaultySigner {
 public:
  FaultySigner(std::uint64_t seed, Story& story);

  std::string url() const { return server_.url(); }
  void add_key(const std::string& key);
  void calm();
  /// Returns whether this is the hash of a transaction that differs from its request.
  bool has_altered(const std::string& hash) const;
  /// Returns the number of responses of each kind.
  std::map<std::string, int> responses() const;

 private:
  test::Reply respond(const test::SeenRequest& seen);
  void alter(eth::Transaction& transaction);
  void count_fault(const std::string& fault, const eth::Transaction& transaction);

  Story& story_;
  mutable std::mutex mutex_;
  std::mt19937_64 random_;
  bool is_calm_ = false;
  std::map<std::string, std::string> keys_;  ///< by the address's bytes
  std::set<std::string> altered_;
  std::map<std::string, int> responses_;
  test::HttpServer server_;  ///< last: its thread uses the other members
};

}  // namespace runbook::campaign
