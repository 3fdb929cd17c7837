#include "modules/eth/sending/result.h"

#include <fmt/format.h>

#include "engine/io/rpc/node_answer.h"
#include "modules/eth/chain/receipt.h"
#include "modules/eth/chain/revert_error.h"

namespace runbook::eth {

Task<Error> revert_of(Call& call, ChainClient& client, TransactionIntent intent, Json receipt,
                      TransactionRequest request) {
  const std::uint64_t block = node_number(receipt.at("blockNumber"));
  const std::string hash = receipt.at("transactionHash").get<std::string>();
  Json params = Json::array({node_transaction(intent), hex_number(block == 0 ? 0 : block - 1)});
  const JsonRpcAnswer answer = co_await client.ask("eth_call", std::move(params), call.cancel());
  const bool used_all = node_number(receipt.value("gasUsed", Json("0x0"))) >= intent.gas;
  Error error =
      revert_data(answer.error)
          ? revert_error(request.subject, request.abi, answer.error)
          : Error(Code::transaction_reverted,
                  fmt::format("{} reverted{}", request.subject,
                              used_all ? fmt::format(": out of gas (limit {})", intent.gas) : ""));
  error.message += fmt::format(" (transaction {} in block {})", hash, block);
  error.detail = error.detail.is_object() ? error.detail : Json::object();
  error.detail["hash"] = hash;
  error.detail["block"] = block;
  co_return error.with_effect(EffectDone::none);
}

Task<Json> result_of(Call& call, ChainClient& client, TransactionIntent intent, Json receipt) {
  const Json priced = co_await priced_receipt(client, receipt, call.cancel());
  Json result = receipt_result(priced);
  result["nonce"] = intent.nonce;
  if (!intent.to.empty()) {
    result.erase("address");
    co_return result;
  }
  const std::string address = node_text(result, "address");
  std::string own_block = receipt.at("blockNumber").get<std::string>();
  const std::optional<bool> has_code =
      co_await client.has_code(address, std::move(own_block), call.cancel());
  if (has_code == false) {
    throw Error(
        Code::transaction_reverted,
        fmt::format("{} was created by {} but has no code: the constructor returned no bytecode",
                    address, result.at("hash").get<std::string>()))
        .with_effect(EffectDone::done);
  }
  co_return result;
}

Task<Outcome> outcome_of(Call& call, ChainClient& client, TransactionIntent intent, Json receipt) {
  try {
    Json result = co_await result_of(call, client, std::move(intent), std::move(receipt));
    co_return Outcome::done(std::move(result));
  } catch (const Error& error) {
    if (error.code != Code::transaction_reverted) {
      throw;
    }
    co_return Outcome::failed(error);
  }
}

}  // namespace runbook::eth
