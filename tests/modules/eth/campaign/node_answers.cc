#include "tests/modules/eth/campaign/node_answers.h"

namespace runbook::campaign {

const std::vector<NodeAnswer>& node_answers() {
  using enum NodeAnswer::To;
  using enum NodeAnswer::Truth;
  static const std::vector<NodeAnswer> all = {
      {"a read went wrong", read, unheard, 200, -32603, "internal error"},
      {"a read went wrong", read, unheard, 200, -32002, "request timed out"},
      {"a read went wrong", read, unheard, 502, 0, "Bad Gateway"},
      {"too many requests", read, unheard, 200, -32007, "50/second request limit reached"},
      {"too many requests", read, unheard, 429, -32005, "daily request count exceeded"},
      {"too many requests", read, unheard, 200, -32016, "over rate limit"},
      {"no node is free for a read", read, unheard, 503, -32011, "no backends available"},
      {"no node is free for a read", read, unheard, 429, -32012, "backend is over capacity"},
      {"no node is free for a read", read, unheard, 504, -32015, "gateway timeout"},
      {"a block behind", state, unheard, 200, -32000, "header not found"},
      {"a block behind", state, unheard, 200, -32000, "missing trie node 5c1d (path )"},
      {"too many at once", batch, unheard, 200, -32005,
       "Number of requests exceeds max batch size"},
      {"the contract reverted", estimate, unheard, 200, 3, "execution reverted"},

      {"nobody knows whether it was sent", send, either, 200, -32002, "request timed out"},
      {"nobody knows whether it was sent", send, either, 200, -32000, "internal error"},
      {"nobody knows whether it was sent", send, either, 200, -32099, "the moon is full"},
      {"nobody knows whether it was sent", send, either, 500, 0, "Internal Server Error"},
      {"too many transactions", send, unheard, 429, 0, "Too Many Requests"},
      {"too many transactions", send, unheard, 200, -32007, "50/second request limit reached"},
      {"no node is free for a transaction", send, unheard, 503, -32011, "no backends available"},
      {"no node is free for a transaction", send, either, 504, -32015, "gateway timeout"},
      {"the node has it", send, known, 200, -32000, "already known"},
      {"the node has it", send, known, 200, -32010, "AlreadyKnown"},
      {"the node has it", send, known, 200, -32000, "already imported"},
      {"its nonce is used", send, mined, 200, -32000, "nonce too low: next nonce 9, tx nonce 8"},
      {"its nonce is used", send, mined, 200, -32010,
       "OldNonce, Current nonce: 9, nonce of rejected tx: 8"},
      {"an earlier nonce is missing", later, unheard, 200, -32010, "NonceGap, Future nonce"},
      {"an earlier nonce is missing", later, unheard, 200, -32000, "nonce too high"},
      {"an earlier nonce is missing", later, unheard, 200, -32010, "nonce too far in future"},
      {"it offers too little", send, unheard, 200, -32000, "transaction underpriced"},
      {"it offers too little", send, unheard, 200, -32000, "fee too low"},
      {"it offers too little", send, unheard, 200, -32003,
       "transaction priority fee below minimum required priority fee 1"},
      {"not now", send, unheard, 200, -32000, "node is syncing"},
      {"not now", send, unheard, 200, -32000, "Initial sync is still in progress"},
      {"not now", later, unheard, 200, -32000, "future transaction tries to replace pending"},
      {"other bytes have its nonce", send, unheard, 200, -32000,
       "replacement transaction underpriced"},
      {"it is refused for good", send, unheard, 200, -32010, "gas limit reached", true},
      {"it is refused for good", send, unheard, 200, -32000,
       "insufficient funds for gas * price + value", true},
      {"it is refused for good", send, unheard, 200, -32000, "intrinsic gas too low", true},
      {"it is refused for good", send, unheard, 200, -32000, "transaction type not supported",
       true},
  };
  return all;
}

}  // namespace runbook::campaign
