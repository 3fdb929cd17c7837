#include "modules/hardhat/sent_transactions.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <filesystem>
#include <system_error>

#include "modules/hardhat/raw_transaction.h"
#include "modules/hardhat/rocketh.h"

namespace runbook::hardhat {

namespace {

/// Limits for each account. Every nonce takes requests to the node.
constexpr std::uint64_t kMostExamined = 1024;
constexpr std::size_t kMostListed = 5;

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

bool is_open(const DeployRecords& records, const std::string& account, std::uint64_t nonce) {
  const auto [first, last] = records.open.equal_range(account);
  return std::any_of(first, last, [nonce](const auto& one) { return one.second == nonce; });
}

/// Returns whether the transaction needs no record, has one, or is left to examine_account().
Task<bool> is_covered(Chain& chain, const DeployRecords& records, const std::vector<Noted>& all,
                      ObservedSend send) {
  if (records.are_calls_guarded && !send.is_creation) {
    co_return true;
  }
  if (!send.hash.empty() && records.hashes.contains(send.hash)) {
    co_return true;
  }
  if (!send.chain_id.empty() && send.chain_id != chain.id()) {
    co_return false;
  }
  if (records.journaled_accounts.contains(send.from) ||
      (send.nonce && is_open(records, send.from, *send.nonce))) {
    co_return true;
  }
  const auto is_sender = [&](const Noted& noted) {
    return checksummed(noted.account) == send.from;
  };
  if (send.hash.empty() || std::ranges::none_of(all, is_sender)) {
    co_return false;
  }
  if (send.nonce) {
    const std::uint64_t mined = co_await chain.count(send.from, "latest");
    co_return mined > *send.nonce;
  }
  const Json receipt = co_await chain.receipt(send.hash);
  co_return receipt.is_object();
}

/// Returns the observed transactions of other wallets and networks, and those that may still
/// arrive.
Task<std::vector<ObservedSend>> uncovered_sends(Call& call, Chain& chain,
                                                const DeployRecords& records) {
  std::vector<ObservedSend> uncovered;
  const std::vector<Noted> all = noted_in(call.intent());
  const std::vector<ObservedSend> sends = observed_sends(call);
  for (const ObservedSend& send : sends) {
    const bool is_known = co_await is_covered(chain, records, all, send);
    if (!is_known) {
      uncovered.push_back(send);
    }
  }
  co_return uncovered;
}

/// Returns not_done, with the transactions that the accounts have sent since the first attempt.
Task<Outcome> partial_deployment(Chain& chain, std::filesystem::path directory, Json intent) {
  const std::vector<Noted> all = noted_in(intent.value("first", intent));
  std::vector<std::string> progress;
  for (const Noted& noted : all) {
    const std::uint64_t mined = co_await chain.count(noted.account, "latest");
    const std::uint64_t sent = co_await chain.count(noted.account, "pending");
    if (const std::uint64_t next = std::max(mined, sent); next > noted.nonce) {
      const std::uint64_t count = next - noted.nonce;
      progress.push_back(fmt::format("{} sent {} transaction{}", checksummed(noted.account), count,
                                     count == 1 ? "" : "s"));
    }
  }
  if (all.empty() && intent.contains("nonces")) {
    progress.emplace_back("it may have sent transactions");
  }
  if (progress.empty()) {
    co_return Outcome::not_done();
  }
  co_return Outcome::partly_done(fmt::format("{}; keep {} to continue the deployment",
                                             fmt::join(progress, ", "), directory.string()));
}

/// Describes the mined transaction with this nonce; empty if running the deploy again is safe.
Task<std::string> unrecorded_at(Chain& chain, const DeployRecords& records, std::string account,
                                std::uint64_t nonce) {
  const std::string address = checksummed(created_address(account, nonce));
  if (records.contracts.contains(address)) {
    co_return std::string();
  }
  const std::string code = co_await chain.code(address);
  if (code == "0x" && records.are_calls_guarded) {
    co_return std::string();
  }
  const Json transaction = co_await chain.transaction_at(account, nonce);
  const std::string hash = string_field(transaction, "hash");
  if (hash.empty() ? is_open(records, account, nonce) : records.hashes.contains(hash)) {
    co_return std::string();
  }
  if (code != "0x") {
    co_return fmt::format("created {} (nonce {})", address, nonce);
  }
  if (hash.empty()) {
    co_return fmt::format("used nonce {}", nonce);
  }
  const std::string to = string_field(transaction, "to");
  const bool is_cancellation =
      !to.empty() && checksummed(to) == account && string_field(transaction, "input") == "0x";
  const Json receipt = co_await chain.receipt(hash);
  if (is_cancellation || (receipt.is_object() && receipt.at("status") == 0)) {
    co_return std::string();
  }
  co_return fmt::format("sent {} (nonce {}, {} wei to {})", hash, nonce,
                        eth::node_quantity(eth::node_text(transaction, "value")).text(),
                        to.empty() ? address : to);
}

Task<Outcome> examine_account(Chain& chain, const DeployRecords& records, Noted noted) {
  const std::string account = checksummed(noted.account);
  const std::uint64_t mined = co_await chain.count(noted.account, "latest");
  const std::uint64_t sent = co_await chain.count(noted.account, "pending");
  const std::size_t open = records.open.count(account) + records.open.count("");
  if (sent > std::max<std::uint64_t>(mined + open, noted.sent)) {
    co_return Outcome::in_progress(
        fmt::format("{} transactions from {} are pending", sent - mined, noted.account));
  }
  if (mined > noted.nonce + kMostExamined) {
    co_return Outcome::cannot_tell(
        fmt::format("{} sent {} transactions", account, mined - noted.nonce));
  }
  std::vector<std::string> found;
  for (std::uint64_t nonce = noted.nonce; nonce < mined; ++nonce) {
    if (found.size() == kMostListed) {
      found.push_back(fmt::format("used the nonces up to {}", mined - 1));
      break;
    }
    std::string text = co_await unrecorded_at(chain, records, account, nonce);
    if (!text.empty()) {
      found.push_back(std::move(text));
    }
  }
  if (found.empty()) {
    co_return Outcome::not_done();
  }
  co_return Outcome::cannot_tell(fmt::format("{} {}", account, fmt::join(found, ", ")));
}

std::string open_call_text(const DeployRecords& records, const std::string& hash) {
  if (std::filesystem::exists(records.directory / kRockethPendingFile)) {
    return fmt::format("{} is in {}", hash, kRockethPendingFile);
  }
  return hash +
         " is in .pendingTransactions, and is sent until it is mined or removed from that file";
}

}  // namespace

DeployRecords read_deploy_records(const DeploymentsFolder& folder, bool are_calls_guarded) {
  DeployRecords records{.directory = folder.path(), .are_calls_guarded = are_calls_guarded};
  for (const Deployment& deployment : folder.read()) {
    const Json receipt = deployment.content.value("receipt", Json());
    records.contracts.insert(checksummed(deployment.address()));
    if (const std::string created = string_field(receipt, "contractAddress"); !created.empty()) {
      records.contracts.insert(checksummed(created));
    }
    records.hashes.insert(string_field(deployment.content, "transactionHash"));
    records.hashes.insert(string_field(receipt, "transactionHash"));
  }
  const Json pending = folder.pending();
  for (const auto& [hash, entry] : pending.items()) {
    const Json decoded = entry.value("decoded", Json::object());
    const std::string from = string_field(decoded, "from");
    records.open.emplace(from.empty() ? from : checksummed(from), decoded.value("nonce", Json()));
    if (entry.contains("deployment")) {
      records.hashes.insert(hash);
    } else if (!are_calls_guarded) {
      records.open_calls.push_back(hash);
    }
  }
  return records;
}

Json deploy_intent(const Call& call, const Chain& chain) {
  Json intent{{"chain_id", chain.id()}, {"genesis", chain.genesis()}};
  for (const Json& failed : call.failed_intents()) {
    if (failed.contains("nonces") && chain.is_chain_of(failed)) {
      intent["first"] = {{"nonces", failed.at("nonces")}};
      break;
    }
  }
  return with_send_log(std::move(intent));
}

Task<Outcome> examine_accounts(Call& call, Chain& chain, DeployRecords records) {
  const Json intent = call.intent();
  const std::vector<Noted> all = noted_in(intent);
  if (all.empty() && intent.contains("nonces") && !records.are_calls_guarded) {
    co_return Outcome::cannot_tell(
        "the network lists no accounts and the sender option is not set, so the deploy's "
        "transactions cannot be checked");
  }
  if (!intent.contains("nonces") && all.empty()) {  // Hardhat was not started
    co_return co_await partial_deployment(chain, records.directory, intent);
  }
  chain.add_candidates(records.hashes);
  // These come first: a transaction that is mined meanwhile must not escape both checks.
  const std::vector<ObservedSend> uncovered = co_await uncovered_sends(call, chain, records);
  std::vector<std::string> found;
  if (!uncovered.empty()) {
    found.push_back("the project's code " + describe_sends(uncovered));
  }
  for (const Noted& noted : all) {
    const Outcome outcome = co_await examine_account(chain, records, noted);
    if (outcome.kind == Outcome::Kind::in_progress) {
      co_return outcome;
    }
    if (outcome.kind == Outcome::Kind::cannot_tell) {
      found.push_back(outcome.text);
    }
  }
  for (const std::string& hash : records.open_calls) {
    const Json receipt = co_await chain.receipt(hash);
    if (receipt.is_null() || (found.empty() && receipt.at("status") == 1)) {
      found.push_back(open_call_text(records, hash));
    }
  }
  if (found.empty()) {
    co_return co_await partial_deployment(chain, records.directory, intent);
  }
  co_return Outcome::cannot_tell(fmt::format(
      "deploying again could repeat transactions that no deployment in {} accounts for: {}. If the "
      "deploy began in another working directory, copy that directory from there, and mark the "
      "call not-done. Otherwise cancel the run, or make the remaining transactions by hand and "
      "mark the call call-done",
      records.directory.string(), fmt::join(found, "; ")));
}

Task<Error> judge_failure(Error failure, Task<Outcome> examination) {
  Outcome outcome;
  try {
    outcome = co_await std::move(examination);
  } catch (const Error& error) {
    outcome.text =
        "could not check which transactions the deploy's accounts sent: " + error.message;
  }
  if (outcome.kind == Outcome::Kind::not_done) {
    if (!outcome.progress.empty()) {
      failure.detail["progress"] = outcome.progress;
    }
    co_return failure.with_effect(EffectDone::none);
  }
  failure.message += "; " + outcome.text;
  co_return failure.with_effect(EffectDone::unknown);
}

Task<Outcome> probe_deploy(Task<Outcome> examination) {
  Outcome outcome;
  try {
    outcome = co_await std::move(examination);
  } catch (const Error& error) {
    if (error.code != Code::json_invalid) {
      throw;
    }
    outcome.text = fmt::format("{}; {}", error.message, error.hint);
  }
  if (outcome.kind == Outcome::Kind::cannot_tell) {
    outcome.error = Error(Code::outcome_unknown, "the deploy did not finish: " + outcome.text, {},
                          {{"rerun_is_unsafe", true}})
                        .to_json();
  }
  co_return outcome;
}

Task<Json> run_and_record(Call& call, std::filesystem::path directory, Task<Json> deploy) {
  Json result;
  std::exception_ptr failure;  // a coroutine cannot wait inside a handler
  try {
    result = co_await std::move(deploy);
  } catch (const std::exception&) {
    failure = std::current_exception();
  }
  if (std::error_code unknown; std::filesystem::exists(directory, unknown)) {
    co_await call.record_file(directory);
  }
  if (failure) {
    std::rethrow_exception(failure);
  }
  co_return result;
}

Task<void> request_recheck(Call& call) {
  Json intent = call.intent();
  intent["recheck"] = true;
  co_await call.amend(std::move(intent));
}

void inherit_nonces(const Call& call, const Chain& chain, Json& intent) {
  const std::vector<Json> failed = call.failed_intents();
  if (!failed.empty() && failed.back().contains("recheck") && chain.is_chain_of(failed.back())) {
    intent["nonces"] = failed.back().at("nonces");
    intent["sent"] = failed.back().at("sent");
  }
}

void require_nothing_unrecorded(const Outcome& outcome) {
  if (outcome.kind != Outcome::Kind::not_done) {
    throw Error(Code::transaction_open, outcome.text).with_effect(EffectDone::unknown);
  }
}

}  // namespace runbook::hardhat
