#pragma once
// Asks the chain itself, when all is over, whether everybody was paid as they should be.

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tests/modules/eth/campaign/story.h"
#include "tests/modules/eth/campaign/wishes.h"
#include "tests/modules/eth/node.h"

namespace runbook::campaign {

class Judge {
 public:
  /// `senders` in lower case. Reads the whole chain.
  Judge(test::Node& node, Story& story, std::vector<std::string> senders);

  /// What is recorded of a payment.
  using Record = std::function<std::string(const Payment&)>;
  /// Each was made as often as it was wanted. Where it was made more often, `said` names the
  /// receiver, or `said` and `recorded` name each transaction.
  void check(const std::vector<Payment>& payments, const Wishes& wishes, const std::string& said,
             const Record& recorded);
  /// Nothing else was paid, and nothing waits. After all check().
  void check_rest();
  /// How many payments the check()s have found.
  int payments() const { return payments_; }

 private:
  test::Node& node_;
  Story& story_;
  const std::vector<std::string> senders_;
  std::map<std::string, std::vector<Json>> paid_;  ///< by receiver
  int payments_ = 0;
};

}  // namespace runbook::campaign
