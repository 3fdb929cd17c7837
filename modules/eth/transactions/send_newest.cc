#include "modules/eth/transactions/send_newest.h"

#include "engine/base/state_keys.h"

namespace runbook::eth {

namespace {

Task<SendResult> send_alternative(ChainClient& client, const TransactionIntent& intent,
                                  const Alternative& alternative, CancelPtr cancel) {
  const bool is_signed = !alternative.raw.empty();
  Json params = Json::array();
  params.push_back(is_signed ? Json("0x" + to_hex(alternative.raw))
                             : node_transaction(intent, alternative.fees));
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
  SendResult sent{.answer = transaction_answer(answer.error),
                  .hash = alternative.hash,
                  .message = {},
                  .is_invalid = proves_invalid(answer.error)};
  if (failure) {
    const bool never_arrived = failure->effect == EffectDone::none;
    sent.answer = never_arrived ? SendAnswer::later : SendAnswer::open;
    sent.message = failure->message;
  } else if (answer.error.is_null()) {
    if (!is_signed && answer.result.is_string()) {
      sent.hash = answer.result.get<std::string>();
    }
  } else if (answer.error.value("message", Json()).is_string()) {
    sent.message = answer.error.at("message").get<std::string>();
  }
  co_return sent;
}

}  // namespace

Task<SendResult> send_newest(ChainClient& client, TransactionIntent intent, CancelPtr cancel) {
  const Alternative& newest = intent.newest();
  if (!newest.encrypted.empty()) {
    StateKeys::from_environment().reject(newest.encrypted, "the signed transaction " + newest.hash);
  }
  SendResult sent = co_await send_alternative(client, intent, newest, cancel);
  bool is_refused = sent.answer == SendAnswer::refused && !sent.is_invalid;
  for (std::size_t left = intent.alternatives.size() - 1; is_refused && left > 0; --left) {
    const Alternative& earlier = intent.alternatives[left - 1];
    if (earlier.raw.empty() && !newest.raw.empty()) {
      continue;  // a wallet's replacement, or bytes that cannot be decrypted
    }
    const SendResult instead = co_await send_alternative(client, intent, earlier, cancel);
    is_refused = instead.answer == SendAnswer::refused;
    if (instead.is_in_pool()) {
      sent.answer = instead.answer;
      sent.is_earlier = true;
    }
  }
  co_return sent;
}

}  // namespace runbook::eth
