#include "modules/eth/nonces/account_nonces.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "engine/io/rpc/chain_resets.h"
#include "modules/eth/nonces/other_urls.h"
#include "modules/eth/transactions/send_newest.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

using State = SignedTransactions::State;

constexpr std::chrono::milliseconds kSendAgain{3'000};

State state_of(SignedNonce::State state) {
  switch (state) {
    case SignedNonce::State::paid:
      return State::paid;
    case SignedNonce::State::left:
      return State::left;
    case SignedNonce::State::empty:
      return State::empty;
    case SignedNonce::State::replaced:
      return State::replaced;
    case SignedNonce::State::unwanted:
      break;
  }
  return State::unwanted;
}

[[noreturn]] void throw_busy(Call& call, const SignedTransactions& one, const std::string& why) {
  Error error(
      Code::sender_busy,
      fmt::format("{} has an open transaction in run {}: {}. The node rejects that transaction: {}",
                  checksum_address(one.intent.sender), one.run, intent_text(one.intent), why),
      fmt::format("finish that run first: runbook resume {}{}", one.run,
                  other_project_note(call, one.run)));
  throw error.with_effect(EffectDone::none);
}

bool is_same(const SignedTransactions& one, const std::string& run,
             const TransactionIntent& intent) {
  return one.run == run && one.intent.nonce == intent.nonce &&
         one.intent.alternatives.front().hash == intent.alternatives.front().hash;
}

}  // namespace

AccountNonces::AccountNonces(Call& call, KnownChain chain, std::string sender,
                             std::optional<Account> account)
    : call_(call),
      client_(chain.client),
      identity_(std::move(chain.identity)),
      sender_(std::move(sender)),
      account_(std::move(account)),
      resource_(account_resource(identity_, sender_)) {}

// What is closed between the two is counted.
Task<void> AccountNonces::read(std::uint64_t from) {
  by_nonce_.clear();
  const std::vector<OpenIntent> open = co_await call_.open_intents(resource_);
  for (const OpenIntent& one : open) {
    const Json json = parse_json(one.intent, "the intent of a transaction");
    if (!json.is_object() || !json.contains("alternatives")) {
      continue;
    }
    TransactionIntent intent = read_intent(json);
    for (const TransactionIntent& filler : intent.fillers) {
      by_nonce_[filler.nonce].push_back({State::empty, one.run, 0, {}, filler});
    }
    by_nonce_[intent.nonce].push_back({State::open, one.run, one.call, one.step, intent});
  }
  const std::string address = "0x" + to_hex(sender_);
  std::vector<JsonRpcCall> calls = {{"eth_getTransactionCount", Json::array({address, "latest"})},
                                    {"eth_getTransactionCount", Json::array({address, "pending"})}};
  const std::vector<Json> found = co_await client_.read_at_head(std::move(calls), call_.cancel());
  latest_ = node_number(found[0]);
  counted_ = std::max(latest_, node_number(found[1]));
  co_await read_kept(std::min(from, latest_));
  co_await drop_other_chains();
  drop_other_urls();
}

Task<void> AccountNonces::drop_other_chains() {
  std::map<std::pair<std::string, std::string>, bool> verdicts;  // by host and instance
  for (auto& numbered : by_nonce_) {
    Entries kept;
    for (SignedTransactions& one : numbered.second) {
      const TransactionIntent& intent = one.intent;
      const std::pair<std::string, std::string> origin(intent.host, intent.instance);
      const bool is_own = one.run == call_.host().run_id;
      if (!is_own && !verdicts.contains(origin)) {
        const bool is_other =
            co_await is_on_other_chain(call_, client_, one.run, intent.host, intent.instance);
        verdicts[origin] = is_other;
      }
      if (is_own || !verdicts[origin]) {
        kept.push_back(std::move(one));
      }
    }
    numbered.second = std::move(kept);
  }
}

// What was signed for another URL keeps its nonce while its call is open. Once it is given up, it
// is outbid like any other, but only when its nonce is next: a fork may be far ahead of this chain,
// and each nonce in between would cost an empty transfer.
void AccountNonces::drop_other_urls() {
  std::uint64_t first_free = counted_;
  for (auto& [nonce, entries] : by_nonce_) {
    const bool follows_gap = nonce > first_free;
    std::erase_if(entries, [&](const SignedTransactions& one) {
      if (one.state == State::open || !is_for_other_url(call_, client_, one)) {
        return false;
      }
      return follows_gap || one.state == State::paid || one.state == State::empty;
    });
    if (nonce == first_free && !entries.empty()) {
      ++first_free;
    }
  }
  std::erase_if(by_nonce_, [](const auto& entry) { return entry.second.empty(); });
}

