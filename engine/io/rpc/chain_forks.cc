#include "engine/io/rpc/chain_forks.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>

#include "engine/base/text/shown_text.h"
#include "engine/io/rpc/jsonrpc_methods.h"
#include "engine/io/rpc/read_relay.h"

namespace runbook {
namespace {

/// One call on a fork can need many requests to the real node.
constexpr std::chrono::minutes kForkTimeout{2};
constexpr std::size_t kAnvilOutputKept = 4096;

ProcessSpec anvil_spec(const std::string& relay_url, const std::filesystem::path& directory,
                       const ForkRules& rules) {
  ProcessSpec spec;
  spec.argv = {"anvil", "--fork-url", relay_url, "--host", "127.0.0.1", "--port", "0"};
  spec.argv.insert(
      spec.argv.end(),
      {"--accounts", "0", "--no-storage-caching", "--auto-impersonate", "--no-mining", "--no-cors",
       "--disable-default-create2-deployer", "--cache-path", (directory / "anvil").string()});
  if (!rules.hardfork.empty()) {
    spec.argv.push_back("--hardfork=" + rules.hardfork);
  }
  if (rules.code_size_limit) {
    spec.argv.push_back(fmt::format("--code-size-limit={}", *rules.code_size_limit));
  }
  spec.cwd = directory;
  spec.env = {{"NO_COLOR", "1"}, {"NO_PROXY", "127.0.0.1"}, {"no_proxy", "127.0.0.1"}};
  spec.capture = kAnvilOutputKept;
  return spec;
}

}  // namespace

ChainFork::ChainFork(Loop& loop, Processes& processes, const JsonRpcEndpoint& node,
                     const std::filesystem::path& directory, const ForkRules& rules)
    : http_(loop), started_(loop) {
  endpoint_.timeout = kForkTimeout;
  ProcessSpec spec = anvil_spec(start_read_relay(loop, http_, node), directory, rules);
  spec.on_line = [this](Stream /*stream*/, std::string_view line) {
    constexpr std::string_view kListening = "Listening on ";
    if (endpoint_.url.empty() && line.starts_with(kListening)) {
      endpoint_.url = fmt::format("http://{}", line.substr(kListening.size()));
      started_.open();
    }
  };
  loop.spawn(run_anvil(processes, std::move(spec)));
}

ChainFork::~ChainFork() {
  stop_->request(CancelReason::stop, StopLevel::kill);
}

Task<void> ChainFork::run_anvil(Processes& processes, ProcessSpec spec) {
  try {
    const ProcessResult result = co_await processes.run(std::move(spec), stop_);
    failure_ = Error(Code::tool_failed, "the anvil fork exited: " + one_line(result.err),
                     "update Foundry, or plan without --fork");
  } catch (const Error& error) {
    failure_ = error;
    if (error.code == Code::program_not_found) {
      failure_ = Error(Code::tool_missing, "--fork needs anvil, which is not on PATH",
                       "install Foundry (https://getfoundry.sh), or plan without --fork");
    }
  }
  started_.open();
}

Task<void> ChainFork::wait_until_ready(CancelPtr cancel) {
  co_await started_.wait(std::move(cancel));
  if (failure_) {
    throw Error(*failure_).with_effect(EffectDone::none);
  }
}

Task<Json> ChainFork::execute(std::string method, Json params, CancelPtr cancel) {
  JsonRpcCall call{std::move(method), std::move(params)};
  co_return co_await client_.call(endpoint_, std::move(call), std::move(cancel));
}

Task<void> ChainFork::advance_clock(std::chrono::milliseconds lead, CancelPtr cancel) {
  const std::chrono::seconds missing = std::chrono::ceil<std::chrono::seconds>(lead) - lead_;
  if (missing.count() <= 0) {
    co_return;
  }
  lead_ += missing;
  Json seconds = Json::array({missing.count()});
  co_await execute("evm_increaseTime", std::move(seconds), cancel);
  Json none = Json::array();
  co_await execute("evm_mine", std::move(none), cancel);
}

ChainFork* ChainForks::find(const std::string& url) const {
  const auto found = by_url.find(url);
  if (found == by_url.end() || found->second->endpoint().url.empty()) {
    return nullptr;
  }
  return found->second.get();
}

bool ChainForks::misses_transactions(const ChainFork& fork) const {
  return std::ranges::any_of(by_url, [&fork](const auto& entry) {
    const ChainFork& other = *entry.second;
    return &other != &fork && other.chain_id == fork.chain_id && other.has_transactions;
  });
}

bool reads_chain_state(std::string_view method) {
  static constexpr std::array<std::string_view, 9> kPrefixes{
      "debug_trace",     "eth_blockNumber", "eth_call",       "eth_chainId", "eth_createAccessList",
      "eth_estimateGas", "eth_get",         "eth_simulateV1", "trace_"};
  const auto is_prefix = [method](std::string_view prefix) { return method.starts_with(prefix); };
  return is_read_method(method) && std::ranges::any_of(kPrefixes, is_prefix);
}

}  // namespace runbook
