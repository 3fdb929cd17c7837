#include "tests/modules/eth/campaign/judge.h"

#include <fmt/format.h>

#include <algorithm>

#include <boost/algorithm/string/case_conv.hpp>

#include "tests/modules/eth/campaign/hex_number.h"

namespace runbook::campaign {

namespace {

Bigint amount_of(const Json& hex) {
  return Bigint::parse(hex.get<std::string>());
}

}  // namespace

Judge::Judge(test::Node& node, Story& story, std::vector<std::string> senders)
    : node_(node), story_(story), senders_(std::move(senders)) {
  const std::uint64_t head = number_of(node_.call("eth_blockNumber"));
  for (std::uint64_t number = 0; number <= head; ++number) {
    const Json block = node_.call("eth_getBlockByNumber", {fmt::format("0x{:x}", number), true});
    for (const Json& transaction : block.at("transactions")) {
      paid_[transaction.at("to").get<std::string>()].push_back(transaction);
    }
  }
}

void Judge::check(const std::vector<Payment>& payments, const Wishes& wishes,
                  const std::string& said, const Record& recorded) {
  const std::string words = boost::to_lower_copy(said);
  const auto all_are_named = [&](const Payment& payment, const std::vector<Json>& transactions) {
    const std::string record = recorded(payment);
    return std::ranges::all_of(transactions, [&](const Json& transaction) {
      const auto hash = transaction.at("hash").get<std::string>();
      return words.find(hash) != std::string::npos || record.find(hash) != std::string::npos;
    });
  };
  for (const Payment& payment : payments) {
    const std::vector<Json> found = paid_[payment.receiver];
    paid_.erase(payment.receiver);
    const int count = static_cast<int>(found.size());
    payments_ += count;
    const int least = wishes.least(payment.name);
    const int most = wishes.most(payment.name);
    const std::string wanted =
        least == most ? fmt::format("{} times", least) : fmt::format("{} to {} times", least, most);
    const std::string detail = fmt::format("{} was made {} times, wanted {}; receiver {}",
                                           payment.name, count, wanted, payment.receiver);
    if (count < least) {
      story_.complain("a payment is missing", detail);
    } else if (count > most) {
      story_.complain(
          most == 0 ? "a payment was made that nobody wants" : "a payment was made too often",
          detail);
    } else if (count > least && words.find(payment.receiver) == std::string::npos &&
               !all_are_named(payment, found)) {
      story_.complain("a payment was made against somebody's word, and nobody is told", detail);
    }
    const Bigint balance = amount_of(node_.call("eth_getBalance", {payment.receiver, "latest"}));
    if (balance != payment.value * Bigint(count)) {
      story_.complain("a receiver has another amount", payment.name + ": " + balance.text());
    }
  }
}

void Judge::check_rest() {
  for (const auto& [receiver, transactions] : paid_) {
    const bool is_void = std::ranges::count(senders_, receiver) > 0 &&
                         std::ranges::all_of(transactions, [](const Json& transaction) {
                           return amount_of(transaction.at("value")) == Bigint(0);
                         });
    if (!is_void) {
      story_.complain("somebody was paid whom nobody knows", receiver);
    }
  }
  for (const std::string& sender : senders_) {
    const Json mined = node_.call("eth_getTransactionCount", {sender, "latest"});
    const Json waiting = node_.call("eth_getTransactionCount", {sender, "pending"});
    if (mined != waiting) {
      story_.complain("a nonce stays open",
                      fmt::format("{}: {} of {}", sender, mined.dump(), waiting.dump()));
    }
  }
  if (test::waiting_in_pool(node_) > 0) {
    story_.complain("a nonce stays open", "in the pool: " + node_.call("txpool_inspect").dump());
  }
}

}  // namespace runbook::campaign
