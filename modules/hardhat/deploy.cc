// hardhat deploy, done once: what an earlier one left open is settled first, and what Hardhat says
// it did is looked up on the chain.

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/file.h"
#include "engine/io/rpc/chain_genesis.h"
#include "modules/declaration.h"
#include "modules/hardhat/deployed.h"
#include "modules/hardhat/pending.h"
#include "modules/hardhat/program.h"
#include "modules/hardhat/proxy.h"
#include "modules/hardhat/sender.h"

namespace runbook::hardhat {

namespace {

constexpr std::chrono::minutes kPatience{10};

/// What hardhat.config said is true for the session: asking takes a second.
struct KnownNetworks {
  std::map<std::string, HardhatNetwork> by_options;
};

Task<HardhatNetwork> known_network(Call& call) {
  auto& known = call.host().of_session<KnownNetworks>().by_options;
  const std::string key = call.options().dump(-1, ' ', false, Json::error_handler_t::replace);
  if (const auto found = known.find(key); found != known.end()) {
    co_return found->second;
  }
  HardhatNetwork network = co_await network_of(call);
  known[key] = network;
  co_return network;
}

/// Others have neither the tasks nor the files of hardhat-deploy 1.
void check_version(const std::filesystem::path& program) {
  const std::filesystem::path package =
      program.parent_path().parent_path() / "hardhat/package.json";
  if (!std::filesystem::exists(package)) {
    return;
  }
  const std::string version =
      parse_json(read_file(package), package.string()).value("version", std::string());
  if (!version.starts_with("2.")) {
    refuse(Code::tool_version,
           fmt::format("hardhat.deploy needs Hardhat 2 with hardhat-deploy 1; {} is Hardhat {}",
                       package.parent_path().string(), version),
           "npm install --save-dev hardhat@2 hardhat-deploy@1");
  }
}

bool removes_stale(const Call& call) {
  return call.text_or("stale", "refuse") == "remove";
}

void check_chain(const Call& call, const Chain& chain) {
  const std::string wanted = std::to_string(call.integer_or("chain_id", 0));
  if (call.has("chain_id") && wanted != chain.id()) {
    refuse(Code::chain_mismatch, fmt::format("network {} is chain {}, but chain {} was expected",
                                             call.text("network"), chain.id(), wanted));
  }
}

/// Why the folder cannot be of this chain; empty = it may be.
Task<std::vector<std::string>> staleness(Call& call, Chain& chain, HardhatNetwork network) {
  const DeploymentsFolder folder(network.deployments);
  const auto id = folder.chain_id();
  if (id && *id != chain.id()) {
    std::vector<std::string> other{fmt::format("{} is for chain {}, but the node serves chain {}",
                                               folder.path().string(), *id, chain.id())};
    co_return other;
  }
  std::vector<Deployment> found = folder.read();
  co_return co_await troubles_of(call, chain, std::move(found), network.artifacts);
}

void refuse_stale(const HardhatNetwork& network, const Chain& chain,
                  const std::vector<std::string>& why) {
  const auto id = DeploymentsFolder(network.deployments).chain_id();
  const Code code =
      id && *id != chain.id() ? Code::chain_mismatch : Code::hardhat_deployment_missing;
  refuse(code,
         fmt::format("{} does not belong to chain {}: {}", network.deployments.string(), chain.id(),
                     fmt::join(why, "; ")),
         "restore the chain, or set stale = \"remove\" to redeploy from scratch",
         {{"deployments", why}});
}

Task<Intent> prepare(Call& call) {
  check_version(hardhat_of(call));
  const HardhatNetwork network = co_await known_network(call);
  Chain chain(call, network.url);
  co_await chain.identify();
  check_chain(call, chain);
  const std::vector<std::string> why = co_await staleness(call, chain, network);
  if (!why.empty() && !removes_stale(call)) {
    refuse_stale(network, chain, why);
  }
  Json intent{{"network", network.name},
              {"chain_id", chain.id()},
              {"genesis", chain.genesis()},
              {"stale", !why.empty()},
              {"again", call.was_begun_before()},
              {"text", fmt::format("hardhat deploy to {}, chain {}", network.name, chain.id())}};
  co_return Intent{std::move(intent), {}};
}

bool is_of(const Json& intent, const Chain& chain) {
  return intent.at("chain_id") == chain.id() &&
         may_be_same_genesis(intent.at("genesis").get<std::string>(), chain.genesis());
}

std::vector<std::string> task_of(const Call& call) {
  std::vector<std::string> task{"deploy"};
  const auto tags = call.options().value("tags", std::vector<std::string>());
  if (!tags.empty()) {
    task.emplace_back("--tags");
    task.push_back(fmt::format("{}", fmt::join(tags, ",")));
  }
  return task;
}

[[noreturn]] void missing(const std::vector<std::string>& what, const std::string& hint) {
  refuse(Code::hardhat_deployment_missing,
         fmt::format("hardhat deploy succeeded, but {}", fmt::join(what, "; ")), hint,
         {{"deployments", what}});
}

void check_expected(const Call& call, const DeploymentsFolder& folder,
                    const std::vector<Deployment>& found) {
  const auto expected = call.options().value("expect", std::vector<std::string>());
  std::vector<std::string> absent;
  for (const std::string& name : expected) {
    if (std::ranges::none_of(found, [&](const Deployment& d) { return d.name == name; })) {
      absent.push_back("saved no deployment of " + name);
    }
  }
  if (!call.has("expect") && found.empty()) {
    absent.push_back("saved no deployment in " + folder.path().string());
  }
  if (!folder.pending().empty()) {
    absent.emplace_back("left pending transactions");
  }
  if (!absent.empty()) {
    missing(
        absent,
        "check the step's log. If the scripts are not meant to save deployments, set expect = {}");
  }
}

std::map<std::string, std::string> addresses_of(const std::vector<Deployment>& deployments) {
  std::map<std::string, std::string> addresses;
  for (const Deployment& deployment : deployments) {
    addresses[deployment.name] = deployment.address();
  }
  return addresses;
}

/// Why Hardhat may have sent what no file tells; empty = it has not.
Task<std::string> doubt(Chain& chain, DeploymentsFolder folder, Json intent) {
  try {
    const Outcome outcome = co_await examine_accounts(chain, std::move(folder), std::move(intent));
    co_return outcome.kind == Outcome::Kind::not_done ? std::string() : outcome.text;
  } catch (const Error& error) {
    co_return "could not check which transactions the deploy's accounts sent: " + error.message;
  }
}

/// A connection that breaks after the node took a creation, and before hardhat-deploy noted it,
/// ends Hardhat like any other failure: its effect is `none` only if the account says so too.
Task<Output> run_deploy(Call& call, Chain& chain, DeploymentsFolder folder) {
  std::optional<Error> failure;  // a coroutine cannot wait inside a handler
  try {
    std::vector<std::string> task = task_of(call);
    co_return co_await run_task(call, std::move(task));
  } catch (const Error& error) {
    failure = error;
  }
  if (failure->effect == EffectDone::none) {
    const std::string why = co_await doubt(chain, std::move(folder), call.intent());
    if (!why.empty()) {
      failure->message += "; " + why;
      failure->with_effect(EffectDone::unknown);
    }
  }
  throw *failure;
}

Task<Json> deploy(Call& call) {
  const HardhatNetwork network = co_await known_network(call);
  const DeploymentsFolder folder(network.deployments);
  Chain chain(call, network.url);
  co_await chain.identify();
  if (!is_of(call.intent(), chain)) {
    refuse(Code::chain_mismatch, "the node's chain changed just before the deploy");
  }
  co_await hold_senders(call, chain, network);
  if (call.intent().at("stale") == true) {
    folder.remove();
  }
  const std::chrono::milliseconds patience = call.duration_or("patience", kPatience);
  const bool was_cut = call.intent().value("again", false) || !folder.pending().empty();
  co_await settle_pending(call, chain, folder, patience);
  if (was_cut) {
    co_await complete_proxies(chain, folder);
  }
  co_await note_nonces(call, chain, network);
  const auto before = addresses_of(folder.read());
  const Output ran = co_await run_deploy(call, chain, folder);
  const std::vector<Deployment> found = folder.read();
  check_expected(call, folder, found);
  const std::vector<std::string> troubles =
      co_await troubles_of(call, chain, found, network.artifacts);
  if (!troubles.empty()) {
    missing(troubles, {});
  }
  co_await check_proxies(chain, found);
  Json contracts = Json::object();
  for (const Deployment& deployment : found) {
    Json result = deployment_result(deployment);
    const auto old = before.find(deployment.name);
    result["new"] = old == before.end() || old->second != deployment.address();
    contracts[deployment.name] = std::move(result);
  }
  co_return Json{{"network", network.name},
                 {"chain_id", chain.number()},
                 {"contracts", std::move(contracts)},
                 {"ms", ran.duration.count()}};
}

Task<Outcome> examine(Call& call) {
  const HardhatNetwork network = co_await known_network(call);
  const DeploymentsFolder folder(network.deployments);
  Chain chain(call, network.url);
  co_await chain.identify();
  const Json intent = call.intents().back();
  if (!is_of(intent, chain)) {
    co_return Outcome::cannot_tell(
        fmt::format("the deploy started on chain {} with genesis {}, but the node serves chain {} "
                    "with genesis {}",
                    intent.at("chain_id").get<std::string>(),
                    intent.at("genesis").get<std::string>(), chain.id(), chain.genesis()));
  }
  const std::vector<std::string> why = co_await staleness(call, chain, network);
  if (!why.empty() && intent.at("stale") == false) {
    co_return Outcome::cannot_tell(
        fmt::format("the chain has changed since the deploy: {}", fmt::join(why, "; ")));
  }
  if (!why.empty()) {
    co_return Outcome::not_done();
  }
  co_return co_await examine_accounts(chain, folder, intent);
}

// Never `done`: whether the scripts had come to their end is not to be seen. What stands is used
// again by the next hardhat deploy, so to run it once more is to go on.
Task<Outcome> probe(Call& call) {
  try {
    co_return co_await examine(call);
  } catch (const Error& error) {
    if (error.code != Code::json_invalid) {
      throw;
    }
    co_return Outcome::cannot_tell(fmt::format("{}; {}", error.message, error.hint));
  }
}

/// The same deploy, whatever node it asks and however its keys are given.
Json identity(Call& call) {
  Json same = Json::object();
  for (const char* key : {"network", "tags", "cwd", "config"}) {
    same[key] = call.options().value(key, Json());
  }
  return same;
}

std::vector<Option> deploy_options() {
  Option network = kNetworkOption;
  network.required = Required::yes;
  network.help = "network name from hardhat.config";
  return {
      network,
      {"tags", Type::strings, Required::no,
       "run only the deploy scripts that have one of these tags"},
      {"expect", Type::strings, Required::no,
       "names of the deployments that must be on the chain after the deploy; by default, at least "
       "one deployment must exist"},
      with_fallback(
          {"stale",
           Type::string,
           Required::no,
           "action to take if the contracts in the deployments directory are not on the chain: "
           "\"refuse\" raises an error, and \"remove\" deletes the directory and redeploys",
           {"refuse", "remove"}},
          "refuse"),
      {"chain_id", Type::integer, Required::no, "expected chain ID; any other chain is rejected"},
      kUrlOption,
      kSenderOption,
      with_fallback({"patience", Type::duration, Required::no,
                     "how long to wait for a pending transaction of an interrupted deploy"},
                    "10m"),
      kEnvOption,
      kCwdOption,
      kConfigOption,
      kTimeoutOption};
}

}  // namespace

Function deploy_function() {
  return {
      .name = "deploy",
      .effect = Effect::once,
      .summary =
          "Runs hardhat deploy (hardhat-deploy). Resolves the pending transactions of an "
          "interrupted deploy first, and verifies the deployments against the chain afterwards.",
      .options = deploy_options(),
      .returns = table_with(
          {{"network", "string"},
           {"chain_id", "integer"},
           {"contracts", "table<string, table>",
            "deployments keyed by name: { address, transaction_hash, block, args, libraries, new "
            "}. The `new` field is false if an existing deployment was reused"},
           {"ms", "integer", "duration in milliseconds"}}),
      .errors = {Code::hardhat_missing, Code::hardhat_config, Code::hardhat_compile_failed,
                 Code::hardhat_unreachable, Code::hardhat_network_unknown, Code::hardhat_compiler,
                 Code::hardhat_prompted, Code::hardhat_deployment_missing, Code::hardhat_failed,
                 Code::tool_version, Code::chain_mismatch, Code::transaction_open,
                 Code::transaction_refused, Code::jsonrpc_error, Code::lock_held,
                 Code::process_timed_out, Code::process_signalled, Code::option_invalid},
      .identity = identity,
      .run = deploy,
      .prepare = prepare,
      .probe = probe,
      .describe = [](Call& call) { return describe_task(call, task_of(call)); }};
}

}  // namespace runbook::hardhat
