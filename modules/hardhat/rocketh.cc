#include "modules/hardhat/rocketh.h"

#include <fmt/core.h>

#include <algorithm>
#include <string>
#include <utility>

#include "engine/base/fs/file.h"

namespace runbook::hardhat {
namespace {

std::string rocketh_hash(const Json& record) {
  return record.contains("transaction") ? string_field(record.at("transaction"), "hash") : "";
}

Task<Json> await_rocketh_receipt(Call& call, Chain& chain, std::string hash,
                                 std::chrono::milliseconds patience) {
  constexpr std::chrono::milliseconds kReceiptInterval{250};
  Loop& loop = call.host().loop;
  const auto deadline = loop.clock().steady() + patience;
  for (;;) {
    const Json receipt = co_await chain.receipt(hash);
    if (receipt.is_object()) {
      call.waits({}, 0);
      co_return receipt;
    }
    const std::string waiting = hash + " of an earlier deploy is not mined";
    if (loop.clock().steady() >= deadline) {
      Error error(
          Code::transaction_open, fmt::format("{} after {}", waiting, format_duration(patience)),
          fmt::format("to wait again: runbook resume. If the transaction can never be mined, "
                      "first remove it from {}",
                      kRockethPendingFile));
      throw Error(error.with_transient().with_effect(EffectDone::none));
    }
    call.waits(waiting, 0);
    co_await loop.sleep(kReceiptInterval, call.cancel());
  }
}

}  // namespace

Json from_rocketh_deployment(Json record) {
  const std::string hash = rocketh_hash(record);
  if (hash.empty()) {
    return record;
  }
  record["transactionHash"] = hash;
  Json& receipt = record["receipt"];
  receipt["transactionHash"] = hash;
  if (!string_field(receipt, "blockNumber").empty()) {
    receipt["blockNumber"] = eth::node_number(receipt.at("blockNumber"));
  }
  return record;
}

Json from_rocketh_pending(const Json& list) {
  const auto lacks_hash = [](const Json& entry) { return rocketh_hash(entry).empty(); };
  if (!list.is_array() || std::any_of(list.begin(), list.end(), lacks_hash)) {
    refuse(Code::json_invalid,
           fmt::format("{} is not a valid list of pending transactions", kRockethPendingFile));
  }
  Json pending = Json::object();
  for (const Json& entry : list) {
    Json& converted = pending[rocketh_hash(entry)];
    converted["decoded"]["from"] = string_field(entry.at("transaction"), "origin");
    const std::string& name = string_field(entry, "name");
    if (string_field(entry, "type") == "deployment" && !name.empty()) {
      converted["name"] = name;
      converted["deployment"] = Json::object();
    }
  }
  return pending;
}

Task<void> await_rocketh_pending(Call& call, Chain& chain, const DeploymentsFolder& folder,
                                 std::chrono::milliseconds patience) {
  const std::filesystem::path file = folder.path() / kRockethPendingFile;
  if (!std::filesystem::exists(file)) {
    co_return;
  }
  const Json list = parse_json(read_file(file), file.string());
  Json successful = Json::array();
  for (const Json& entry : list) {
    const Json receipt = co_await await_rocketh_receipt(call, chain, rocketh_hash(entry), patience);
    if (receipt.at("status") == 1) {
      successful.push_back(entry);
    }
  }
  if (successful.size() < list.size()) {
    write_file_atomically(file, successful.dump(2),
                          static_cast<int>(std::filesystem::status(file).permissions()));
  }
}

}  // namespace runbook::hardhat
