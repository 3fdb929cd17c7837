#pragma once
// Several nodes behind one address, on a bad day: questions are answered late, twice, in another
// order or not at all, by a node that is behind, or with one of node_answers(). What happens to the
// n-th request with a method depends on the seed alone.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "tests/modules/eth/campaign/signed_bytes.h"
#include "tests/modules/eth/campaign/story.h"

namespace runbook::campaign {

class Gateway {
 public:
  /// Called on the gateway's thread with each transaction that it is asked to send.
  using Witness = std::function<void(const SignedBytes&)>;

  Gateway(std::string node_url, std::uint64_t seed, Story& story, Witness witness);
  ~Gateway();
  Gateway(const Gateway&) = delete;
  Gateway& operator=(const Gateway&) = delete;

  std::string url() const;
  /// Bad luck begins with the first request; from now on all is well.
  void calm();
  /// From now on answers come from a node that is as many blocks behind; 0: from one that is not.
  void fall_behind(int blocks);
  /// Once, when as many further requests have come: before the last one is answered.
  void after(int requests, std::function<void()> then);
  void forget_after();
  /// The meanings of the answers given, and how often.
  std::map<std::string, int> given() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace runbook::campaign
