// Whose transaction used up a nonce, by who can have signed it.

#include "modules/eth/transactions/nonce_use.h"

#include "engine/base/numbers/hash.h"
#include "engine/base/numbers/keccak.h"
#include "tests/modules/eth/canned_node.h"
#include "tests/support/client.h"
#include "tests/support/expect_error.h"

using namespace runbook;
using namespace runbook::eth;

namespace {

constexpr const char* kFirstKey =
    "0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80";

Account account_with_key() {
  auto key = std::make_shared<const PrivateKey>(PrivateKey::parse(kFirstKey));
  std::string address = key->address();
  return {.address = std::move(address), .key = std::move(key)};
}

Fees fees_of(const char* most, const char* tip) {
  Fees fees;
  fees.max_fee = Bigint::parse(most);
  fees.max_priority_fee = Bigint::parse(tip);
  return fees;
}

TransactionIntent signed_by_run(const Account& account, const std::string& own) {
  TransactionIntent intent;
  intent.chain = {31'337, "0xgenesis"};
  intent.sender = account.address;
  intent.nonce = 7;
  intent.to = std::string(20, '\x22');
  intent.value = Bigint::parse("1.5 ether");
  intent.gas = 25'200;
  intent.own = own;
  const Fees fees = fees_of("2 gwei", "1 gwei");
  const SignedTransaction made =
      signed_transaction(*account.key, transaction_with(intent, fees), own);
  intent.alternatives.push_back({.raw = made.raw, .hash = made.hash, .fees = fees});
  return intent;
}

/// As a node shows the intent's transaction with other fees, signed with these bytes.
Json shown(const Account& account, const TransactionIntent& intent, const Fees& fees,
           const std::string& own) {
  Json transaction = node_transaction(intent, fees);
  transaction["type"] = "0x2";
  transaction["input"] = "0x";
  transaction["accessList"] = Json::array();
  transaction["gasPrice"] = "0x1";  // what was paid in the end
  transaction["hash"] = signed_transaction(*account.key, transaction_with(intent, fees), own).hash;
  return transaction;
}

}  // namespace

TEST_CASE("No two calls sign the same, and one signs the same again", "[eth]") {
  const Account account = account_with_key();
  const std::string first(32, '\x01');
  const std::string second(32, '\x02');
  CHECK(signed_by_run(account, first).newest().hash == signed_by_run(account, first).newest().hash);
  CHECK(signed_by_run(account, first).newest().hash !=
        signed_by_run(account, second).newest().hash);
  const Digest digest = keccak256("digest");
  CHECK(recover_address(digest, account.key->sign(digest, first)) == account.address);
}

TEST_CASE("Who used up a nonce is known by the signature", "[eth]") {
  const Account account = account_with_key();
  const std::string own(32, '\x01');
  const TransactionIntent intent = signed_by_run(account, own);
  const auto judge = [&](const Fees& fees, const std::string& by) {
    return judge_nonce_use(intent, shown(account, intent, fees, by), &account);
  };
  const Fees same = intent.newest().fees;
  const Fees tenth = fees_of("2.2 gwei", "1.1 gwei");
  CHECK(judge(same, own) == NonceUse::ours);
  CHECK(judge(fees_of("9 gwei", "8 gwei"), own) == NonceUse::ours);  // a raise that a backup lacks
  CHECK(judge(same, std::string(32, '\x02')) == NonceUse::other);    // another run's
  CHECK(judge(tenth, std::string(32, '\x02')) == NonceUse::other);
  CHECK(judge(tenth, {}) == NonceUse::replaced);  // "speed up" in a wallet
  CHECK(judge(same, {}) == NonceUse::unclear);    // a script that pays the same
  CHECK(judge_nonce_use(intent, shown(account, intent, tenth, {}), nullptr) == NonceUse::unclear);
}

TEST_CASE("Another transaction is none of ours, and an empty one is a cancellation", "[eth]") {
  const Account account = account_with_key();
  const TransactionIntent intent = signed_by_run(account, std::string(32, '\x01'));
  Json other = shown(account, intent, intent.newest().fees, {});
  other["value"] = "0x1";
  CHECK(judge_nonce_use(intent, other, &account) == NonceUse::other);
  TransactionIntent empty = intent;
  empty.to = account.address;
  empty.value = Bigint();
  const auto judge = [&](const std::string& by) {
    return judge_nonce_use(intent, shown(account, empty, intent.newest().fees, by), &account);
  };
  CHECK(judge({}) == NonceUse::cancelled);
  CHECK(judge(std::string(32, '\x02')) == NonceUse::other);  // another store took the nonce
}

TEST_CASE("What the node signs is known by its gas limit", "[eth]") {
  Account account = account_with_key();
  TransactionIntent intent = signed_by_run(account, std::string(32, '\x01'));
  const Bigint block(30'000'000);
  CHECK(own_gas(intent, block) == 25'200 + 0x101);
  CHECK(own_gas(intent, Bigint(25'300)) == 25'200);
  account.key = nullptr;
  Json other = shown(account_with_key(), intent, intent.newest().fees, {});
  CHECK(judge_nonce_use(intent, other, &account) == NonceUse::ours);
  other["gas"] = "0x6271";
  CHECK(judge_nonce_use(intent, other, &account) == NonceUse::unclear);
  other["to"] = "0x" + to_hex(account.address);
  other["value"] = "0x0";
  CHECK(judge_nonce_use(intent, other, &account) == NonceUse::cancelled);
  other["gas"] = hex_number(kEmptyTransferGas);
  CHECK(judge_nonce_use(intent, other, &account) == NonceUse::other);
}

TEST_CASE("A transaction that does not say what it did is not judged", "[eth]") {
  const Account account = account_with_key();
  const TransactionIntent intent = signed_by_run(account, std::string(32, '\x01'));
  const Json whole = shown(account, intent, fees_of("9 gwei", "8 gwei"), {});
  for (const char* part : {"value", "gas", "to", "accessList"}) {
    Json odd = whole;
    odd[part] = 7;
    expect_error(Code::jsonrpc_invalid, [&] { judge_nonce_use(intent, odd, &account); });
  }
}

TEST_CASE("What used up a nonce is found among transactions of any shape", "[eth]") {
  const TransactionIntent intent = signed_by_run(account_with_key(), {});
  const std::string sender = "0x" + to_hex(intent.sender);
  Json found = {{"from", sender}, {"nonce", "0x7"}, {"hash", "0xab"}};
  const test::CannedNode node([&](const std::string& method, const Json&) -> Json {
    const Json all = {"0xab",
                      Json::object(),
                      {{"from", nullptr}, {"nonce", "0x7"}},
                      {{"from", "0xno"}, {"nonce", "0x7"}},
                      {{"from", sender}, {"nonce", nullptr}},
                      found};
    return {
        {"result", method == "eth_getBlockByNumber" ? Json{{"transactions", all}} : Json("0x8")}};
  });
  const auto find = [&] {
    test::Client client;
    ChainClient chain(client.loop, client.http, {.url = node.url()}, std::chrono::seconds(1));
    return client.run(find_nonce_use(chain, intent, 1, client.cancel));
  };
  CHECK(find() == found);
  found["hash"] = nullptr;
  expect_error(Code::jsonrpc_invalid, find);
}
