#include "engine/io/rpc/chain_genesis.h"

#include <fmt/format.h>

#include "engine/io/rpc/node_answer.h"

namespace runbook {

namespace {

/// An answer that the next try would not change: "not now" is none.
bool is_final(const JsonRpcAnswer& answer) {
  const ReadAnswer meaning = read_answer(answer.error);
  return meaning == ReadAnswer::result || meaning == ReadAnswer::refused ||
         meaning == ReadAnswer::behind;
}

}  // namespace

// A geth without its old history refuses the block, and serves its header.
Task<std::string> genesis_hash(AskNode ask) {
  for (const char* method : {"eth_getBlockByNumber", "eth_getHeaderByNumber"}) {
    const bool is_block = std::string_view(method) == "eth_getBlockByNumber";
    Json params = is_block ? Json::array({"0x0", false}) : Json::array({"0x0"});
    const JsonRpcAnswer answer = co_await ask(method, std::move(params));
    if (!is_final(answer)) {
      throw Error(Code::jsonrpc_error, fmt::format("{}: {}", method, answer.error.dump()))
          .with_transient()
          .with_effect(EffectDone::none);
    }
    const Json hash = answer.result.is_object() ? answer.result.value("hash", Json()) : Json();
    if (hash.is_string()) {
      co_return hash.get<std::string>();
    }
  }
  co_return std::string();
}

bool may_be_same_genesis(const std::string& one, const std::string& other) {
  return one.empty() || other.empty() || one == other;
}

}  // namespace runbook
