#include "modules/eth/transactions/send_newest.h"

#include "engine/base/state_keys.h"

namespace runbook::eth {

Task<SendResult> send_newest(ChainClient& client, TransactionIntent intent, CancelPtr cancel) {
  const Alternative& newest = intent.newest();
  if (!newest.encrypted.empty()) {
    StateKeys::from_environment().reject(newest.encrypted, "the signed transaction " + newest.hash);
  }
  const bool is_signed = !newest.raw.empty();
  Json params = Json::array();
  params.push_back(is_signed ? Json("0x" + to_hex(newest.raw))
                             : node_transaction(intent, newest.fees));
  JsonRpcAnswer answer;
  std::optional<Error> failure;
  try {
    answer = co_await client.ask(is_signed ? "eth_sendRawTransaction" : "eth_sendTransaction",
                                 std::move(params), std::move(cancel));
  } catch (const Error& error) {
    if (!error.transient) {
      throw;
    }
    failure = error;
  }
  SendResult sent{.answer = send_answer(answer.error), .hash = newest.hash, .message = {}};
  if (failure) {
    const bool never_arrived = failure->effect == EffectDone::none;
    sent.answer = never_arrived ? SendAnswer::later : SendAnswer::open;
    sent.message = failure->message;
  } else if (answer.error.is_null()) {
    sent.hash =
        !is_signed && answer.result.is_string() ? answer.result.get<std::string>() : newest.hash;
  } else if (answer.error.value("message", Json()).is_string()) {
    sent.message = answer.error.at("message").get<std::string>();
  }
  co_return sent;
}

}  // namespace runbook::eth
