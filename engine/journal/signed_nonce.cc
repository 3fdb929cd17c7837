#include "engine/journal/signed_nonce.h"

#include <algorithm>

namespace runbook {

bool is_payment(const CallState& call) {
  if (call.resource.empty()) {
    return false;
  }
  const Json& intent = call.intents.back();
  return intent.contains("alternatives") && intent.value("nonce", Json()).is_number_unsigned();
}

std::optional<SignedNonce> signed_nonce(const std::string& run, const CallState& call,
                                        SignedNonce::State state) {
  if (!is_payment(call)) {
    return std::nullopt;
  }
  const Json& intent = call.intents.back();
  return SignedNonce{.account = call.resource,
                     .nonce = intent.at("nonce").get<std::uint64_t>(),
                     .state = state,
                     .run = run,
                     .call = call.begun,
                     .step = call.step,
                     .intent = dump_json(intent)};
}

bool includes_transactions(const Json& intent, const Json& other) {
  const Json all = intent.value("alternatives", Json::array());
  return std::ranges::all_of(other.at("alternatives"), [&all](const Json& wanted) {
    return std::ranges::any_of(all, [&wanted](const Json& one) {
      return string_field(one, "hash") == string_field(wanted, "hash");
    });
  });
}

std::optional<SignedNonce> made_again(const std::string& run, const CallState& call) {
  std::optional<SignedNonce> nonce = signed_nonce(run, call, SignedNonce::State::paid);
  if (nonce) {
    nonce->intent = "{}";
  }
  return nonce;
}

}  // namespace runbook
