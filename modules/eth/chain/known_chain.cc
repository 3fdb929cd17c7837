#include "modules/eth/chain/known_chain.h"

#include <fmt/format.h>

#include "engine/io/http/http_headers.h"
#include "engine/io/rpc/chain_resets.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {

namespace {

constexpr std::chrono::milliseconds kRequestTimeout{10'000};
constexpr std::chrono::milliseconds kPatience{60'000};

struct ChainClients {
  std::map<std::string, std::unique_ptr<ChainClient>> by_endpoint;
  std::map<ChainIdentity, ChainClient*> by_chain;
};

void refuse_chain(const std::string& where, const std::string& found, const std::string& wanted) {
  refuse(Code::chain_mismatch, fmt::format("{} serves {}, not {}", where, found, wanted));
}

/// Returns the session's client for the `url`, `headers` and timeouts of the call. A client waits
/// for the highest block that it has seen, so a new one is used after a reset and for each
/// `purpose`.
ChainClient& client_of(Call& call, std::string_view purpose = {}) {
  ChainClients& clients = call.host().of_session<ChainClients>();
  JsonRpcEndpoint endpoint;
  endpoint.url = call.text("url");
  endpoint.headers = read_http_headers(call.options());
  endpoint.timeout = call.duration_or("request_timeout", kRequestTimeout);
  const std::chrono::milliseconds patience = call.duration_or("patience", kPatience);
  const std::uint64_t resets = count_chain_resets(call.host().run_folder, endpoint.url);
  const std::string key = Json{endpoint.url,     endpoint.headers, endpoint.timeout.count(),
                               patience.count(), resets,           purpose}
                              .dump(-1, ' ', false, Json::error_handler_t::replace);
  std::unique_ptr<ChainClient>& client = clients.by_endpoint[key];
  if (client == nullptr) {
    client = std::make_unique<ChainClient>(call.host().loop, call.host().http, std::move(endpoint),
                                           patience);
  }
  return *client;
}

}  // namespace

Task<KnownChain> chain_of(Call& call) {
  ChainClient& client = client_of(call);
  const std::optional<std::uint64_t> wanted = count_option(call.options(), "chain_id");
  ChainIdentity identity = co_await client.identity(call.cancel());
  if (wanted && *wanted != identity.chain_id) {
    refuse_chain(client.shown_url(), fmt::format("chain {}", identity.chain_id),
                 fmt::format("chain {}", *wanted));
  }
  call.host().of_session<ChainClients>().by_chain[identity] = &client;
  KnownChain known{client, std::move(identity)};
  co_return known;
}

Task<KnownChain> chain_for_final_check(Call& call) {
  ChainClient& client = client_of(call, "final check");
  ChainIdentity identity = co_await client.identity(call.cancel());
  KnownChain known{client, std::move(identity)};
  co_return known;
}

Task<ChainClient*> checked_client(Call& call) {
  if (!call.has("chain_id")) {
    co_return &client_of(call);
  }
  const KnownChain known = co_await chain_of(call);
  co_return &known.client;
}

Task<KnownChain> chain_of_intent(Call& call, ChainIdentity identity) {
  const ChainClients& clients = call.host().of_session<ChainClients>();
  const auto known = clients.by_chain.find(identity);
  if (known != clients.by_chain.end()) {
    KnownChain same{*known->second, std::move(identity)};
    co_return same;
  }
  KnownChain found = co_await chain_of(call);
  if (!may_be_same(found.identity, identity)) {
    refuse_chain(found.client.shown_url(), chain_text(found.identity), chain_text(identity));
  }
  found.identity = std::move(identity);  // under which the call's transactions are filed
  co_return found;
}

}  // namespace runbook::eth
