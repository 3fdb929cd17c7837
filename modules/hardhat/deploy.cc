// hardhat deploy, done once: what an earlier one left open is settled first, and what Hardhat says
// it did is looked up on the chain.

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "engine/base/text/suggestion.h"
#include "modules/declaration.h"
#include "modules/hardhat/deployed.h"
#include "modules/hardhat/observed_sends.h"
#include "modules/hardhat/pending.h"
#include "modules/hardhat/program.h"
#include "modules/hardhat/proxy.h"
#include "modules/hardhat/rocketh.h"
#include "modules/hardhat/sender.h"
#include "modules/hardhat/sent_transactions.h"

namespace runbook::hardhat {

namespace {

constexpr std::chrono::minutes kPatience{10};

constexpr const char* kCorrectTheFiles =
    "correct the address or the artifact in the file NAME.json of each listed deployment, and in "
    "the script that saves it";

/// Hardhat 2 works with hardhat-deploy 1, and Hardhat 3 with hardhat-deploy 2.
bool uses_rocketh(Call& call) {
  return hardhat_version(call).starts_with("3.");
}

void check_version(Call& call) {
  const std::string version = hardhat_version(call);
  if (!version.empty() && !version.starts_with("2.") && !uses_rocketh(call)) {
    refuse(Code::tool_version,
           fmt::format("hardhat.deploy needs Hardhat 2 or 3; {} is Hardhat {}", hardhat_of(call),
                       version),
           "run the deploy task with hardhat.task");
  }
}

bool removes_stale(const Call& call) {
  return call.text_or("stale", "refuse") == "remove";
}

/// hardhat-deploy ignores a tag that no script has. It splits its argument at commas.
void check_tags(const Call& call, const HardhatNetwork& network) {
  if (!network.tags) {
    return;
  }
  for (const std::string& list : call.options().value("tags", std::vector<std::string>())) {
    std::istringstream tags(list);
    for (std::string tag; std::getline(tags, tag, ',');) {
      if (std::ranges::count(*network.tags, tag) == 0) {
        refuse(Code::option_invalid,
               fmt::format("no deploy script has the tag \"{}\"{}", tag,
                           did_you_mean(tag, *network.tags)),
               "correct or remove the tag, then runbook resume");
      }
    }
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
  const std::vector<Deployment> all = DeploymentsFolder(network.deployments).read();
  if (code != Code::chain_mismatch &&
      std::ranges::count_if(all, &Deployment::was_deployed) > std::ssize(why)) {
    refuse(code,
           fmt::format("{}, although the other deployments in {} match the chain",
                       fmt::join(why, "; "), network.deployments.string()),
           kCorrectTheFiles, {{"deployments", why}});
  }
  refuse(code,
         fmt::format("{} does not belong to chain {}: {}", network.deployments.string(), chain.id(),
                     fmt::join(why, "; ")),
         "restore the chain, or set stale = \"remove\" to redeploy from scratch",
         {{"deployments", why}});
}

Task<Intent> prepare(Call& call) {
  check_version(call);
  forget_network(call);
  const HardhatNetwork network = co_await network_of(call);
  check_tags(call, network);
  Chain chain(call, network.url);
  co_await chain.identify();
  chain.check_id();
  const std::vector<std::string> why = co_await staleness(call, chain, network);
  if (!why.empty() && !removes_stale(call)) {
    refuse_stale(network, chain, why);
  }
  Json intent = deploy_intent(call, chain);
  intent["network"] = network.name;
  intent["stale"] = !why.empty();
  intent["again"] = call.was_begun_before();
  intent["text"] = fmt::format("hardhat deploy to {}, chain {}", network.name, chain.id());
  inherit_nonces(call, chain, intent);
  co_return Intent{std::move(intent), {}};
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

Task<Outcome> examine_folder(Call& call, Chain& chain, DeploymentsFolder folder) {
  co_await chain.catch_up(newest_observed_block(call, chain.id()));
  DeployRecords records = read_deploy_records(folder, call.flag("idempotent"));
  if (records.are_calls_guarded) {  // hardhat-upgrades deploys implementations without saving them
    const std::vector<Deployment> saved = folder.read();
    for (const Deployment& deployment : saved) {
      const std::string code = co_await chain.code(deployment.address());
      const std::string delegate = co_await delegate_of(chain, deployment.address(), code);
      records.contracts.insert(delegate);
    }
  }
  chain.add_candidates(observed_hashes(call));
  Outcome outcome = co_await examine_accounts(call, chain, std::move(records));
  if (outcome.kind == Outcome::Kind::cannot_tell && !call.flag("idempotent")) {
    outcome.text +=
        ". If the scripts check the chain before each call and transfer, use hardhat.deploy { "
        "idempotent = true }";
  }
  co_return outcome;
}

/// Runs the scripts and verifies what they saved. A failure of either leads to another run of the
/// scripts, so its effect is `none` only if the accounts' transactions confirm that.
Task<Output> run_deploy(Call& call, Chain& chain, HardhatNetwork network) {
  const DeploymentsFolder folder(network.deployments);
  std::optional<Error> failure;  // a coroutine cannot wait inside a handler
  try {
    Program program = task_program(call, task_of(call));
    if (uses_rocketh(call)) {
      program.argv.emplace_back("--skip-prompts");
    }
    observe_sends(call, program);
    const Output ran = co_await run_program(call, std::move(program));
    co_await chain.require_block(newest_observed_block(call, chain.id()));
    const std::vector<Deployment> found = folder.read();
    check_expected(call, folder, found);
    const std::vector<std::string> troubles =
        co_await troubles_of(call, chain, found, network.artifacts);
    if (!troubles.empty()) {
      missing(troubles, kCorrectTheFiles);
    }
    co_await check_proxies(chain, found);
    co_return ran;
  } catch (const Error& error) {
    if (error.code == Code::process_timed_out || error.code == Code::process_signalled) {
      throw;
    }
    failure = error;
  }
  Task<Outcome> examination = examine_folder(call, chain, folder);
  const Error judged = co_await judge_failure(*failure, std::move(examination));
  if (failure->effect == EffectDone::unknown && judged.effect == EffectDone::none) {
    co_await request_recheck(call);  // a gateway may still forward the transaction
  }
  throw Error(judged);
}

Task<void> finish_earlier_deploy(Call& call, Chain& chain, const DeploymentsFolder& folder) {
  const std::chrono::milliseconds patience = call.duration_or("patience", kPatience);
  if (uses_rocketh(call)) {
    if (!folder.chain_id() && folder.read().empty()) {
      folder.ensure_chain_id(chain.id());  // rocketh rejects a folder that has only our backups
    }
    co_await await_rocketh_pending(call, chain, folder, patience);
    co_return;
  }
  const bool was_cut = call.intent().value("again", false) || !folder.pending().empty();
  co_await settle_pending(call, chain, folder, patience);
  if (was_cut) {
    co_await complete_proxies(chain, folder);
  }
}

Task<Json> deploy_to(Call& call, HardhatNetwork network) {
  const DeploymentsFolder folder(network.deployments);
  Chain chain(call, network.url);
  co_await chain.identify();
  if (!chain.is_chain_of(call.intent())) {
    refuse(Code::chain_mismatch, "the node's chain changed just before the deploy");
  }
  std::vector<std::string> warnings;
  if (call.intent().contains("nonces")) {
    const Outcome earlier = co_await examine_folder(call, chain, folder);
    require_nothing_unrecorded(earlier);
  }
  co_await hold_senders(call, chain, network);
  if (call.intent().at("stale") == true) {
    warnings.push_back("moved the stale deployments to " + folder.move_aside().string());
  }
  co_await finish_earlier_deploy(call, chain, folder);
  co_await note_nonces(call, chain, network);
  const auto before = addresses_of(folder.read());
  const Output ran = co_await run_deploy(call, chain, network);
  if (ran.out.find("Please execute the following") != std::string::npos) {
    warnings.emplace_back(
        "a deploy script left a transaction for another signer, such as a multisig; see \"Please "
        "execute the following\" in the step's log");
  }
  const std::vector<Deployment> found = folder.read();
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
                 {"warnings", warnings},
                 {"ms", ran.duration.count()}};
}

Task<Json> deploy(Call& call) {
  const HardhatNetwork network = co_await network_of(call);
  Task<Json> work = deploy_to(call, network);
  co_return co_await run_and_record(call, network.deployments, std::move(work));
}

Task<Outcome> examine(Call& call) {
  const HardhatNetwork network = co_await network_of(call);
  const DeploymentsFolder folder(network.deployments);
  Chain chain(call, network.url);
  co_await chain.identify();
  const Json intent = call.intents().back();
  if (!chain.is_chain_of(intent)) {
    co_return Outcome::cannot_tell(chain.difference_from(intent));
  }
  const std::vector<std::string> why = co_await staleness(call, chain, network);
  if (!why.empty() && intent.at("stale") == false) {
    co_return Outcome::cannot_tell(
        fmt::format("the deployment files do not match the chain: {}", fmt::join(why, "; ")));
  }
  co_return co_await examine_folder(call, chain, folder);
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
       "run only the deploy scripts that have one of these tags; an unknown tag is an error"},
      {"expect", Type::strings, Required::no,
       "names of the deployments that must be on the chain after the deploy; by default, at least "
       "one deployment must exist"},
      with_fallback(
          {"stale",
           Type::string,
           Required::no,
           "action to take if the contracts in the deployments directory are not on the chain: "
           "\"refuse\" raises an error, and \"remove\" moves the files to a backup and redeploys",
           {"refuse", "remove"}},
          "refuse"),
      {"idempotent", Type::boolean, Required::no,
       "true: the scripts check the chain before each call and transfer, so they may run again "
       "after an interruption. An unrecorded contract creation still needs a decision"},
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
          "Runs hardhat deploy (hardhat-deploy 1 or 2). Resolves the pending transactions of an "
          "interrupted deploy first, and verifies the deployments against the chain afterwards.",
      .options = deploy_options(),
      .returns = table_with(
          {{"network", "string"},
           {"chain_id", "integer"},
           {"contracts", "table<string, table>",
            "deployments keyed by name: { address, transaction_hash, block, args, libraries, new "
            "}. The `new` field is false if an existing deployment was reused"},
           {"warnings", "string[]?",
            "moved files, and transactions that were left for another signer"},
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
      // Never `done`: the files do not show whether the scripts ran to their end.
      .probe = [](Call& call) { return probe_deploy(examine(call)); },
      .describe = [](Call& call) { return describe_task(call, task_of(call)); },
      .role = CallRole::convergent};
}

}  // namespace runbook::hardhat
