#include "modules/hardhat/observed_sends.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <sstream>

#include "engine/base/fs/file.h"
#include "engine/base/id.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/numbers/keccak.h"
#include "engine/io/rpc/node_answer.h"
#include "modules/eth/transactions/transaction.h"
#include "modules/eth/values/address.h"

namespace runbook::hardhat {

namespace {

constexpr const char* kObserverScript = "observe_sends.cjs";
constexpr std::size_t kLargestSendLog = std::size_t{1} << 30;
constexpr std::size_t kMostDescribedSends = 3;

std::filesystem::path observer_directory(Call& call) {
  return call.host().run_folder / "files" / "hardhat-sends";
}

/// Returns NODE_OPTIONS as Hardhat would receive it without the observer.
std::string node_options(const Call& call) {
  const Json env = call.options().value("env", Json::object());
  if (env.contains("NODE_OPTIONS")) {
    return string_field(env, "NODE_OPTIONS");
  }
  const char* inherited = std::getenv("NODE_OPTIONS");
  return inherited == nullptr ? "" : inherited;
}

std::string quoted_for_node(const std::string& text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') {
      quoted += '\\';
    }
    quoted += c;
  }
  return quoted + '"';
}

/// "Already known" and "nonce too low" may refer to an earlier copy of the same request.
bool is_rejection(const Json& error) {
  const SendAnswer answer = send_answer(error);
  return answer != SendAnswer::accepted && answer != SendAnswer::known &&
         answer != SendAnswer::too_low && answer != SendAnswer::open;
}

/// Leaves the fields empty that the request does not reveal, as for a chain's own transaction type.
ObservedSend decode_send(const Json& line) {
  ObservedSend send;
  try {
    if (!line.contains("raw")) {
      send.from = eth::checksum_address(eth::parse_address(string_field(line, "from")));
      return send;
    }
    const std::string raw = from_hex(string_field(line, "raw"));
    const auto [transaction, signature] = eth::decode_transaction(raw);
    const Digest digest = keccak256(eth::unsigned_bytes(transaction));
    send.from = eth::checksum_address(eth::recover_address(digest, signature));
    send.hash = "0x" + to_hex(keccak256(raw));
    send.is_creation = transaction.to.empty();
    send.chain_id = transaction.chain_id.text();
    send.nonce = std::strtoull(transaction.nonce.text().c_str(), nullptr, 10);
  } catch (const Error&) {
    return {};
  }
  return send;
}

std::vector<ObservedSend> read_send_log(const std::filesystem::path& file) {
  struct Request {
    ObservedSend send{};
    Json error = Json::value_t::null;  ///< the first one
    bool is_accepted = false;
  };
  std::vector<Request> requests;
  std::map<std::string, std::size_t> positions;
  std::map<std::string, std::uint64_t> blocks;
  std::istringstream lines(read_file(file, kLargestSendLog));
  for (std::string text; std::getline(lines, text);) {
    const Json line = Json::parse(text, nullptr, false);
    const auto position = positions.find(string_field(line, "answer"));
    if (!line.is_object()) {
      requests.emplace_back();  // a damaged line may have been a transaction
    } else if (line.contains("send")) {
      positions[string_field(line, "send")] = requests.size();
      requests.push_back({.send = decode_send(line)});
    } else if (line.value("block", Json()).is_number_unsigned()) {
      blocks[string_field(line, "receipt")] = line.at("block").get<std::uint64_t>();
    } else if (position != positions.end()) {
      Request& request = requests[position->second];
      request.is_accepted = request.is_accepted || line.contains("hash");
      if (request.send.hash.empty()) {
        request.send.hash = string_field(line, "hash");
      }
      if (request.error.is_null()) {
        request.error = line.value("error", Json());
      }
    }
  }
  std::vector<ObservedSend> sends;
  for (Request& request : requests) {
    if (request.is_accepted || !is_rejection(request.error)) {
      request.send.block = blocks[request.send.hash];
      sends.push_back(std::move(request.send));
    }
  }
  return sends;
}

std::string describe_send(const ObservedSend& send) {
  std::string name = send.hash.empty() ? "a transaction" : send.hash;
  if (send.is_creation) {
    name = send.hash.empty() ? "a contract creation" : "the contract creation " + send.hash;
  }
  if (send.nonce) {
    return fmt::format("{} (from {}, nonce {}, chain {})", name, send.from, *send.nonce,
                       send.chain_id);
  }
  return send.from.empty() ? name : fmt::format("{} (from {})", name, send.from);
}

}  // namespace

Json with_send_log(Json intent) {
  intent["sends"] = new_uuid() + ".jsonl";
  return intent;
}

void observe_sends(Call& call, Program& program) {
  const std::filesystem::path directory = std::filesystem::absolute(observer_directory(call));
  const std::filesystem::path script = directory / kObserverScript;
  const std::filesystem::path log = directory / string_field(call.intent(), "sends");
  make_private_directory(directory);
  write_file_atomically(script, embedded_script(kObserverScript));
  write_new_file(log, "");
  program.env.emplace_back("RUNBOOK_HARDHAT_SENDS", log.string());
  program.env.emplace_back("NODE_OPTIONS", fmt::format("{} --require {}", node_options(call),
                                                       quoted_for_node(script.string())));
}

std::vector<ObservedSend> observed_sends(Call& call) {
  const std::filesystem::path log = observer_directory(call) / string_field(call.intent(), "sends");
  return std::filesystem::is_regular_file(log) ? read_send_log(log) : std::vector<ObservedSend>();
}

std::set<std::string> observed_hashes(Call& call) {
  const std::filesystem::path directory = observer_directory(call);
  std::set<std::string> hashes;
  for (const std::string& name : glob_files(directory, "*.jsonl")) {
    for (const ObservedSend& send : read_send_log(directory / name)) {
      hashes.insert(send.hash);
    }
  }
  return hashes;
}

std::uint64_t newest_observed_block(Call& call, const std::string& chain_id) {
  std::uint64_t newest = 0;
  for (const ObservedSend& send : observed_sends(call)) {
    if (send.chain_id == chain_id) {
      newest = std::max(newest, send.block);
    }
  }
  return newest;
}

std::string describe_sends(const std::vector<ObservedSend>& sends) {
  std::vector<std::string> parts;
  for (const ObservedSend& send : sends) {
    if (parts.size() == kMostDescribedSends) {
      return fmt::format("submitted {} and {} more", fmt::join(parts, ", "),
                         sends.size() - parts.size());
    }
    parts.push_back(describe_send(send));
  }
  return fmt::format("submitted {}", fmt::join(parts, ", "));
}

}  // namespace runbook::hardhat
