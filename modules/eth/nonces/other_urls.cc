#include "modules/eth/nonces/other_urls.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/command_text.h"
#include "engine/base/identity.h"
#include "engine/base/state_keys.h"
#include "engine/io/http/http_url.h"
#include "engine/io/rpc/chain_resets.h"
#include "modules/eth/nonces/account_nonces.h"
#include "modules/eth/nonces/chain_instance.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

constexpr std::chrono::milliseconds kPropagationTime{5'000};
constexpr std::chrono::milliseconds kPropagationPoll{200};

Task<bool> node_knows(Call& call, ChainClient& client, TransactionIntent intent) {
  std::vector<JsonRpcCall> calls = {
      {"eth_getTransactionCount", Json::array({"0x" + to_hex(intent.sender), "pending"})}};
  for (const Alternative& alternative : intent.alternatives) {
    if (!alternative.hash.empty()) {
      calls.push_back({"eth_getTransactionByHash", Json::array({alternative.hash})});
    }
  }
  const std::vector<JsonRpcAnswer> answers =
      co_await client.ask_all(std::move(calls), call.cancel());
  const Json& count = answers.front().result;
  if (count.is_string() && node_number(count) > intent.nonce) {
    co_return true;
  }
  co_return std::ranges::any_of(
      answers, [](const JsonRpcAnswer& answer) { return answer.result.is_object(); });
}

Task<bool> is_still_open(Call& call, SignedTransactions stored) {
  std::string resource = account_resource(stored.intent.chain, stored.intent.sender);
  const std::vector<OpenIntent> open = co_await call.open_intents(std::move(resource));
  co_return std::ranges::any_of(open, [&stored](const OpenIntent& one) {
    return one.run == stored.run && one.call == stored.call;
  });
}

bool is_other_host(const std::string& host) {
  return !host.empty() && host != host_name();
}

[[noreturn]] void throw_undecryptable(Call& call, const SignedTransactions& stored) {
  try {
    StateKeys::from_environment().reject(
        stored.intent.newest().encrypted,
        fmt::format("{} has a transaction in run {} that must be sent first ({}). It",
                    checksum_address(stored.intent.sender), stored.run,
                    intent_text(stored.intent)));
  } catch (Error& error) {
    if (stored.state == SignedTransactions::State::open && stored.run != call.host().run_id) {
      error.hint +=
          fmt::format("\nor finish that run first: {}{}", command_text("resume", {stored.run}),
                      other_project_note(call, stored.run));
    }
    throw;
  }
}

[[noreturn]] void throw_open_elsewhere(Call& call, const ChainClient& client,
                                       const SignedTransactions& open) {
  const std::string node =
      open.intent.node + (is_other_host(open.intent.host) ? " on " + open.intent.host : "");
  const bool is_other_server = !node.empty() && node != client.shown_url();
  refuse(
      Code::sender_busy,
      fmt::format("{} has an open transaction in step \"{}\" of run {} ({}). That transaction "
                  "was signed for {}, which may be a fork, so it is not sent to {}",
                  checksum_address(open.intent.sender), open.step, open.run,
                  intent_text(open.intent), is_other_server ? node : "a different URL",
                  client.shown_url()),
      fmt::format("finish that run:         {}\n"
                  "or, if its node is gone: {}\n"
                  "then resume this run{}",
                  command_text("resume", {open.run}), command_text("cancel", {open.run}, "--force"),
                  other_project_note(call, open.run)),
      Json{{"run", open.run}, {"step", open.step}});
}

}  // namespace

Task<void> bind_to_url(Call& call, ChainClient& client, TransactionIntent& intent) {
  intent.node = client.shown_url();
  intent.path = client.path_digest();
  intent.handle = call.text_or("chain", "");
  intent.resets = count_chain_resets(call.host().run_folder, call.text("url"));
  if (call.host().shared_store != nullptr && parse_origin(intent.node).is_loopback()) {
    intent.host = host_name();
    intent.instance = co_await chain_instance(call, client);
  }
}

bool is_for_other_url(Call& call, const ChainClient& client, const SignedTransactions& stored) {
  const TransactionIntent& intent = stored.intent;
  if (stored.run != call.host().run_id && is_other_host(intent.host)) {
    return true;
  }
  if (intent.node == client.shown_url() &&
      (intent.path.empty() || intent.path == client.path_digest())) {
    return false;
  }
  if (stored.run != call.host().run_id) {
    return true;
  }
  return !intent.handle.empty() && intent.handle != call.text_or("chain", "");
}

Task<bool> was_chain_recreated(Call& call, ChainClient& client, std::string resource) {
  if (!parse_origin(client.shown_url()).is_loopback()) {
    co_return false;
  }
  const std::vector<SignedNonce> rows = co_await call.signed_nonces(std::move(resource), 0);
  std::set<std::uint64_t> paid;
  for (const SignedNonce& row : rows) {
    const Json intent = parse_json(row.intent, "a signed transaction");
    if (row.state == SignedNonce::State::paid && intent.contains("alternatives") &&
        string_field(intent, "node") == client.shown_url() && !paid.insert(row.nonce).second) {
      co_return true;
    }
  }
  co_return false;
}

Task<bool> is_on_other_chain(Call& call, ChainClient& client, std::string run, std::string host,
                             std::string instance) {
  if (run == call.host().run_id || !is_other_host(host)) {
    co_return false;
  }
  const std::string present = co_await chain_instance(call, client);
  co_return are_different_chains(instance, present);
}

std::string other_project_note(Call& call, const std::string& run) {
  if (call.host().shared_store == nullptr || run == call.host().run_id) {
    return {};
  }
  return fmt::format(
      "\nRun {} may belong to another project in this database; if so, use that project's "
      "checkout.",
      run);
}

Task<void> wait_until_node_knows(Call& call, ChainClient& client, SignedTransactions open) {
  Clock& clock = call.host().loop.clock();
  const auto deadline =
      clock.steady() + std::min(kPropagationTime, call.duration_or("patience", kPropagationTime));
  for (;;) {
    const bool is_known = co_await node_knows(call, client, open.intent);
    if (is_known) {
      co_return;
    }
    if (open.state == SignedTransactions::State::open) {
      const bool is_open = co_await is_still_open(call, open);
      if (!is_open) {
        co_return;
      }
    }
    if (clock.steady() >= deadline) {
      if (is_for_other_url(call, client, open)) {
        throw_open_elsewhere(call, client, open);
      }
      throw_undecryptable(call, open);
    }
    co_await client.tick(kPropagationPoll, call.cancel());
  }
}

}  // namespace runbook::eth
