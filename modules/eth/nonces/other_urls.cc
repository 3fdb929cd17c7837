#include "modules/eth/nonces/other_urls.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/command_text.h"
#include "engine/io/rpc/chain_resets.h"
#include "modules/eth/nonces/account_nonces.h"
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

[[noreturn]] void throw_open_elsewhere(const ChainClient& client, const SignedTransactions& open) {
  const std::string& node = open.intent.node;
  const bool is_other_server = !node.empty() && node != client.shown_url();
  refuse(Code::sender_busy,
         fmt::format("{} has an open transaction in step \"{}\" of run {} ({}). That transaction "
                     "was signed for {}, which may be a fork, so it is not sent to {}",
                     checksum_address(open.intent.sender), open.step, open.run,
                     intent_text(open.intent), is_other_server ? node : "a different URL",
                     client.shown_url()),
         fmt::format("finish that run:         {}\n"
                     "or, if its node is gone: {}\n"
                     "then resume this run",
                     command_text("resume", {open.run}),
                     command_text("cancel", {open.run}, "--force")),
         Json{{"run", open.run}, {"step", open.step}});
}

}  // namespace

void bind_to_url(Call& call, const ChainClient& client, TransactionIntent& intent) {
  intent.node = client.shown_url();
  intent.path = client.path_digest();
  intent.handle = call.text_or("chain", "");
  intent.resets = count_chain_resets(call.host().run_folder, call.text("url"));
}

bool is_for_other_url(Call& call, const ChainClient& client, const SignedTransactions& stored) {
  const TransactionIntent& intent = stored.intent;
  if (intent.node == client.shown_url() &&
      (intent.path.empty() || intent.path == client.path_digest())) {
    return false;
  }
  if (stored.run != call.host().run_id) {
    return true;
  }
  return !intent.handle.empty() && intent.handle != call.text_or("chain", "");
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
    const bool is_open = co_await is_still_open(call, open);
    if (!is_open) {
      co_return;
    }
    if (clock.steady() >= deadline) {
      throw_open_elsewhere(client, open);
    }
    co_await client.tick(kPropagationPoll, call.cancel());
  }
}

}  // namespace runbook::eth
