#include "modules/hardhat/watched_task.h"

#include <fmt/format.h>

#include <algorithm>

#include "modules/hardhat/diagnosis.h"
#include "modules/hardhat/network.h"

namespace runbook::hardhat {

namespace {

struct NonceReading {
  Json nonces = Json::value_t::null;  ///< null after an error, and for an in-process network
  std::optional<Error> error{};
  bool is_loaded = false;        ///< whether hardhat.config could be loaded
  bool is_undetermined = false;  ///< a Hardhat 3 script may select a remote network itself

  bool is_node_down() const {
    return error && error->code == Code::hardhat_unreachable && error->effect == EffectDone::none;
  }
};

Task<NonceReading> read_nonces(Call& call) {
  NonceReading reading;
  try {
    const Json network = co_await read_network(call, "nonces");
    reading.is_loaded = true;
    reading.is_undetermined = network.value("undetermined", false);
    reading.nonces = network.value("nonces", Json());
    if (network.contains("problem")) {
      const std::string problem = string_field(network, "problem");
      reading.error =
          diagnose({.task = "network",
                    .network = call.text_or("network", ""),
                    .cwd = {},
                    .out = {},
                    .err = (problem.starts_with("HH") ? "Error " : "Error: ") + problem});
    }
  } catch (const Error& error) {
    reading.error = error;
  }
  co_return reading;
}

/// Returns whether the task failed for a reason that existed before it started: a broken
/// configuration, another chain or a node that is down.
bool failed_as_before(const NonceReading& before, const Error& failure) {
  if (!before.error || before.error->code != failure.code) {
    return false;
  }
  const std::string& message = before.error->message;
  const bool is_lasting = !before.is_loaded || message.find("getaddrinfo") != std::string::npos;
  return failure.code != Code::hardhat_failed ||
         (is_lasting && failure.message.ends_with(message.substr(message.find(':') + 1)));
}

/// Returns why the task may have sent a transaction; empty if it has not.
std::string nonce_changes(const NonceReading& before, const NonceReading& after) {
  if (before.is_node_down() && after.is_node_down()) {
    return {};
  }
  if (const auto& error = before.error ? before.error : after.error) {
    return "could not check whether it sent transactions: " + error->message;
  }
  if (before.nonces.empty()) {
    return "could not check whether it sent transactions: the network lists no accounts";
  }
  std::vector<std::string> changes;
  for (const auto& [account, old] : before.nonces.items()) {
    if (!after.nonces.contains(account)) {
      changes.push_back("the network no longer lists " + account);
    } else if (const Json& now = after.nonces.at(account); now != old) {
      changes.push_back(fmt::format("{} sent transactions (its nonce went from {} to {})", account,
                                    old.at("mined").dump(),
                                    std::max(now.at("mined"), now.at("sent")).dump()));
    }
  }
  return fmt::format("{}", fmt::join(changes, "; "));
}

}  // namespace

Task<Output> run_watched_task(Call& call, std::vector<std::string> task) {
  if (call.has("stdout_file") && call.flag("json")) {
    refuse(Code::option_invalid, R"(use only one of "stdout_file" and "json")");
  }
  NonceReading before;
  if (!call.flag("reads") && !call.flag("idempotent") && !hardhat_version(call).empty()) {
    before = co_await read_nonces(call);
  }
  if (before.error && before.error->effect == EffectDone::unknown) {
    throw Error(Code::hardhat_unreachable, "the node is not responding: " + before.error->message)
        .with_transient()
        .with_effect(EffectDone::none);
  }
  if (!before.nonces.empty()) {
    Json intent{{"nonces", before.nonces},
                {"text", "the nonces of the network's accounts are recorded"}};
    co_await call.amend(std::move(intent));
  }
  std::optional<Error> failure;  // a coroutine cannot wait inside a handler
  try {
    co_return co_await run_task(call, task, call.has("stdout_file"));
  } catch (const Error& error) {
    failure = error;
  }
  if (task.front() == "run" && before.is_undetermined && failure->code != Code::file_not_found) {
    failure->message +=
        "; could not check whether it sent transactions, because the option network is not set "
        "(the in-process network is \"default\")";
    failure->with_effect(EffectDone::unknown);
  } else if ((before.error || !before.nonces.is_null()) && !failed_as_before(before, *failure)) {
    const NonceReading after = co_await read_nonces(call);
    if (const std::string why = nonce_changes(before, after); !why.empty()) {
      failure->message += "; " + why;
      failure->with_effect(EffectDone::unknown);
    }
  }
  throw *failure;
}

Task<Outcome> probe_watched_task(Call& call) {
  Outcome outcome = Outcome::cannot_tell({});
  outcome.is_over = true;
  if (call.intent().contains("nonces")) {
    NonceReading before;
    before.nonces = call.intent().at("nonces");
    const NonceReading after = co_await read_nonces(call);
    outcome.text = nonce_changes(before, after);
    if (outcome.text.empty()) {
      outcome.text =
          "the nonces of the network's accounts are unchanged; other accounts were not checked";
    }
  }
  co_return outcome;
}

}  // namespace runbook::hardhat
