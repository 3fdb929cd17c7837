// What Hardhat's plug-ins wrote down. Files only: deploy holds them against the chain.

#include <fmt/core.h>

#include "engine/base/fs/file.h"
#include "modules/declaration.h"
#include "modules/hardhat/deployed.h"
#include "modules/hardhat/ignition.h"
#include "modules/hardhat/network.h"
#include "modules/hardhat/program.h"

namespace runbook::hardhat {

namespace {

Task<Json> deployments(Call& call) {
  const DeploymentsFolder folder(deployments_of(call));
  require_files_on_disk(call, folder.path());
  if (!std::filesystem::is_directory(folder.path())) {
    refuse(Code::file_not_found, fmt::format("{} does not exist", folder.path().string()),
           "set the cwd option to the directory that contains hardhat.config. If nothing is "
           "deployed yet, run: hardhat deploy --network NAME");
  }
  Json contracts = Json::object();
  for (const Deployment& deployment : folder.read()) {
    Json result = deployment_result(deployment);
    if (call.flag("abi")) {
      result["abi"] = deployment.content.value("abi", Json());
    }
    contracts[deployment.name] = std::move(result);
  }
  Json pending = Json::array();
  const Json open = folder.pending();
  for (const auto& [hash, entry] : open.items()) {
    pending.push_back({{"hash", hash}, {"name", entry.value("name", Json())}});
  }
  const auto id = folder.chain_id();
  co_return Json{{"chain_id", id ? Json(std::stoull(*id)) : Json()},
                 {"contracts", std::move(contracts)},
                 {"pending", std::move(pending)}};
}

/// The deployment's id, or that of the only one.
std::filesystem::path ignition_folder(Call& call) {
  const std::filesystem::path all = project_of(call) / "ignition/deployments";
  require_files_on_disk(call, all);
  if (call.has("deployment")) {
    return all / call.text("deployment");
  }
  std::vector<std::filesystem::path> found;
  if (std::filesystem::is_directory(all)) {
    for (const auto& entry : std::filesystem::directory_iterator(all)) {
      found.push_back(entry.path());
    }
  }
  if (found.size() != 1) {
    refuse(found.empty() ? Code::file_not_found : Code::option_missing,
           fmt::format("{} has {} deployments", all.string(), found.size()),
           "select one, such as deployment = \"chain-1\"");
  }
  return found.front();
}

Task<Json> ignition(Call& call) {
  const std::filesystem::path folder = ignition_folder(call);
  const std::filesystem::path journal = folder / "journal.jsonl";
  Json state = ignition_state(read_file(journal), journal.string());
  state["deployment"] = folder.filename().string();
  const std::filesystem::path addresses = folder / "deployed_addresses.json";
  state["contracts"] = std::filesystem::exists(addresses)
                           ? parse_json(read_file(addresses), addresses.string())
                           : Json::object();
  Json open = Json::array();
  for (const auto& [id, future] : state.at("futures").items()) {
    if (future.value("state", "") == "open") {
      open.push_back(id);
    }
  }
  state["open"] = std::move(open);
  co_return state;
}

Function deployments_function() {
  Option network = kNetworkOption;
  network.required = Required::yes;
  network.help = "network name, which is the name of a subdirectory of deployments/";
  return {.name = "deployments",
          .effect = Effect::read,
          .summary = "Reads the deployments that hardhat-deploy saved for a network.",
          .options = {network,
                      {"abi", Type::boolean, Required::no, "include the ABI of each contract"},
                      kCwdOption},
          .returns =
              table_with({{"chain_id", "integer?", "nil if there is no .chain or .chainId file"},
                          {"contracts", "table<string, table>",
                           "deployments keyed by name: { address, transaction_hash, block, args, "
                           "libraries, abi }"},
                          {"pending", "table[]", "pending transactions: list of { hash, name }"}}),
          .errors = {Code::file_not_found, Code::file_unreadable, Code::json_invalid,
                     Code::hardhat_deployment_missing},
          .is_local = true,
          .run = deployments};
}

Function ignition_function() {
  return {.name = "ignition",
          .effect = Effect::read,
          .summary = "Reads the journal of a Hardhat Ignition deployment.",
          .options = {{"deployment", Type::string, Required::no,
                       "deployment ID, such as \"chain-1\"; default: the only deployment"},
                      kCwdOption},
          .returns = table_with(
              {{"deployment", "string", "deployment ID"},
               {"chain_id", "integer?", "nil if the Ignition journal does not record it"},
               {"contracts", "table<string, string>", "addresses keyed by \"Module#Name\""},
               {"futures", "table<string, table>",
                "Ignition futures keyed by ID: { state, from, address, error, transactions = { { "
                "hash, nonce, block } } }. The state is \"ok\", \"failed\", \"held\" or \"open\""},
               {"open", "string[]", "IDs of the Ignition futures whose state is \"open\""}}),
          .errors = {Code::file_not_found, Code::file_unreadable, Code::json_invalid,
                     Code::option_missing},
          .is_local = true,
          .run = ignition};
}

}  // namespace

std::vector<Function> reading_functions() {
  return {deployments_function(), ignition_function()};
}

}  // namespace runbook::hardhat
