#include "tests/modules/eth/campaign/faulty_signer.h"

#include <fmt/format.h>

#include <array>

#include "engine/base/json.h"
#include "engine/base/numbers/keccak.h"

namespace runbook::campaign {

namespace {

/// Each of the three faults hits one request in this many.
constexpr std::uint64_t kSignerOdds = 25;

eth::Transaction requested_transaction(const Json& request) {
  const auto number = [&](const char* name) { return Bigint::parse(string_field(request, name)); };
  eth::Transaction transaction;
  transaction.kind = eth::Transaction::Kind::base_fee;
  transaction.chain_id = number("chainId");
  transaction.nonce = number("nonce");
  transaction.gas = number("gas");
  transaction.max_fee = number("maxFeePerGas");
  transaction.max_priority_fee = number("maxPriorityFeePerGas");
  transaction.to = from_hex(string_field(request, "to"));
  transaction.value = number("value");
  return transaction;
}

}  // namespace

FaultySigner::FaultySigner(std::uint64_t seed, Story& story)
    : story_(story),
      random_(seed),
      server_([this](const test::SeenRequest& seen) { return respond(seen); }) {}

void FaultySigner::add_key(const std::string& key) {
  const std::lock_guard lock(mutex_);
  keys_[eth::PrivateKey::parse(key).address()] = key;
}

void FaultySigner::calm() {
  const std::lock_guard lock(mutex_);
  is_calm_ = true;
}

bool FaultySigner::has_altered(const std::string& hash) const {
  const std::lock_guard lock(mutex_);
  return altered_.contains(hash);
}

std::map<std::string, int> FaultySigner::responses() const {
  const std::lock_guard lock(mutex_);
  return responses_;
}

void FaultySigner::alter(eth::Transaction& transaction) {
  const std::array numbers{
      &transaction.chain_id,         &transaction.nonce, &transaction.gas, &transaction.max_fee,
      &transaction.max_priority_fee, &transaction.value};
  const std::size_t field = random_() % (numbers.size() + 2);
  if (field < numbers.size()) {
    *numbers.at(field) = *numbers.at(field) + Bigint(1);
  } else if (field == numbers.size()) {
    transaction.to.assign(transaction.to.size(), 'x');
  } else {
    transaction.data.push_back('x');
  }
}

void FaultySigner::count_fault(const std::string& fault, const eth::Transaction& transaction) {
  ++responses_[fault];
  story_.tell(
      fmt::format("{}: nonce {} to 0x{}", fault, transaction.nonce.text(), to_hex(transaction.to)));
}

test::Reply FaultySigner::respond(const test::SeenRequest& seen) {
  const std::lock_guard lock(mutex_);
  const Json call = Json::parse(seen.body);
  const Json& request = call.at("params").at(0);
  eth::Transaction transaction = requested_transaction(request);
  Json response = {{"jsonrpc", "2.0"}, {"id", call.at("id")}};
  const std::uint64_t draw = is_calm_ ? kSignerOdds : random_() % kSignerOdds;
  if (draw == 0) {
    count_fault("the signer stalls", transaction);
    return {};
  }
  if (draw == 1) {
    count_fault("the signer refuses", transaction);
    response["error"] = {{"code", 4001}, {"message", "User rejected the request"}};
    return test::reply(200, response.dump());
  }
  const bool alters = draw == 2;
  if (alters) {
    count_fault("the signer alters a field", transaction);
    alter(transaction);
  }
  const auto key = eth::PrivateKey::parse(keys_.at(from_hex(string_field(request, "from"))));
  const std::string entropy = fmt::format("{:032}", ++responses_["the signer signs"]);
  const std::string raw = eth::signed_bytes(
      transaction, key.sign(keccak256(eth::unsigned_bytes(transaction)), entropy));
  if (alters) {
    altered_.insert("0x" + to_hex(keccak256(raw)));
  }
  response["result"] = "0x" + to_hex(raw);
  return test::reply(200, response.dump());
}

}  // namespace runbook::campaign
