// hardhat.ignition_deploy. Ignition continues from its journal, so the call resumes by starting it
// again, once the journal agrees with the chain.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "engine/base/text/shown_text.h"
#include "engine/base/text/suggestion.h"
#include "modules/declaration.h"
#include "modules/hardhat/ignition_recovery.h"
#include "modules/hardhat/observed_sends.h"
#include "modules/hardhat/program.h"
#include "modules/hardhat/raw_transaction.h"
#include "modules/hardhat/sender.h"

namespace runbook::hardhat {

namespace {

constexpr std::chrono::minutes kIgnitionPatience{10};
constexpr std::chrono::seconds kIgnitionPause{5};

/// Converts a value from stored form. Ignition reads "123n" as a bigint. `depth` is 0 for the
/// option.
Json ignition_value(const Json& value, int depth) {
  if (depth > 1 && value.is_object() && value.empty()) {
    return Json::array();  // Solidity has no empty structs
  }
  if (value.contains("$list")) {
    return ignition_value(value.at("$list").at("values"), depth);
  }
  if (value.contains("$bigint")) {
    const std::string digits = string_field(value, "$bigint");
    return digits.starts_with('-') ? digits : digits + "n";
  }
  Json converted = value.is_object() ? Json::object() : value;
  if (value.is_object()) {
    for (const auto& [key, part] : value.items()) {
      converted[key.starts_with("$$") ? key.substr(1) : key] = ignition_value(part, depth + 1);
    }
  } else if (value.is_array()) {
    std::transform(value.begin(), value.end(), converted.begin(),
                   [depth](const Json& part) { return ignition_value(part, depth + 1); });
  }
  return converted;
}

void check_ignition_parameters(const Call& call) {
  const Json parameters = call.options().value("parameters", Json::object());
  if (!std::all_of(parameters.begin(), parameters.end(),
                   [](const Json& one) { return one.is_object() && !one.contains("$bigint"); })) {
    refuse(Code::option_invalid, "parameters must be keyed by module ID",
           "parameters = { TokenModule = { supply = 1000 } }");
  }
  if (call.has("parameters") && call.has("parameters_file")) {
    refuse(Code::option_invalid,
           "the options parameters and parameters_file are mutually exclusive");
  }
  if (call.holds_secret(parameters.dump(-1, ' ', false, Json::error_handler_t::replace))) {
    refuse(Code::secret_in_arguments, "parameters contains a secret",
           "remove it: Ignition writes parameters to its journal and to the chain");
  }
}

using ParameterNames = std::map<std::string, std::vector<std::string>>;  ///< by module ID

ParameterNames given_parameters(const Call& call, const HardhatNetwork& network) {
  if (!call.has("parameters")) {
    return network.parameters.at("file").get<ParameterNames>();
  }
  ParameterNames given;
  const Json parameters = ignition_value(call.options().at("parameters"), 0);
  for (const auto& module : parameters.items()) {
    std::vector<std::string>& names = given[module.key()];
    for (const auto& parameter : module.value().items()) {
      names.push_back(parameter.key());
    }
  }
  return given;
}

/// Ignition ignores unknown names, and deploys the defaults. Parameters of other modules are
/// allowed, because deployments often share one file.
void check_parameters_are_read(const Call& call, const HardhatNetwork& network) {
  if (network.parameters.is_null()) {
    return;
  }
  const ParameterNames given = given_parameters(call, network);
  const auto global = given.find("$global");
  std::vector<std::string> readers;
  bool has_match = given.empty();
  for (const auto& [id, read] : network.parameters.at("read").get<ParameterNames>()) {
    if (!read.empty()) {
      readers.push_back(id);
    }
    has_match =
        has_match || given.contains(id) ||
        (global != given.end() && std::ranges::find_first_of(read, global->second) != read.end());
    for (const std::string& name : given.contains(id) ? given.at(id) : std::vector<std::string>()) {
      if (std::ranges::count(read, name) == 0) {
        refuse(Code::option_invalid,
               fmt::format("the Ignition module {} does not read the parameter \"{}\"{}", id, name,
                           did_you_mean(name, read)),
               "correct or remove the parameter, then runbook resume");
      }
    }
  }
  if (!has_match && !readers.empty()) {
    refuse(
        Code::option_invalid,
        fmt::format("none of the parameters belongs to a module of {}, which would use its "
                    "defaults",
                    call.text("module")),
        fmt::format("key the parameters by one of these module IDs: {}", fmt::join(readers, ", ")));
  }
}

std::vector<std::string> ignition_task(const Call& call) {
  std::vector<std::string> task{"ignition", "deploy", call.text("module")};
  for (const auto& [option, flag] :
       {std::pair("deployment", "--deployment-id"), std::pair("sender", "--default-sender"),
        std::pair("strategy", "--strategy"), std::pair("parameters_file", "--parameters")}) {
    if (call.has(option)) {
      task.emplace_back(flag);
      task.push_back(call.text(option));
    }
  }
  if (call.has("parameters")) {
    task.emplace_back("--parameters");
    task.push_back(ignition_value(call.options().at("parameters"), 0)
                       .dump(-1, ' ', false, Json::error_handler_t::replace));
  }
  return task;
}

std::filesystem::path ignition_directory(const Call& call, const HardhatNetwork& network,
                                         const Chain& chain) {
  return network.ignition / "deployments" / call.text_or("deployment", "chain-" + chain.id());
}

Task<Intent> prepare_ignition(Call& call) {
  check_ignition_parameters(call);
  forget_network(call);
  const HardhatNetwork network = co_await network_of(call);
  check_parameters_are_read(call, network);
  Chain chain(call, network.url);
  co_await chain.identify();
  chain.check_id();
  Json intent = deploy_intent(call, chain);
  intent["text"] =
      fmt::format("deploy {} to {}, chain {}", call.text("module"), network.name, chain.id());
  if (!IgnitionJournal(ignition_directory(call, network, chain)).exists()) {
    inherit_nonces(call, chain, intent);
  }
  co_return Intent{std::move(intent), {}};
}

Task<Outcome> examine_ignition(Call& call) {
  const HardhatNetwork network = co_await network_of(call);
  Chain chain(call, network.url);
  co_await chain.identify();
  if (!chain.is_chain_of(call.intent())) {
    co_return Outcome::cannot_tell(chain.difference_from(call.intent()));
  }
  IgnitionJournal journal(ignition_directory(call, network, chain));
  co_await chain.catch_up(
      std::max(journal.newest_block(), newest_observed_block(call, chain.id())));
  chain.add_candidates(observed_hashes(call));
  const Outcome outcome = co_await journal.reconcile(chain);
  if (outcome.kind != Outcome::Kind::not_done) {
    co_return outcome;
  }
  DeployRecords records = journal.records();
  for (const std::string& account : network.accounts) {
    records.journaled_accounts.insert(checksummed(account));
  }
  co_return co_await examine_accounts(call, chain, std::move(records));
}

/// Returns not_done once Ignition may start.
Task<Outcome> repair_journal(Call& call, Chain& chain, const HardhatNetwork& network) {
  IgnitionJournal journal(ignition_directory(call, network, chain));
  const bool is_of_chain = co_await journal.protect(chain, network.cache);
  if (!is_of_chain) {
    co_return Outcome::not_done();  // Ignition deletes it
  }
  co_await journal.verify(chain);
  chain.add_candidates(observed_hashes(call));
  const Outcome outcome = co_await journal.reconcile(chain);
  journal.save_repairs();
  co_return outcome;
}

/// Ignition refuses to start while a sender has recent transactions, so this waits for them.
Task<Output> run_ignition(Call& call, Chain& chain, const HardhatNetwork& network) {
  Loop& loop = call.host().loop;
  const auto deadline = loop.clock().steady() + call.duration_or("patience", kIgnitionPatience);
  Program program = task_program(call, ignition_task(call));
  program.env.emplace_back("HARDHAT_IGNITION_CONFIRM_DEPLOYMENT", "true");
  observe_sends(call, program);
  for (;;) {
    const Outcome repaired = co_await repair_journal(call, chain, network);
    const bool may_wait = loop.clock().steady() < deadline;
    if (repaired.kind != Outcome::Kind::in_progress || !may_wait) {
      require_nothing_unrecorded(repaired);
      try {
        co_return co_await run_program(call, program);
      } catch (const Error& error) {
        if (!may_wait || error.message.find("confirmations before running") == std::string::npos) {
          throw;
        }
      }
    }
    call.waits("the sender's earlier transactions need more confirmations", 0);
    co_await loop.sleep(kIgnitionPause, call.cancel());
    call.waits({}, 0);
  }
}

/// Ignition records a future's arguments before it simulates it, and then rejects a correction.
std::optional<std::string> wipe_hint(Call& call, const std::filesystem::path& directory) {
  const std::string cwd = project_of(call).lexically_proximate(call.host().root).string();
  const std::string config =
      call.has("config") ? " --config " + shell_word(call.text("config")) : "";
  std::vector<std::string> commands;
  for (const std::string& id : IgnitionJournal(directory).unsent_futures()) {
    commands.push_back(fmt::format("npx hardhat{} ignition wipe {} {}", config,
                                   shell_word(directory.filename().string()), shell_word(id)));
  }
  if (commands.empty()) {
    return std::nullopt;
  }
  if (cwd != ".") {
    commands.insert(commands.begin(), "cd " + shell_word(cwd));
  }
  return fmt::format(
      "fix the cause, then runbook resume\nif the fix changes a future that has sent nothing yet, "
      "first run: {}",
      fmt::join(commands, " && "));
}

Task<Json> deploy_module(Call& call, Chain& chain, const HardhatNetwork& network) {
  if (!chain.is_chain_of(call.intent())) {
    refuse(Code::chain_mismatch, chain.difference_from(call.intent()));
  }
  if (call.intent().contains("nonces")) {
    const Outcome earlier = co_await examine_ignition(call);
    require_nothing_unrecorded(earlier);
  }
  const std::filesystem::path directory = ignition_directory(call, network, chain);
  co_await hold_senders(call, chain, network);
  co_await note_nonces(call, chain, network);
  std::optional<Error> failure;  // a coroutine cannot wait inside a handler
  try {
    const Output ran = co_await run_ignition(call, chain, network);
    co_await chain.require_block(newest_observed_block(call, chain.id()));
    const IgnitionJournal journal(directory);
    if (!journal.exists()) {
      refuse(Code::hardhat_deployment_missing,
             fmt::format("Ignition succeeded, but {} has no journal", directory.string()),
             "check the step's log");
    }
    co_await journal.verify(chain);
    co_return Json{{"network", network.name},
                   {"chain_id", chain.number()},
                   {"deployment", directory.filename().string()},
                   {"contracts", journal.addresses()},
                   {"ms", ran.duration.count()}};
  } catch (const Error& error) {
    if (error.code == Code::transaction_open) {
      throw;
    }
    failure = error;
  }
  Task<Outcome> examination = examine_ignition(call);
  Error judged = co_await judge_failure(*failure, std::move(examination));
  if (judged.effect == EffectDone::none && IgnitionJournal(directory).exists()) {
    co_await request_recheck(call);  // the next attempt may not have the journal
    if (judged.code == Code::hardhat_failed) {
      judged.hint = wipe_hint(call, directory).value_or(judged.hint);
    }
  }
  throw Error(judged);
}

Task<Json> deploy_ignition(Call& call) {
  const HardhatNetwork network = co_await network_of(call);
  Chain chain(call, network.url);
  co_await chain.identify();
  Task<Json> work = deploy_module(call, chain, network);
  co_return co_await run_and_record(call, ignition_directory(call, network, chain),
                                    std::move(work));
}

Json ignition_identity(Call& call) {
  Json same = Json::object();
  for (const char* key : {"module", "network", "deployment", "parameters", "parameters_file",
                          "strategy", "cwd", "config"}) {
    same[key] = call.options().value(key, Json());
  }
  return same;
}

std::vector<Option> ignition_options() {
  return {
      positional(
          {"module", Type::string, Required::yes,
           "path of the Ignition module, relative to the directory given by the cwd option"}),
      {"network", Type::string, Required::yes, "network name from hardhat.config"},
      {"parameters", Type::table, Required::no,
       "parameters keyed by module ID, such as { TokenModule = { supply = 1000 } }; values may be "
       "bigints, but not secrets. A parameter that its module does not read is an error"},
      as_input(
          {"parameters_file", Type::path, Required::no, "JSON or JSON5 file with the parameters"}),
      {"deployment", Type::string, Required::no,
       "deployment ID; default: \"chain-\" and the chain ID"},
      {"strategy",
       Type::string,
       Required::no,
       "deployment strategy; default: \"basic\"",
       {"basic", "create2"}},
      {"chain_id", Type::integer, Required::no, "expected chain ID; any other chain is rejected"},
      kUrlOption,
      kSenderOption,
      with_fallback({"patience", Type::duration, Required::no,
                     "how long to wait for the confirmation of the sender's earlier transactions"},
                    "10m"),
      kEnvOption,
      kCwdOption,
      kConfigOption,
      kTimeoutOption};
}

}  // namespace

Function ignition_deploy_function() {
  return {
      .name = "ignition_deploy",
      .effect = Effect::once,
      .summary =
          "Deploys an Ignition module with Hardhat 2 or 3. Compares Ignition's journal with the "
          "chain first, so that an interrupted deployment continues without repeating a "
          "transaction.",
      .options = ignition_options(),
      .returns =
          table_with({{"network", "string"},
                      {"chain_id", "integer"},
                      {"deployment", "string", "deployment ID"},
                      {"contracts", "table<string, string>",
                       "addresses of all modules in the deployment, keyed by \"Module#Name\""},
                      {"ms", "integer", "duration in milliseconds"}}),
      .errors = {Code::hardhat_missing, Code::hardhat_config, Code::hardhat_compile_failed,
                 Code::hardhat_unreachable, Code::hardhat_network_unknown, Code::hardhat_compiler,
                 Code::hardhat_prompted, Code::hardhat_deployment_missing, Code::hardhat_failed,
                 Code::chain_mismatch, Code::transaction_open, Code::jsonrpc_error,
                 Code::json_invalid, Code::lock_held, Code::process_timed_out,
                 Code::process_signalled, Code::secret_in_arguments, Code::option_invalid},
      .identity = ignition_identity,
      .takes_tagged = true,
      .run = deploy_ignition,
      .prepare = prepare_ignition,
      // Never `done`: the journal lists only the futures that have started.
      .probe = [](Call& call) { return probe_deploy(examine_ignition(call)); },
      .describe = [](Call& call) { return describe_task(call, ignition_task(call)); },
      .role = CallRole::convergent};
}

}  // namespace runbook::hardhat
