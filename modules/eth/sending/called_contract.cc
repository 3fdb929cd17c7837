#include "modules/eth/sending/called_contract.h"

#include <fmt/format.h>

#include <set>

#include "modules/eth/transactions/account.h"

namespace runbook::eth {

namespace {

constexpr std::chrono::milliseconds kContractPatience{5'000};
constexpr std::chrono::milliseconds kPause{500};

/// Of a session, so that each is looked for once.
struct SeenContracts {
  std::set<std::pair<ChainIdentity, std::string>> all;
};

/// Nothing comes back from an address without code. An error speaks for a contract, or is one that
/// the estimate of the gas meets again.
Task<bool> gives_nothing(ChainClient& client, std::string sender, TransactionRequest request,
                         CancelPtr cancel) {
  Json transaction = {{"from", "0x" + to_hex(sender)},
                      {"to", "0x" + to_hex(request.to)},
                      {"value", request.value.hex()},
                      {"data", "0x" + to_hex(request.data)}};
  Json params = Json::array({std::move(transaction), "latest"});
  const JsonRpcAnswer answer =
      co_await client.ask("eth_call", std::move(params), std::move(cancel));
  co_return answer.error.is_null() && answer.result == "0x";
}

}  // namespace

Task<void> expect_contract(Call& call, KnownChain chain, const TransactionRequest& request) {
  SeenContracts& seen = call.host().of_session<SeenContracts>();
  const std::pair contract(chain.identity, request.to);
  const auto deadline = call.host().loop.clock().steady() + kContractPatience;
  while (!seen.all.contains(contract)) {
    const std::optional<bool> has_code =
        co_await chain.client.has_code("0x" + to_hex(request.to), "pending", call.cancel());
    if (has_code != false ||
        !co_await gives_nothing(chain.client, sender_of(call), request, call.cancel())) {
      seen.all.insert(contract);
      co_return;
    }
    if (call.is_dry_run() || call.host().loop.clock().steady() >= deadline) {
      refuse(Code::transaction_refused,
             fmt::format("{}: there is no contract at this address on chain {}", request.subject,
                         chain.identity.chain_id),
             "correct the address or the URL; to send calldata to an account without code, use the "
             "data option");
    }
    co_await chain.client.tick(kPause, call.cancel());
  }
}

}  // namespace runbook::eth
