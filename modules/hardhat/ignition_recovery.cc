#include "modules/hardhat/ignition_recovery.h"

#include <fmt/format.h>

#include <algorithm>

#include <boost/algorithm/string/predicate.hpp>

#include "engine/base/fs/file.h"
#include "modules/hardhat/ignition.h"
#include "modules/hardhat/raw_transaction.h"

namespace runbook::hardhat {

namespace {

constexpr const char* kJournalFile = "journal.jsonl";
constexpr const char* kReplacedByUser = "ONCHAIN_INTERACTION_REPLACED_BY_USER";

Json journal_bigint(const Json& transaction, const char* field) {
  return {{"_kind", "bigint"},
          {"value", eth::node_quantity(eth::node_text(transaction, field)).text()}};
}

bool fulfills_request(const Json& transaction, const Json& request) {
  const std::string sent = eth::node_text(transaction, "input");
  const std::string wanted = string_field(request, "data");
  // Hardhat 3.18 signs empty data as one zero byte.
  const bool has_data = boost::iequals(sent, wanted) || (wanted == "0x" && sent == "0x00");
  return boost::iequals(string_field(transaction, "to"), string_field(request, "to")) && has_data &&
         journal_bigint(transaction, "value").at("value") == request.at("value").at("value");
}

/// Returns the transaction as `ignition track-tx` records it. That command cannot be used: it
/// treats a speed-up as a replacement, which Ignition then sends again.
Json tracked_transaction(const Json& transaction) {
  Json fees = Json::object();
  if (string_field(transaction, "maxFeePerGas").empty()) {
    fees["gasPrice"] = journal_bigint(transaction, "gasPrice");
  } else {
    fees["maxFeePerGas"] = journal_bigint(transaction, "maxFeePerGas");
    fees["maxPriorityFeePerGas"] = journal_bigint(transaction, "maxPriorityFeePerGas");
  }
  return {{"hash", transaction.at("hash")}, {"fees", fees}};
}

/// Returns null if the node does not know the hash.
Task<Json> transaction_by_hash(Chain& chain, const std::string& hash) {
  return chain.ask("eth_getTransactionByHash", Json::array({hash}));
}

[[noreturn]] void reject_journal(const std::filesystem::path& directory, const std::string& why) {
  refuse(Code::hardhat_deployment_missing,
         fmt::format("{} does not match the chain: {}", directory.string(), why),
         "check the network's url. If the chain was reset, move that directory elsewhere");
}

}  // namespace

IgnitionJournal::IgnitionJournal(std::filesystem::path directory)
    : directory_(std::move(directory)) {
  const std::filesystem::path file = directory_ / kJournalFile;
  if (std::filesystem::exists(file)) {
    text_ = read_file(file);
  }
  try {
    for (const Json& message : ignition_messages(text_, file.string())) {
      read_message(message);
    }
  } catch (const Json::exception& error) {
    refuse(Code::json_invalid,
           fmt::format("{}: not a valid Ignition journal: {}", file.string(), error.what()));
  }
}

void IgnitionJournal::read_message(const Json& message) {
  const std::string type = string_field(message, "type");
  Interaction& future = futures_[string_field(message, "futureId")];
  if (type == "WIPE_APPLY" || type.ends_with("_EXECUTION_STATE_INITIALIZE")) {
    future = {.from = string_field(message, "from")};
  } else if (type == "NETWORK_INTERACTION_REQUEST") {
    future.request = message.at("networkInteraction");
  } else if (type == "TRANSACTION_PREPARE_SEND" || type == "TRANSACTION_SEND") {
    future.nonce = message.at("nonce").get<std::uint64_t>();
    if (message.contains("transaction")) {
      future.hashes.push_back(message.at("transaction").at("hash").get<std::string>());
    }
  } else if (type == "TRANSACTION_CONFIRM" || type == kReplacedByUser) {
    future.nonce.reset();
    future.hashes.clear();
    future.confirmed = string_field(message, "hash");
    const Json receipt = message.value("receipt", Json::object());
    newest_block_ = std::max(newest_block_, receipt.value("blockNumber", std::uint64_t{0}));
  } else if (type == "DEPLOYMENT_EXECUTION_STATE_COMPLETE") {
    future.created = string_field(message.at("result"), "address");
  }
}

DeployRecords IgnitionJournal::records() const {
  DeployRecords all{.directory = directory_};
  for (const auto& [id, future] : futures_) {
    all.hashes.insert(future.hashes.begin(), future.hashes.end());
    all.hashes.insert(future.confirmed);
    if (!future.created.empty()) {
      all.contracts.insert(checksummed(future.created));
    }
    if (!future.from.empty()) {
      all.journaled_accounts.insert(checksummed(future.from));
    }
    if (future.nonce) {
      all.open.emplace(checksummed(future.from), *future.nonce);
    }
  }
  return all;
}

Json IgnitionJournal::addresses() const {
  const Json state = ignition_state(text_, (directory_ / kJournalFile).string());
  Json all = Json::object();
  for (const auto& [id, future] : state.at("futures").items()) {
    if (future.contains("address")) {
      all[id] = future.at("address");
    }
  }
  return all;
}

std::vector<std::string> IgnitionJournal::unsent_futures() const {
  std::vector<std::string> ids;
  for (const auto& [id, future] : futures_) {
    if (string_field(future.request, "type") == "ONCHAIN_INTERACTION" && !future.nonce &&
        future.confirmed.empty()) {
      ids.push_back(id);
    }
  }
  return ids;
}

Task<Outcome> IgnitionJournal::reconcile_future(Chain& chain, std::string id, std::uint64_t nonce) {
  const Interaction future = futures_.at(id);
  const std::string what =
      fmt::format("nonce {} of {}, which Ignition chose for {},", nonce, future.from, id);
  const std::uint64_t mined = co_await chain.count(future.from, "latest");
  for (const std::string& hash : future.hashes) {
    const Json known = co_await transaction_by_hash(chain, hash);
    if (known.is_object() && (mined <= nonce || !string_field(known, "blockHash").empty())) {
      co_return Outcome::not_done();
    }
  }
  if (mined <= nonce) {
    const std::uint64_t sent = co_await chain.count(future.from, "pending");
    if (sent > nonce) {
      co_return Outcome::in_progress(what + " has a pending transaction");
    }
    if (!future.hashes.empty()) {
      co_return Outcome::not_done();  // it was dropped, and Ignition reuses the nonce
    }
    co_return Outcome::cannot_tell(
        fmt::format("{} is unused, but the transaction may still arrive. If it cannot, run `npx "
                    "hardhat ignition wipe {} '{}'`, then runbook resume",
                    what, directory_.filename().string(), id));
  }
  const Json user = co_await chain.transaction_at(future.from, nonce);
  const std::string hash = string_field(user, "hash");
  Json indexed;
  if (!hash.empty()) {
    indexed = co_await transaction_by_hash(chain, hash);
  }
  if (!indexed.is_object()) {
    co_return Outcome::cannot_tell(what +
                                   " is used, but the node does not return the transaction. Resume "
                                   "with a node that has it, such as an archive node");
  }
  Json repair{{"type", kReplacedByUser},
              {"futureId", id},
              {"networkInteractionId", future.request.at("id")}};
  if (fulfills_request(user, future.request)) {
    repair["type"] = "TRANSACTION_SEND";
    repair["nonce"] = nonce;
    repair["transaction"] = tracked_transaction(user);
  }
  read_message(repair);
  repairs_ += "\n" + repair.dump();
  co_return Outcome::not_done();
}

Task<Outcome> IgnitionJournal::reconcile(Chain& chain) {
  for (const auto& entry : futures_) {
    if (const std::optional<std::uint64_t> nonce = entry.second.nonce) {
      const Outcome outcome = co_await reconcile_future(chain, entry.first, *nonce);
      if (outcome.kind != Outcome::Kind::not_done) {
        co_return outcome;
      }
    }
  }
  co_return Outcome::not_done();
}

void IgnitionJournal::save_repairs() const {
  // Each record starts with a newline. Ignition cannot read one that was partly written.
  const std::size_t last = text_.rfind('\n');
  const bool is_torn =
      last != std::string::npos && !text_.ends_with('\n') && !Json::accept(text_.substr(last));
  if (is_torn || !repairs_.empty()) {
    const std::filesystem::path file = directory_ / kJournalFile;
    write_file_atomically(file, (is_torn ? text_.substr(0, last) : text_) + repairs_,
                          static_cast<int>(std::filesystem::status(file).permissions()));
  }
}

Task<bool> IgnitionJournal::protect(Chain& chain, std::filesystem::path cache) const {
  if (chain.id() != "31337" || !exists()) {
    co_return true;
  }
  const std::filesystem::path file = cache / ".hardhat-network-instances.json";
  Json none = Json::array();
  const Json metadata = co_await chain.ask("hardhat_metadata", std::move(none));
  const std::string instance = eth::node_text(metadata, "instanceId");
  const std::string text = std::filesystem::exists(file) ? read_file(file) : std::string();
  Json instances = text.empty() ? Json::object() : parse_json(text, file.string());
  Json& cached = instances[directory_.filename().string()];
  if (cached == instance) {
    co_return true;
  }
  bool is_any_missing = false;
  bool is_any_present = false;
  for (const auto& entry : futures_) {
    if (!entry.second.confirmed.empty()) {
      const Json receipt = co_await chain.receipt(entry.second.confirmed);
      (receipt.is_object() ? is_any_present : is_any_missing) = true;
    }
    if (!entry.second.created.empty()) {
      const std::string code = co_await chain.code(entry.second.created);
      (code == "0x" ? is_any_missing : is_any_present) = true;
    }
  }
  if (is_any_missing && is_any_present) {
    reject_journal(directory_, "the node has only some of its transactions and contracts");
  }
  if (!is_any_missing) {
    cached = instance;
    std::filesystem::create_directories(cache);
    write_file_atomically(file, instances.dump(2), 0644);
  }
  co_return !is_any_missing;
}

Task<void> IgnitionJournal::verify(Chain& chain) const {
  co_await chain.catch_up(newest_block_);
  for (const auto& entry : futures_) {
    if (!entry.second.created.empty()) {
      const std::string code = co_await chain.code(entry.second.created);
      if (code == "0x") {
        reject_journal(directory_,
                       fmt::format("{} has no code at {}", entry.first, entry.second.created));
      }
    }
  }
}

}  // namespace runbook::hardhat
