#include "tests/modules/eth/campaign/luck.h"

#include <algorithm>
#include <random>

#include "engine/base/numbers/hash.h"
#include "tests/modules/eth/campaign/signed_bytes.h"

namespace runbook::campaign {

namespace {

constexpr std::uint64_t kHundred = 100;

bool is_about_state(const std::string& method) {
  return method == "eth_getTransactionCount" || method == "eth_getBalance" ||
         method == "eth_getCode" || method == "eth_call" || method == "eth_getBlockByNumber";
}

bool fits(const NodeAnswer& answer, const Json& calls) {
  const std::string method = calls.at(0).at("method").get<std::string>();
  const bool is_send = method == "eth_sendRawTransaction";
  switch (answer.to) {
    case NodeAnswer::To::read:
      return !is_send;
    case NodeAnswer::To::state:
      return is_about_state(method);
    case NodeAnswer::To::estimate:
      return calls.size() == 1 && (method == "eth_estimateGas" || method == "eth_call");
    case NodeAnswer::To::batch:
      return calls.size() > 1;
    case NodeAnswer::To::send:
      return is_send && calls.size() == 1;
    case NodeAnswer::To::later:
      return is_send && calls.size() == 1 &&
             read_signed_bytes(calls.at(0).at("params").at(0).get<std::string>()).nonce > 0;
  }
  return false;
}

}  // namespace

Luck::Luck(std::uint64_t seed) : seed_(seed) {}

const NodeAnswer* Luck::draw(const Json& calls, std::uint64_t number) {
  for (int round = 0; round < 2; ++round) {
    const auto found =
        std::ranges::find_if(deck_, [&](const NodeAnswer* answer) { return fits(*answer, calls); });
    if (found != deck_.end()) {
      const NodeAnswer* answer = *found;
      deck_.erase(found);
      return answer;
    }
    // One of each meaning, so that a round has all of them and rounds have all words.
    std::vector<const NodeAnswer*> fresh;
    for (const NodeAnswer& answer : node_answers()) {
      fresh.push_back(&answer);
    }
    std::mt19937_64 random(seed_ + number);
    std::ranges::shuffle(fresh, random);
    for (const NodeAnswer* answer : fresh) {
      const auto same = [&](const NodeAnswer* other) { return other->meaning == answer->meaning; };
      if (std::ranges::none_of(deck_, same) && !(answer->is_final && has_refused_)) {
        deck_.push_back(answer);
      }
    }
  }
  return nullptr;
}

Fate Luck::next(const Json& calls) {
  const std::string method = calls.at(0).at("method").get<std::string>();
  const std::uint64_t number = ++seen_[method];
  const auto seed = static_cast<std::uint64_t>(
      short_hash(std::to_string(seed_) + "/" + method + "/" + std::to_string(number)));
  std::mt19937_64 random(seed);
  const auto percent = [&](std::uint64_t chance) { return random() % kHundred < chance; };
  const bool is_send = method == "eth_sendRawTransaction";
  Fate fate;
  if (percent(is_send ? 30 : 8)) {
    fate.delay = std::chrono::milliseconds(random() % 400);
  }
  if (percent(is_send ? 35 : 6)) {
    fate.answer = draw(calls, number);
  }
  if (fate.answer != nullptr) {
    has_refused_ = has_refused_ || fate.answer->is_final;
    fate.is_heard = fate.answer->truth == NodeAnswer::Truth::known ||
                    fate.answer->truth == NodeAnswer::Truth::mined ||
                    (fate.answer->truth == NodeAnswer::Truth::either && percent(50));
    return fate;
  }
  if (percent(is_send ? 20 : 5)) {
    constexpr Fate::Kind kKinds[] = {Fate::Kind::unheard, Fate::Kind::lost, Fate::Kind::twice,
                                     Fate::Kind::shuffled};
    fate.kind = kKinds[random() % std::size(kKinds)];
  }
  return fate;
}

}  // namespace runbook::campaign
