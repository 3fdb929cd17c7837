#include "modules/hardhat/network.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/numbers/hash.h"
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

struct KnownNetworks {
  std::map<std::string, Json> by_options;
};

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

std::string network_key(const Call& call) {
  return call.options().dump(-1, ' ', false, Json::error_handler_t::replace);
}

/// Otherwise only its directories matter, and it may work only in Hardhat's CLI, for example
/// because it reads the command line.
bool needs_configuration(Call& call) {
  return !call.has("url") || !call.has("sender") || call.has("module") ||
         hardhat_version(call).starts_with("3.");
}

Task<Json> cached_network(Call& call) {
  auto& known = call.host().of_session<KnownNetworks>().by_options;
  const std::string key = network_key(call);
  if (!known.contains(key)) {
    const char* paths = call.has("module") ? "ignition" : "deploy";
    std::string wanted = call.has("tags") ? "tags" : paths;
    Json network = Json::object();
    try {
      network = co_await read_network(call, std::move(wanted));
    } catch (const Error& error) {
      if (error.transient || call.has("tags") || needs_configuration(call)) {
        throw;
      }
      call.notice("hardhat.deploy assumes the default directories: " + error.message);
    }
    known[key] = std::move(network);
  }
  co_return known.at(key);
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

Task<Json> read_network(Call& call, std::string wanted) {
  const bool is_3 = hardhat_version(call).starts_with("3.");
  Program node{
      .argv = {"node", "-e", embedded_script("read_network.cjs"), is_3 ? "3" : "2", wanted},
      .name = "network",
      .is_logged = false};
  if (call.has("url") && call.has("sender")) {  // the configured URL need not respond
    node.argv.push_back(lower_address(call.text("sender")));
  }
  if (!is_3) {  // loads a configuration in TypeScript, as Hardhat's CLI does
    node.argv.insert(node.argv.begin() + 1, {"-r", "hardhat/register"});
  }
  if (call.has("network")) {
    node.env.emplace_back("HARDHAT_NETWORK", call.text("network"));
  }
  if (call.has("config")) {
    node.env.emplace_back("HARDHAT_CONFIG", call.text("config"));
  }
  if (wanted == "ignition") {
    node.env.emplace_back("RUNBOOK_IGNITION_MODULE", call.text("module"));
    if (call.has("parameters_file")) {
      node.env.emplace_back("RUNBOOK_IGNITION_PARAMETERS", call.text("parameters_file"));
    }
  }
  try {
    const Output ran = co_await run_program(call, std::move(node));
    co_return told(ran.out);
  } catch (Error& error) {
    throw error.with_effect(EffectDone::none);
  }
}

void forget_network(Call& call) {
  call.host().of_session<KnownNetworks>().by_options.erase(network_key(call));
}

std::filesystem::path deployments_of(Call& call) {
  return project_of(call) / "deployments" / call.text("network");
}

Task<HardhatNetwork> network_of(Call& call) {
  Json told = Json::object();
  if (needs_configuration(call) || !hardhat_version(call).empty()) {
    told = co_await cached_network(call);
  }
  if (!call.has("url") && !told.value("url", Json()).is_string()) {
    refuse(Code::hardhat_network_unknown,
           fmt::format("network {} has no url: its deployments are lost when Hardhat exits",
                       call.text("network")),
           "start a node with hardhat.node, and use a network that has the node's url");
  }
  const std::filesystem::path project = project_of(call);
  HardhatNetwork network{
      .name = call.text("network"),
      .url = call.has("url") ? call.text("url") : told.at("url").get<std::string>(),
      .deployments =
          or_default(told, "deployments", project / "deployments") / call.text("network"),
      .artifacts = or_default(told, "artifacts", project / "artifacts"),
      .accounts = accounts_of(call, told),
      .ignition = or_default(told, "ignition", project / "ignition"),
      .cache = or_default(told, "cache", project / "cache")};
  if (told.contains("tags")) {
    network.tags = told.at("tags").get<std::vector<std::string>>();
  }
  network.parameters = told.value("parameters", Json());
  co_return network;
}

}  // namespace runbook::hardhat