Task<void> AccountNonces::read_kept(std::uint64_t from) {
  const std::vector<SignedNonce> kept = co_await call_.signed_nonces(resource_, from);
  const std::uint64_t resets = count_chain_resets(call_.host().run_folder, call_.text("url"));
  std::optional<bool> is_this_chain;
  for (const SignedNonce& one : kept) {
    const Json intent = parse_json(one.intent, "a signed transaction");
    if (!intent.contains("alternatives")) {  // its call is made again
      continue;
    }
    SignedTransactions read{state_of(one.state), one.run, one.call, one.step, read_intent(intent)};
    const bool is_own = one.run == call_.host().run_id;
    if (is_own && (read.state == State::paid || read.state == State::empty) &&
        read.intent.resets < resets) {
      continue;  // if it is missing, the run has removed it on purpose
    }
    if (!is_own && read.state == State::paid) {
      if (!is_this_chain) {
        is_this_chain = co_await has_older_payment();
        if (*is_this_chain) {
          is_this_chain = !co_await was_chain_recreated(call_, client_, resource_);
        }
      }
      if (!*is_this_chain) {
        continue;
      }
    }
    by_nonce_[one.nonce].push_back(std::move(read));
  }
}

Task<bool> AccountNonces::has_older_payment() {
  const std::optional<SignedNonce> older = co_await call_.payment_before(resource_, latest_);
  const Json signed_with = older ? parse_json(older->intent, "a signed transaction") : Json();
  if (!signed_with.contains("alternatives")) {
    co_return false;
  }
  const TransactionIntent intent = read_intent(signed_with);
  std::vector<JsonRpcCall> calls;
  for (const Alternative& alternative : intent.alternatives) {
    calls.push_back({"eth_getTransactionReceipt", Json::array({alternative.hash})});
  }
  const std::vector<JsonRpcAnswer> answers =
      co_await client_.ask_all(std::move(calls), call_.cancel());
  co_return std::ranges::any_of(
      answers, [](const JsonRpcAnswer& answer) { return answer.result.is_object(); });
}

const SignedTransactions* AccountNonces::find(std::uint64_t nonce, State state,
                                              const std::string* hash) const {
  const auto entries = by_nonce_.find(nonce);
  if (entries == by_nonce_.end()) {
    return nullptr;
  }
  const auto found = std::ranges::find_if(entries->second, [&](const SignedTransactions& one) {
    return one.state == state &&
           (hash == nullptr ||
            std::ranges::count(one.intent.alternatives, *hash, &Alternative::hash) > 0);
  });
  return found == entries->second.end() ? nullptr : &*found;
}

bool AccountNonces::is_free_of_owner(std::uint64_t nonce) const {
  return nonce >= latest_ && is_given_up(nonce) && find(nonce, State::open) == nullptr &&
         find(nonce, State::paid) == nullptr && find(nonce, State::left) == nullptr;
}

std::set<std::uint64_t> AccountNonces::taken() const {
  std::set<std::uint64_t> nonces;
  for (const auto& [nonce, entries] : by_nonce_) {
    if (!entries.empty()) {
      nonces.insert(nonce);
    }
  }
  return nonces;
}

std::optional<UnwantedNonce> AccountNonces::first_unwanted() const {
  for (const std::uint64_t nonce : taken()) {
    if (is_free_of_owner(nonce)) {
      return UnwantedNonce{nonce, most_offered(nonce)};
    }
  }
  return std::nullopt;
}

std::optional<UnwantedNonce> AccountNonces::unwanted(std::uint64_t nonce) const {
  if (!is_free_of_owner(nonce)) {
    return std::nullopt;
  }
  return UnwantedNonce{nonce, most_offered(nonce)};
}

State AccountNonces::state_of_call(const TransactionIntent& intent) const {
  const auto entries = by_nonce_.find(intent.nonce);
  if (entries == by_nonce_.end()) {
    return State::open;
  }
  const SignedTransactions* latest = nullptr;
  for (const SignedTransactions& one : entries->second) {
    if (is_same(one, call_.host().run_id, intent) &&
        (latest == nullptr || one.call >= latest->call)) {
      latest = &one;
    }
  }
  return latest == nullptr ? State::open : latest->state;
}

