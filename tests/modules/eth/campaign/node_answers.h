#pragma once
// What nodes and gateways answer when they do not do what they are asked: their own words.

#include <string>
#include <vector>

namespace runbook::campaign {

struct NodeAnswer {
  enum class To {
    read,      ///< any question
    state,     ///< a question about the newest block
    estimate,  ///< eth_estimateGas and eth_call
    batch,     ///< several questions at once
    send,      ///< a transaction
    later      ///< a transaction that is not its sender's first
  };
  enum class Truth {
    unheard,  ///< the node behind hears nothing
    heard,    ///< it did what it was asked, and this is said all the same
    either,   ///< one or the other
    known,    ///< it has the transaction: the gateway had asked it before
    mined     ///< the transaction is in a block by now
  };

  std::string meaning;  ///< answers that mean the same are one kind
  To to = To::read;
  Truth truth = Truth::unheard;
  int status = 200;
  int code = 0;  ///< of JSON-RPC; 0: the body is `words` alone
  std::string words;
  bool is_final = false;  ///< the transaction is refused for good
};

const std::vector<NodeAnswer>& node_answers();

}  // namespace runbook::campaign
