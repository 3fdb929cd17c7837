#include "modules/hardhat/sender.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "modules/eth/nonces/chain_instance.h"
#include "modules/eth/nonces/other_urls.h"
#include "modules/hardhat/deployed.h"
#include "modules/hardhat/pending.h"
#include "modules/hardhat/raw_transaction.h"

namespace runbook::hardhat {

namespace {

constexpr std::chrono::minutes kLeaseWait{5};
constexpr std::chrono::milliseconds kLookAgain{250};
/// Transactions of a cut-off deploy that are looked at, each by a question to the node.
constexpr std::uint64_t kMostExamined = 1024;

Error busy(Call& call, const OpenIntent& open) {
  return Error(Code::sender_busy,
               fmt::format("run {} has an open transaction from the deployer account in step {}",
                           open.run, open.step),
               "runbook resume " + open.run + eth::other_project_note(call, open.run),
               {{"run", open.run}, {"step", open.step}})
      .with_effect(EffectDone::none);
}

/// Returns the account's open calls, without those on the local chains of other hosts.
Task<std::vector<OpenIntent>> open_on_chain(Call& call, Chain& chain, std::string account) {
  std::vector<OpenIntent> all = co_await call.open_intents(std::move(account));
  std::vector<OpenIntent> here;
  for (OpenIntent& one : all) {
    const Json intent = Json::parse(one.intent, nullptr, false);  // if unreadable, it still blocks
    const std::string host = string_field(intent, "host");
    const std::string instance = string_field(intent, "instance");
    const bool is_elsewhere =
        co_await eth::is_on_other_chain(call, chain.client(), one.run, host, instance);
    if (!is_elsewhere) {
      here.push_back(std::move(one));
    }
  }
  co_return here;
}

/// Hardhat does not know of transactions that were signed and are not in the pool: it would use
/// their nonces. Those of this run come to their end by themselves.
Task<void> wait_for_open(Call& call, Chain& chain, std::string account) {
  const auto deadline = call.host().loop.clock().steady() + kLeaseWait;
  for (;;) {
    const std::vector<OpenIntent> open = co_await open_on_chain(call, chain, account);
    if (open.empty()) {
      co_return;
    }
    const auto foreign = std::ranges::find_if(
        open, [&](const OpenIntent& one) { return one.run != call.host().run_id; });
    if (foreign != open.end()) {
      throw busy(call, *foreign);
    }
    if (call.host().loop.clock().steady() >= deadline) {
      throw busy(call, open.front());
    }
    co_await call.host().loop.sleep(kLookAgain, call.cancel());
  }
}

std::set<std::string> known_addresses(const std::vector<Deployment>& deployments) {
  std::set<std::string> known;
  for (const Deployment& deployment : deployments) {
    known.insert(checksummed(deployment.address()));
    const Json receipt = deployment.content.value("receipt", Json());
    if (receipt.is_object() && receipt.value("contractAddress", Json()).is_string()) {
      known.insert(checksummed(receipt.at("contractAddress").get<std::string>()));
    }
  }
  return known;
}

/// Where an account stood when Hardhat was started.
struct Noted {
  std::string account;
  std::uint64_t nonce = 0;
  std::uint64_t sent = 0;  ///< with what waited already
};

std::vector<Noted> noted_in(const Json& intent) {
  std::vector<Noted> all;
  const Json nonces = intent.value("nonces", Json::object());
  const Json sent = intent.value("sent", Json::object());
  for (const auto& [account, nonce] : nonces.items()) {
    all.push_back({account, nonce.get<std::uint64_t>(), sent.value(account, std::uint64_t{0})});
  }
  if (intent.contains("nonce")) {  // in stores of version 0.1.0
    all.push_back(
        {intent.at("sender").get<std::string>(), intent.at("nonce").get<std::uint64_t>(), 0});
  }
  return all;
}

/// Its open transactions that a file notes, and those of nobody knows which account.
std::vector<Json> open_by(const DeploymentsFolder& folder, const std::string& account) {
  std::vector<Json> open;
  const Json pending = folder.pending();
  for (const Json& entry : pending) {
    const Json decoded = entry.value("decoded", Json::object());
    const Json from = decoded.value("from", Json());
    if (!from.is_string() || checksummed(from.get<std::string>()) == checksummed(account)) {
      open.push_back(decoded);
    }
  }
  return open;
}

/// Contracts that the cut-off deploy created between sending and noting them.
Task<std::vector<std::string>> unnoted(Chain& chain, const DeploymentsFolder& folder, Noted noted,
                                       std::uint64_t end) {
  const std::set<std::string> known = known_addresses(folder.read());
  std::set<Json> open;
  for (const Json& transaction : open_by(folder, noted.account)) {
    open.insert(transaction.value("nonce", Json()));
  }
  std::vector<std::string> found;
  for (std::uint64_t nonce = noted.nonce; nonce < end; ++nonce) {
    const std::string address = checksummed(created_address(noted.account, nonce));
    if (known.count(address) + open.count(Json(nonce)) > 0) {
      continue;
    }
    const std::string code = co_await chain.code(address);
    if (code != "0x") {
      found.push_back(fmt::format("{} (nonce {})", address, nonce));
    }
  }
  co_return found;
}

Task<Outcome> examine_account(Chain& chain, const DeploymentsFolder& folder, Noted noted) {
  const std::uint64_t mined = co_await chain.count(noted.account, "latest");
  const std::uint64_t sent = co_await chain.count(noted.account, "pending");
  if (sent > std::max<std::uint64_t>(mined + open_by(folder, noted.account).size(), noted.sent)) {
    co_return Outcome::in_progress(
        fmt::format("{} transactions from {} are pending", sent - mined, noted.account));
  }
  if (mined > noted.nonce + kMostExamined) {
    co_return Outcome::cannot_tell(
        fmt::format("{} has sent {} transactions since the deploy started", noted.account,
                    mined - noted.nonce));
  }
  const std::vector<std::string> found = co_await unnoted(chain, folder, noted, mined);
  if (!found.empty()) {
    co_return Outcome::cannot_tell(
        fmt::format("{} created {} since the deploy started, but no file in {} records it. Running "
                    "hardhat deploy again would deploy it a second time",
                    noted.account, fmt::join(found, ", "), folder.path().string()));
  }
  co_return Outcome::not_done();
}

}  // namespace

Task<void> hold_senders(Call& call, Chain& chain, HardhatNetwork network) {
  std::set<std::string> accounts;
  if (const std::string sender = network.sender(); !sender.empty()) {
    accounts.insert(chain.lease_of(sender));
  }
  for (const std::string& sender :
       pending_senders(DeploymentsFolder(network.deployments).pending())) {
    accounts.insert(chain.lease_of(sender));
  }
  for (const std::string& account : accounts) {
    co_await wait_for_open(call, chain, account);
    co_await eth::lease_account(call, chain.client(), account, kLeaseWait);
    const std::vector<OpenIntent> open = co_await open_on_chain(call, chain, account);
    if (!open.empty()) {
      throw busy(call, open.front()).with_transient();
    }
  }
}

Task<void> note_nonces(Call& call, Chain& chain, HardhatNetwork network) {
  Json nonces = Json::object();
  Json sent = Json::object();
  for (const std::string& account : network.accounts) {
    nonces[account] = co_await chain.count(account, "latest");
    sent[account] = co_await chain.count(account, "pending");
  }
  const std::string held = network.sender();
  for (;;) {
    Json intent = call.intent();
    intent["nonces"] = nonces;
    intent["sent"] = sent;
    co_await call.amend(std::move(intent));  // which gives the leases back
    co_await hold_senders(call, chain, network);
    if (held.empty()) {
      co_return;
    }
    const std::uint64_t count = co_await chain.count(held, "latest");
    if (count <= nonces.at(held).get<std::uint64_t>()) {
      co_return;
    }
    nonces[held] = count;  // another call sent in between
  }
}

Task<Outcome> examine_accounts(Chain& chain, DeploymentsFolder folder, Json intent) {
  const std::vector<Noted> all = noted_in(intent);
  for (const Noted& noted : all) {
    const Outcome outcome = co_await examine_account(chain, folder, noted);
    if (outcome.kind != Outcome::Kind::not_done) {
      co_return outcome;
    }
  }
  co_return Outcome::not_done();
}

}  // namespace runbook::hardhat