bool AccountNonces::is_given_up(std::uint64_t nonce) const {
  return find(nonce, State::unwanted) != nullptr || find(nonce, State::replaced) != nullptr;
}

// Of one nonce only one transaction happens: that of its owner, if that one is to `to` as well.
IncomingEther AccountNonces::incoming(const std::string& to, std::uint64_t count) const {
  IncomingEther sum;
  for (auto entry = by_nonce_.lower_bound(count); entry != by_nonce_.end(); ++entry) {
    Bigint wanted, unwanted;
    for (const SignedTransactions& one : entry->second) {
      const bool is_given_up = one.state == State::unwanted || one.state == State::replaced;
      if (one.intent.to == to) {
        (is_given_up ? unwanted : wanted) = one.intent.value;
      }
    }
    sum.wanted = sum.wanted + wanted;
    sum.unwanted = wanted == Bigint() ? sum.unwanted + unwanted : sum.unwanted;
  }
  return sum;
}

Task<void> AccountNonces::check_incoming(std::string to) {
  for (const std::uint64_t nonce : taken()) {
    const SignedTransactions* one = find(nonce, State::open);
    if (one != nullptr && nonce >= counted_ && one->intent.to == to &&
        is_for_other_url(call_, client_, *one)) {
      co_await wait_until_node_knows(call_, client_, *one);
    }
  }
}

const SignedTransactions* AccountNonces::unwanted_with(std::uint64_t nonce,
                                                       const std::string& hash) const {
  const SignedTransactions* one = find(nonce, State::unwanted, &hash);
  return one != nullptr ? one : find(nonce, State::replaced, &hash);
}

const SignedTransactions* AccountNonces::paid_with(std::uint64_t nonce,
                                                   const std::string& hash) const {
  return find(nonce, State::paid, &hash);
}

Fees AccountNonces::most_offered(std::uint64_t nonce) const {
  Fees most;
  for (const SignedTransactions& one : by_nonce_.at(nonce)) {
    const Fees& fees = one.intent.newest().fees;
    most = fees.most() > most.most() ? fees : most;
  }
  return most;
}

const SignedTransactions* AccountNonces::sent_again(std::uint64_t nonce) const {
  for (const State state : {State::open, State::paid}) {
    if (const SignedTransactions* one = find(nonce, state)) {
      return one;
    }
  }
  return find(nonce, State::left) == nullptr ? find(nonce, State::empty) : nullptr;
}

Task<void> AccountNonces::send_again(SenderQueue& queue, std::uint64_t below) {
  const auto now = call_.host().loop.clock().steady();
  for (const std::uint64_t nonce : taken()) {
    const SignedTransactions* one = sent_again(nonce);
    if (one == nullptr || nonce < latest_ || nonce >= below || queue.active.contains(nonce)) {
      continue;
    }
    if (is_for_other_url(call_, client_, *one) || !one->intent.newest().encrypted.empty()) {
      if (nonce >= counted_) {
        co_await wait_until_node_knows(call_, client_, *one);
      }
      continue;
    }
    const std::string key = fmt::format("{} {}", nonce, one->intent.newest().hash);
    const auto before = queue.sent_again.find(key);
    if (before != queue.sent_again.end() && now - before->second < kSendAgain) {
      continue;
    }
    if (one->state == State::paid && before == queue.sent_again.end()) {
      call_.announce(
          fmt::format("the transaction of step \"{}\" is no longer on the chain; resending it: {}",
                      one->step, intent_text(one->intent)));
    }
    const SendResult sent = co_await send_newest(client_, one->intent, call_.cancel());
    if (sent.answer == SendAnswer::refused && one->state == State::open &&
        one->run != call_.host().run_id) {
      throw_busy(call_, *one, sent.message);
    }
    const bool is_there = sent.answer == SendAnswer::accepted || sent.answer == SendAnswer::known;
    queue.sent_again[key] = is_there ? now : now - kSendAgain;  // else at the next occasion
  }
}

Task<void> AccountNonces::forget(const SignedTransactions& lost) {
  SignedNonce kept{.account = resource_,
                   .nonce = lost.intent.nonce,
                   .state = SignedNonce::State::paid,
                   .run = lost.run,
                   .call = lost.call,
                   .step = lost.step,
                   .intent = "{}"};
  co_await call_.keep_nonce(std::move(kept));
}

}  // namespace runbook::eth
