#include "modules/hardhat/deployments.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "modules/hardhat/raw_transaction.h"
#include "modules/hardhat/rocketh.h"

namespace runbook::hardhat {

namespace {

constexpr int kReadableByAll = 0644;
/// What hardhat-deploy keeps of what it noted before the transaction was mined.
constexpr const char* kKept[] = {"abi",      "args",          "linkedData",        "solcInputHash",
                                 "metadata", "bytecode",      "deployedBytecode",  "libraries",
                                 "facets",   "execute",       "history",           "devdoc",
                                 "userdoc",  "storageLayout", "methodIdentifiers", "gasEstimates"};
constexpr std::size_t kMostBytes = std::size_t{64} << 20;

/// Hardhat writes its files in place: one that was cut off is not JSON.
Json read_json(const std::filesystem::path& path) {
  try {
    return parse_json(read_file(path, kMostBytes), path.string());
  } catch (Error& error) {
    if (error.code == Code::json_invalid) {
      error.hint =
          "check the account's latest transactions on the chain, then repair or remove the file";
    }
    throw error.with_effect(EffectDone::none);
  }
}

/// By name, read from where the compiler left places for their addresses.
Json linked_libraries(const Json& deployment) {
  constexpr std::size_t kAddressDigits = 40;
  const std::string code = deployment.value("bytecode", std::string());
  const Json references = deployment.value("linkReferences", Json::object());
  Json libraries = Json::object();
  for (const Json& source : references) {
    for (const auto& [name, places] : source.items()) {
      const std::size_t at = 2 + 2 * places.at(0).at("start").get<std::size_t>();
      libraries[name] = checksummed("0x" + code.substr(at, kAddressDigits));
    }
  }
  return libraries;
}

/// Like hardhat-deploy, keeps the mode of an existing file.
void write_keeping_mode(const std::filesystem::path& file, std::string_view content) {
  std::error_code missing;
  const std::filesystem::file_status old = std::filesystem::status(file, missing);
  write_file_atomically(file, content,
                        missing ? kReadableByAll : static_cast<int>(old.permissions()));
}

/// What the compiler was given: explorers verify a contract by it.
void keep_input(const std::filesystem::path& folder, const Json& deployment) {
  const Json hash = deployment.value("solcInputHash", Json());
  const Json input = deployment.value("solcInput", Json());
  if (hash.is_string() && input.is_string()) {
    std::filesystem::create_directories(folder);
    write_keeping_mode(folder / (hash.get<std::string>() + ".json"), input.get<std::string>());
  }
}

}  // namespace

std::string Deployment::address() const {
  return content.at("address").get<std::string>();
}

bool Deployment::was_deployed() const {
  return content.contains("transactionHash") || !code().empty();
}

std::string Deployment::code() const {
  if (content.contains("implementation")) {
    return {};
  }
  const Json code = content.value("deployedBytecode", Json());
  return code.is_string() ? code.get<std::string>() : std::string();
}

std::vector<Deployment> DeploymentsFolder::read() const {
  std::vector<Deployment> found;
  if (!std::filesystem::is_directory(path_)) {
    return found;
  }
  for (const std::string& file : glob_files(path_, "*.json")) {
    if (file.front() == '.') {
      continue;
    }
    Deployment deployment{std::filesystem::path(file).stem().string(), read_json(path_ / file)};
    if (!deployment.content.is_object() ||
        !deployment.content.value("address", Json()).is_string()) {
      refuse(Code::hardhat_deployment_missing,
             fmt::format("{} contains no address", (path_ / file).string()),
             "remove or restore the file");
    }
    deployment.content = from_rocketh_deployment(std::move(deployment.content));
    found.push_back(std::move(deployment));
  }
  return found;
}

std::optional<std::string> DeploymentsFolder::chain_id() const {
  const bool is_rocketh = std::filesystem::exists(path_ / ".chain");
  const std::filesystem::path file = path_ / (is_rocketh ? ".chain" : ".chainId");
  if (!std::filesystem::exists(file)) {
    return std::nullopt;
  }
  std::string text = is_rocketh ? string_field(read_json(file), "chainId") : read_file(file);
  text.erase(std::remove_if(text.begin(), text.end(), [](char c) { return c < '0' || c > '9'; }),
             text.end());
  constexpr std::size_t kDigitsThatFit = 18;
  if (text.empty() || text.size() > kDigitsThatFit) {
    refuse(Code::json_invalid, fmt::format("{} does not contain a chain ID", file.string()));
  }
  return text;
}

void DeploymentsFolder::ensure_chain_id(const std::string& id) const {
  if (std::filesystem::exists(path_) && !std::filesystem::exists(path_ / ".chainId")) {
    write_file_atomically(path_ / ".chainId", id, kReadableByAll);
  }
}

Json DeploymentsFolder::pending() const {
  if (std::filesystem::exists(path_ / kRockethPendingFile)) {
    return from_rocketh_pending(read_json(path_ / kRockethPendingFile));
  }
  const std::filesystem::path file = path_ / ".pendingTransactions";
  if (!std::filesystem::exists(file)) {
    return Json::object();
  }
  Json pending = read_json(file);
  if (!pending.is_object() ||
      std::ranges::any_of(pending, [](const Json& entry) { return !entry.is_object(); })) {
    refuse(Code::json_invalid,
           fmt::format("{} is not a valid list of pending transactions", file.string()));
  }
  return pending;
}

void DeploymentsFolder::write_pending(const Json& pending) const {
  const std::filesystem::path file = path_ / ".pendingTransactions";
  if (pending.empty()) {
    std::filesystem::remove(file);
  } else {
    write_keeping_mode(file, pending.dump(2));
  }
}

void DeploymentsFolder::write(const std::string& name, const Json& deployment, const Json& receipt,
                              const std::string& chain_id) const {
  Json content{{"address", receipt.at("contractAddress")},
               {"receipt", receipt},
               {"transactionHash", receipt.at("transactionHash")}};
  for (const char* key : kKept) {
    if (deployment.contains(key)) {
      content[key] = deployment.at(key);
    }
  }
  if (const Json libraries = linked_libraries(deployment); !libraries.empty()) {
    content["libraries"] = libraries;
  }
  ensure_chain_id(chain_id);
  save(name, std::move(content));
  keep_input(path_ / "solcInputs", deployment);
}

void DeploymentsFolder::save(const std::string& name, Json content) const {
  const std::filesystem::path file = path_ / (name + ".json");
  const Json old = std::filesystem::exists(file) ? read_json(file) : Json::object();
  content["numDeployments"] = old.empty() ? 1 : old.value("numDeployments", 1) + 1;
  write_keeping_mode(file, content.dump(2));
}

std::filesystem::path DeploymentsFolder::move_aside() const {
  namespace fs = std::filesystem;
  fs::path aside = path_ / ".stale-1";
  for (int number = 2; !fs::create_directories(aside); ++number) {
    aside = path_ / fmt::format(".stale-{}", number);
  }
  const std::vector<fs::path> files(fs::directory_iterator(path_), fs::directory_iterator{});
  for (const fs::path& file : files) {
    if (!file.filename().string().starts_with(".stale-")) {
      fs::rename(file, aside / file.filename());
    }
  }
  return aside;
}

}  // namespace runbook::hardhat
