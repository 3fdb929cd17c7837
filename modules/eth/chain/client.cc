#include "modules/eth/chain/client.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/numbers/hash.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/http/http_url.h"
#include "engine/io/rpc/chain_genesis.h"
#include "engine/io/rpc/jsonrpc_methods.h"
#include "engine/io/rpc/node_answer.h"
#include "modules/eth/chain/requests.h"

namespace runbook::eth {

namespace {

constexpr std::chrono::milliseconds kMoment{1'000};
constexpr std::chrono::milliseconds kBehind{200};
constexpr std::chrono::milliseconds kBehindAtMost{60'000};
/// If each attempt asked for the head too, a round-robin balancer could send every read to the
/// same replica.
constexpr int kAttemptsAtBlock = 10;

[[noreturn]] void throw_unexpected(const Json& value, std::string_view due) {
  refuse(Code::jsonrpc_invalid,
         fmt::format("the node returned {}, expected {}",
                     one_line(value.dump(-1, ' ', false, Json::error_handler_t::replace)), due));
}

std::string digest_of_path(std::string_view url) {
  constexpr std::size_t kDigits = 8;
  const std::size_t begin = url.find_first_of("/?", url.find("//") + 2);
  std::string_view path = begin == std::string_view::npos ? "" : url.substr(begin);
  if (path.ends_with('/')) {
    path.remove_suffix(1);
  }
  return to_hex(sha256(path)).substr(0, kDigits);
}

/// What a gas costs, in wei. Fees that are made of such prices fit 256 bits.
Bigint node_price(const Json& value) {
  return static_cast<std::int64_t>(node_number(value));
}

Head read_head(const Json& block) {
  if (!block.is_object() || !block.value("hash", Json()).is_string()) {
    throw Error(Code::jsonrpc_invalid, "the node did not return its latest block")
        .with_transient()
        .with_effect(EffectDone::none);
  }
  Head head{.number = node_number(block.value("number", Json())),
            .hash = block.at("hash").get<std::string>(),
            .base_fee = std::nullopt,
            .gas_limit = node_quantity(block.value("gasLimit", Json("0x0")))};
  if (block.contains("baseFeePerGas") && !block.at("baseFeePerGas").is_null()) {
    head.base_fee = node_price(block.at("baseFeePerGas"));
  }
  return head;
}

/// The same calls, of this block instead of the newest.
std::vector<JsonRpcCall> at_block(std::uint64_t block, std::vector<JsonRpcCall> calls) {
  for (JsonRpcCall& call : calls) {
    for (Json& parameter : call.params) {
      if (parameter == "latest") {
        parameter = hex_number(block);
      }
    }
  }
  return calls;
}

/// Nothing where one of them has no state of its block: its node is behind the one that named it.
std::optional<std::vector<Json>> results_of(std::vector<JsonRpcAnswer> answers,
                                            const std::string& url) {
  std::vector<Json> results;
  for (JsonRpcAnswer& answer : answers) {
    const bool is_behind = read_answer(answer.error) == ReadAnswer::behind;
    if (is_behind || (answer.error.is_null() && answer.result.is_null())) {
      return std::nullopt;
    }
    if (!answer.error.is_null()) {
      throw Error(Code::jsonrpc_error,
                  fmt::format("{} returned an error: {}", url, answer.error.dump()))
          .with_transient()
          .with_effect(EffectDone::none);
    }
    results.push_back(std::move(answer.result));
  }
  return results;
}

}  // namespace

bool may_be_same(const ChainIdentity& one, const ChainIdentity& other) {
  return one.chain_id == other.chain_id && may_be_same_genesis(one.genesis, other.genesis);
}

std::string chain_text(const ChainIdentity& chain) {
  return chain.genesis.empty()
             ? fmt::format("chain {}", chain.chain_id)
             : fmt::format("chain {} (genesis {})", chain.chain_id, chain.genesis);
}

std::string hex_number(std::uint64_t number) {
  return fmt::format("{:#x}", number);
}

Bigint node_quantity(const Json& value) {
  const std::string text = value.is_string() ? value.get<std::string>() : "";
  if (!text.starts_with("0x") || text.size() == 2 ||
      text.find_first_not_of("0123456789abcdefABCDEF", 2) != std::string::npos) {
    throw_unexpected(value, "a hex number");
  }
  try {
    return Bigint::parse(text);
  } catch (const Error&) {
    throw_unexpected(value, "a number of at most 256 bits");
  }
}

std::uint64_t node_number(const Json& value) {
  const Bigint number = node_quantity(value);
  if (number.is_negative() || number > Bigint::parse("0x7fffffffffffffff")) {
    throw_unexpected(value, "a number of at most 63 bits");
  }
  return std::stoull(number.text());
}

std::string node_bytes(const Json& value) {
  if (!value.is_string()) {
    throw_unexpected(value, "hex");
  }
  try {
    return from_hex(value.get_ref<const std::string&>());
  } catch (const Error&) {
    throw_unexpected(value, "hex");
  }
}

std::string node_text(const Json& answer, const char* key) {
  const Json text = answer.is_object() ? answer.value(key, Json()) : Json();
  if (!text.is_string()) {
    throw_unexpected(text, fmt::format("a string for \"{}\"", key));
  }
  return text.get<std::string>();
}

struct ChainClient::Impl {
  Impl(Loop& the_loop, HttpClient& http, JsonRpcEndpoint endpoint,
       std::chrono::milliseconds patience)
      : loop(the_loop),
        shown(parse_origin(endpoint.url).shown()),
        path_digest(digest_of_path(endpoint.url)),
        requests(std::make_shared<NodeRequests>(the_loop, http, endpoint, patience)),
        transactions(std::make_shared<NodeRequests>(the_loop, http, std::move(endpoint), patience,
                                                    NodeRequests::Order::kept)) {}

  bool is_recent(std::chrono::steady_clock::time_point time) const {
    return loop.clock().steady() - time < kMoment;
  }

  Loop& loop;
  const std::string shown;
  const std::string path_digest;
  const std::shared_ptr<NodeRequests> requests;
  const std::shared_ptr<NodeRequests> transactions;  ///< on their way to the node
  std::optional<ChainIdentity> identity;
  std::uint64_t seen_head = 0;
  Head head;
  std::chrono::steady_clock::time_point head_time{};
  std::optional<FeeData> fees;
  std::chrono::steady_clock::time_point fees_time{};
};

ChainClient::ChainClient(Loop& loop, HttpClient& http, JsonRpcEndpoint endpoint,
                         std::chrono::milliseconds patience)
    : impl_(std::make_shared<Impl>(loop, http, std::move(endpoint), patience)) {}

ChainClient::~ChainClient() = default;

Task<JsonRpcAnswer> ChainClient::ask(std::string method, Json params, CancelPtr cancel) {
  NodeRequests& requests = is_read_method(method) ? *impl_->requests : *impl_->transactions;
  co_return co_await requests.ask(std::move(method), std::move(params), std::move(cancel));
}

Task<std::vector<JsonRpcAnswer>> ChainClient::ask_all(std::vector<JsonRpcCall> calls,
                                                      CancelPtr cancel) {
  co_return co_await impl_->requests->ask_all(std::move(calls), std::move(cancel));
}

// A server may answer the calls of a batch in any order, and blocks come between them.
Task<std::vector<Json>> ChainClient::read_at_head(std::vector<JsonRpcCall> calls,
                                                  CancelPtr cancel) {
  const auto deadline = impl_->loop.clock().steady() + kBehindAtMost;
  std::uint64_t seen = 0;
  Head newest;
  for (int attempt = 0;; ++attempt) {
    if (attempt % kAttemptsAtBlock == 0 || newest.number < seen) {
      seen = seen_head();
      newest = co_await head(cancel);
    }
    if (newest.number >= seen) {
      std::vector<JsonRpcCall> at_newest = at_block(newest.number, calls);
      std::vector<JsonRpcAnswer> answers = co_await ask_all(std::move(at_newest), cancel);
      std::optional<std::vector<Json>> results = results_of(std::move(answers), shown_url());
      if (results) {
        co_return std::move(*results);
      }
    }
    if (impl_->loop.clock().steady() > deadline) {
      throw_behind(std::max(seen, newest.number));
    }
    co_await tick(kBehind, cancel);
  }
}

Task<Json> ChainClient::read(std::string method, Json params, CancelPtr cancel) {
  JsonRpcAnswer answer = co_await ask(method, std::move(params), std::move(cancel));
  if (answer.error.is_null()) {
    co_return std::move(answer.result);
  }
  throw refusal_error(method, answer.error).with_effect(EffectDone::none);
}

Task<ChainIdentity> ChainClient::identity(CancelPtr cancel) {
  if (!impl_->identity) {
    ChainIdentity found;
    Json none = Json::array();
    const Json id = co_await read("eth_chainId", std::move(none), cancel);
    found.chain_id = node_number(id);
    const AskNode ask_node = [this, cancel](std::string method, Json params) {
      return ask(std::move(method), std::move(params), cancel);
    };
    found.genesis = co_await genesis_hash(ask_node);
    impl_->identity = std::move(found);
  }
  co_return *impl_->identity;
}

void ChainClient::assume_genesis(const std::string& genesis) {
  RB_CHECK(impl_->identity.has_value());
  if (impl_->identity->genesis.empty()) {
    impl_->identity->genesis = genesis;
  }
}

Task<Head> ChainClient::head(CancelPtr cancel) {
  Json params = Json::array({"latest", false});
  const Json block = co_await read("eth_getBlockByNumber", std::move(params), std::move(cancel));
  co_return take_head(block);
}

Head ChainClient::take_head(const Json& block) {
  Head head = read_head(block);
  impl_->seen_head = std::max(impl_->seen_head, head.number);
  impl_->head = head;
  impl_->head_time = impl_->loop.clock().steady();
  return head;
}

Task<Head> ChainClient::recent_head(CancelPtr cancel) {
  if (impl_->is_recent(impl_->head_time) && !impl_->head.hash.empty()) {
    co_return impl_->head;
  }
  co_return co_await head(std::move(cancel));
}

Task<FeeData> ChainClient::fee_data(CancelPtr cancel) {
  if (impl_->fees && impl_->is_recent(impl_->fees_time)) {
    co_return *impl_->fees;
  }
  FeeData fees;
  const Head newest = co_await head(cancel);
  fees.base_fee = newest.base_fee;
  if (fees.base_fee) {
    Json none = Json::array();
    const JsonRpcAnswer tip = co_await ask("eth_maxPriorityFeePerGas", std::move(none), cancel);
    if (tip.error.is_null()) {
      fees.tip = node_price(tip.result);
    }
  }
  if (!fees.tip) {
    Json none = Json::array();
    const Json price = co_await read("eth_gasPrice", std::move(none), std::move(cancel));
    fees.gas_price = node_price(price);
  }
  impl_->fees = fees;
  impl_->fees_time = impl_->loop.clock().steady();
  co_return fees;
}

Task<std::uint64_t> ChainClient::count(std::string address, std::string block, CancelPtr cancel) {
  Json params = Json::array({std::move(address), std::move(block)});
  const Json count = co_await read("eth_getTransactionCount", std::move(params), std::move(cancel));
  co_return node_number(count);
}

Task<Json> ChainClient::receipt(std::string hash, CancelPtr cancel) {
  Json params = Json::array({std::move(hash)});
  co_return co_await read("eth_getTransactionReceipt", std::move(params), std::move(cancel));
}

std::uint64_t ChainClient::seen_head() const {
  return impl_->seen_head;
}

void ChainClient::throw_behind(std::uint64_t block) const {
  throw Error(
      Code::jsonrpc_error,
      fmt::format("{} has fallen behind block {}, which it reported earlier", shown_url(), block))
      .with_transient()
      .with_effect(EffectDone::none);
}

Task<void> ChainClient::tick(std::chrono::milliseconds interval, CancelPtr cancel) {
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      impl_->loop.clock().steady().time_since_epoch());
  co_await impl_->loop.sleep(interval - now % interval, std::move(cancel));
}

std::string ChainClient::shown_url() const {
  return impl_->shown;
}

std::string ChainClient::path_digest() const {
  return impl_->path_digest;
}

const JsonRpcEndpoint& ChainClient::endpoint() const {
  return impl_->requests->endpoint();
}

}  // namespace runbook::eth
