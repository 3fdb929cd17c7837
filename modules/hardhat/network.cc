#include "modules/hardhat/network.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/hash.h"
#include "modules/hardhat/program.h"

namespace runbook::hardhat {

const Option kUrlOption{.name = "url",
                        .type = Type::url,
                        .help =
                            "JSON-RPC endpoint used to verify the deployments; default: read from "
                            "hardhat.config on each call"};
const Option kSenderOption{
    .name = "sender",
    .type = Type::string,
    .help =
        "deployer account; default: the network's account. The account is locked during the deploy "
        "so that no other run sends from it. If the network has several accounts and this option "
        "is omitted, runbook locks none of them, but checks the transactions of all of them after "
        "an interruption"};

namespace {

constexpr std::string_view kMark = "@network ";
constexpr std::string_view kAsk = R"js(
const { network, config } = require("hardhat");
network.provider.request({ method: "eth_accounts" }).then((accounts) =>
  process.stdout.write("\n@network " + JSON.stringify({
    url: network.config.url, accounts,
    deployments: config.paths.deployments, artifacts: config.paths.artifacts }) + "\n"));
)js";

std::string lower_address(std::string text) {
  if (text.size() != 42 || text.substr(0, 2) != "0x" ||
      !std::all_of(text.begin() + 2, text.end(), is_hex_digit)) {
    refuse(Code::address_invalid, fmt::format("sender: \"{}\" is not an address", text));
  }
  return "0x" + to_hex(from_hex(text));
}

Json told(const std::string& out) {
  const std::size_t at = out.rfind(kMark);
  if (at == std::string::npos) {
    refuse(Code::hardhat_config,
           "hardhat.config exited before the network configuration could be read");
  }
  const std::string_view line = std::string_view(out).substr(at + kMark.size());
  return parse_json(line.substr(0, line.find('\n')),
                    "the network configuration from hardhat.config");
}

std::filesystem::path or_default(const Json& told, const char* key, std::filesystem::path path) {
  const Json value = told.value(key, Json());
  return value.is_string() ? std::filesystem::path(value.get<std::string>()) : std::move(path);
}

/// As Hardhat's own program does, its register loads a configuration in TypeScript.
Task<Json> ask_hardhat(Call& call) {
  Program node{.argv = {"node", "-r", "hardhat/register", "-e", std::string(kAsk)},
               .name = "network",
               .env = {{"HARDHAT_NETWORK", call.text("network")}},
               .is_logged = false};
  if (call.has("config")) {
    node.env.emplace_back("HARDHAT_CONFIG", call.text("config"));
  }
  const Output ran = co_await run_program(call, std::move(node));
  co_return told(ran.out);
}

std::vector<std::string> accounts_of(Call& call, const Json& told) {
  if (call.has("sender")) {
    return {lower_address(call.text("sender"))};
  }
  std::vector<std::string> accounts;
  for (const Json& account : told.at("accounts")) {
    accounts.push_back(lower_address(account.get<std::string>()));
  }
  return accounts;
}

}  // namespace

std::filesystem::path deployments_of(Call& call) {
  return project_of(call) / "deployments" / call.text("network");
}

Task<HardhatNetwork> network_of(Call& call) {
  Json told = Json::object();
  if (!call.has("url") || !call.has("sender")) {
    told = co_await ask_hardhat(call);
  }
  if (!call.has("url") && !told.value("url", Json()).is_string()) {
    refuse(Code::hardhat_network_unknown,
           fmt::format("network {} has no url: its deployments are lost when Hardhat exits",
                       call.text("network")),
           "start a node with hardhat.node, and use a network that has the node's url");
  }
  const std::filesystem::path project = project_of(call);
  co_return HardhatNetwork{
      .name = call.text("network"),
      .url = call.has("url") ? call.text("url") : told.at("url").get<std::string>(),
      .deployments =
          or_default(told, "deployments", project / "deployments") / call.text("network"),
      .artifacts = or_default(told, "artifacts", project / "artifacts"),
      .accounts = accounts_of(call, told)};
}

}  // namespace runbook::hardhat
