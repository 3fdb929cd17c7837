#include "modules/eth/nonces/nonce_user.h"

#include <set>

#include "modules/eth/chain/receipt.h"
#include "modules/eth/nonces/take_nonce.h"
#include "modules/eth/transactions/nonce_use.h"

namespace runbook::eth {

namespace {

void add_hashes(std::set<std::string>& hashes, const TransactionIntent& stored,
                std::uint64_t nonce) {
  for (const TransactionIntent& filler : stored.fillers) {
    add_hashes(hashes, filler, nonce);
  }
  for (const Alternative& alternative : stored.alternatives) {
    if (stored.nonce == nonce && !alternative.hash.empty()) {
      hashes.insert(alternative.hash);
    }
  }
}

Task<std::set<std::string>> stored_hashes(Call& call, std::string resource, std::uint64_t nonce) {
  std::set<std::string> hashes;
  const std::vector<OpenTransaction> open = co_await open_transactions(call, resource);
  for (const OpenTransaction& one : open) {
    add_hashes(hashes, one.intent, nonce);
  }
  const std::vector<SignedNonce> kept = co_await call.signed_nonces(resource, nonce);
  for (const SignedNonce& one : kept) {
    const Json intent =
        one.nonce == nonce ? parse_json(one.intent, "a signed transaction") : Json();
    if (intent.contains("alternatives")) {
      add_hashes(hashes, read_intent(intent), nonce);
    }
  }
  co_return hashes;
}

}  // namespace

Task<Json> find_nonce_user(Call& call, ChainClient& client, TransactionIntent intent,
                           std::uint64_t block) {
  std::string resource = account_resource(intent.chain, intent.sender);
  const std::set<std::string> hashes =
      co_await stored_hashes(call, std::move(resource), intent.nonce);
  for (const std::string& hash : hashes) {
    Json params = Json::array({hash});
    const JsonRpcAnswer receipt =
        co_await client.ask("eth_getTransactionReceipt", std::move(params), call.cancel());
    if (!receipt.error.is_null() || !is_in_block(receipt.result)) {
      continue;
    }
    const std::uint64_t mined_at = node_number(node_text(receipt.result, "blockNumber"));
    Json transaction = co_await nonce_use_in_block(client, intent, mined_at, call.cancel());
    if (transaction.is_object()) {
      co_return transaction;
    }
  }
  co_return co_await find_nonce_use(client, std::move(intent), block, call.cancel());
}

}  // namespace runbook::eth
