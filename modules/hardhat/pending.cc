#include "modules/hardhat/pending.h"

#include <fmt/core.h>

#include <algorithm>

#include "modules/hardhat/raw_transaction.h"

namespace runbook::hardhat {

namespace {

constexpr std::chrono::milliseconds kRound{250};
constexpr int kRoundsBetweenSends = 60;
constexpr int kRoundsBetweenSearches = 8;

struct Open {
  std::string hash;
  Json entry;
  int looks_after_use = 0;  ///< at the receipt, since its nonce was first seen used
  bool is_refused = false;  ///< when its bytes were last sent
  std::string said;         ///< by the node then, unless it has it

  std::string name() const { return entry.value("name", hash); }
  std::string sender() const {
    const Json from = decoded("from");
    return from.is_string() ? from.get<std::string>() : std::string();
  }
  Json decoded(const char* field) const {
    return entry.value("decoded", Json::object()).value(field, Json());
  }
  std::uint64_t nonce() const {
    return decoded("nonce").is_number_unsigned() ? decoded("nonce").get<std::uint64_t>() : 0;
  }
};

std::vector<Open> open_of(const Json& pending) {
  std::vector<Open> all;
  for (const auto& [hash, entry] : pending.items()) {
    all.push_back({hash, entry});
  }
  std::ranges::stable_sort(all, {}, &Open::nonce);
  return all;
}

void write_rest(const DeploymentsFolder& folder, const std::vector<Open>& rest) {
  Json pending = Json::object();
  for (const Open& open : rest) {
    pending[open.hash] = open.entry;
  }
  folder.write_pending(pending);
}

void keep_mined(Call& call, const Chain& chain, const DeploymentsFolder& folder, const Open& open,
                const Json& receipt) {
  const bool succeeded = receipt.at("status") == 1;
  call.log(Stream::err,
           fmt::format("{} of an earlier deploy {} in block {}", open.name(),
                       succeeded ? "was mined" : "failed", receipt.at("blockNumber").dump()));
  if (succeeded && open.entry.contains("deployment") && receipt.at("contractAddress").is_string()) {
    folder.write(open.name(), open.entry.at("deployment"), receipt, chain.id());
  }
}

/// That its nonce is used says nothing: behind one URL may be nodes of which one is a block ahead,
/// and the block may hold this very transaction.
Task<bool> is_replaced(Call& call, Chain& chain, const Open& open) {
  const std::string user = co_await chain.user_of_nonce(open.sender(), open.nonce());
  if (user.empty() || user == open.hash) {
    co_return false;
  }
  call.log(Stream::err, fmt::format("{} of an earlier deploy was replaced: {} used its nonce {}",
                                    open.name(), user, open.nonce()));
  co_return true;
}

/// True once nothing is to be waited for.
Task<bool> is_settled(Call& call, Chain& chain, const DeploymentsFolder& folder, Open& open) {
  bool is_used = false;
  if (!open.sender().empty() && open.decoded("nonce").is_number_unsigned()) {
    const std::uint64_t count = co_await chain.count(open.sender(), "latest");
    is_used = count > open.nonce();
  }
  const Json receipt = co_await chain.receipt(open.hash);
  if (receipt.is_object()) {
    keep_mined(call, chain, folder, open, receipt);
    co_return true;
  }
  if (!is_used || open.looks_after_use++ % kRoundsBetweenSearches != 0) {
    co_return false;
  }
  co_return co_await is_replaced(call, chain, open);
}

/// What a node refuses for good may have been mined a moment ago: only a further look tells.
Task<void> send_again(Chain& chain, Open& open) {
  const std::string raw = raw_transaction(open.entry, open.hash);
  if (raw.empty() || open.looks_after_use > 0) {
    co_return;
  }
  const SendResult sent = co_await chain.send_raw(raw);
  open.is_refused = sent.answer == SendAnswer::refused;
  const bool is_there = sent.answer == SendAnswer::accepted || sent.answer == SendAnswer::known;
  open.said = is_there ? std::string() : sent.message;
}

Error refused(const Open& open) {
  return Error(
             Code::transaction_refused,
             fmt::format("{} of an earlier deploy was not mined, and the node rejects it: {}",
                         open.name(), open.said),
             "fix the cause, or remove .pendingTransactions if the transaction must never be sent",
             {{"hash", open.hash}})
      .with_effect(EffectDone::none);
}

Error still_open(const Open& open, std::chrono::milliseconds patience) {
  std::string message = fmt::format("{} of an earlier deploy is not mined after {}: {}{}",
                                    open.name(), format_duration(patience), open.hash,
                                    open.said.empty() ? "" : "; the node reports: " + open.said);
  std::string hint;
  if (open.looks_after_use > 0) {
    message = fmt::format(
        "the outcome of {} of an earlier deploy is unknown after {}. Nonce {} has been used, but "
        "the node has no receipt for {} and does not report which transaction used the nonce",
        open.name(), format_duration(patience), open.nonce(), open.hash);
    hint =
        "look up the transaction on another node or a block explorer; if it was never mined, "
        "remove it from .pendingTransactions";
  }
  return Error(Code::transaction_open, std::move(message), std::move(hint),
               {{"hash", open.hash}, {"nonce", open.nonce()}})
      .with_transient()
      .with_effect(EffectDone::none);
}

}  // namespace

std::vector<std::string> pending_senders(const Json& pending) {
  std::vector<std::string> senders;
  for (const Open& open : open_of(pending)) {
    if (!open.sender().empty()) {
      senders.push_back(open.sender());
    }
  }
  return senders;
}

Task<void> settle_pending(Call& call, Chain& chain, const DeploymentsFolder& folder,
                          std::chrono::milliseconds patience) {
  std::vector<Open> rest = open_of(folder.pending());
  const auto deadline = call.host().loop.clock().steady() + patience;
  for (int round = 0; !rest.empty(); ++round) {
    for (auto open = rest.begin(); open != rest.end();) {
      const bool settled = co_await is_settled(call, chain, folder, *open);
      if (settled) {
        open = rest.erase(open);
        write_rest(folder, rest);  // at once: the look at the next one may fail
        continue;
      }
      if (open->is_refused && open->looks_after_use == 0) {
        throw refused(*open);
      }
      ++open;
    }
    if (round % kRoundsBetweenSends == 0) {
      for (Open& candidate : rest) {
        co_await send_again(chain, candidate);
      }
    }
    if (!rest.empty()) {
      if (call.host().loop.clock().steady() >= deadline) {
        throw still_open(rest.front(), patience);
      }
      co_await call.host().loop.sleep(kRound, call.cancel());
    }
  }
}

}  // namespace runbook::hardhat
