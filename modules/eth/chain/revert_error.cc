#include "modules/eth/chain/revert_error.h"

#include <fmt/format.h>

#include "engine/io/rpc/node_answer.h"
#include "modules/eth/abi/revert.h"

namespace runbook::eth {

namespace {

/// Bytes that are not what their selector promises are a reason too.
Json reason_of(const Abi& abi, std::string_view data) {
  try {
    return decode_revert(abi, data);
  } catch (const Error& error) {
    return {{"message", fmt::format("0x{} ({})", to_hex(data), error.message)}};
  }
}

/// Some nodes and gateways give the reason in words alone; empty where they give none.
std::string said_reason(const Json& answer) {
  constexpr std::string_view kBefore = "execution reverted: ";
  const Json message = answer.value("message", Json());
  const std::string text = message.is_string() ? message.get<std::string>() : std::string();
  const std::size_t at = text.find(kBefore);
  return at == std::string::npos ? "" : text.substr(at + kBefore.size());
}

}  // namespace

Error revert_error(std::string_view subject, const Abi& abi, const Json& answer) {
  const std::string data = revert_data(answer).value();
  const std::string said = data.empty() ? said_reason(answer) : "";
  const Json reason = said.empty() ? reason_of(abi, data) : Json{{"message", said}};
  const auto& message = reason.at("message").get_ref<const std::string&>();
  Json detail = {{"data", "0x" + to_hex(data)}, {"reason", message}};
  for (const char* key : {"name", "signature"}) {
    if (reason.contains(key)) {
      detail[key] = reason.at(key);
    }
  }
  Error error(Code::transaction_reverted, fmt::format("{} reverted: {}", subject, message));
  error.detail = std::move(detail);
  return error.with_effect(EffectDone::none);
}

}  // namespace runbook::eth
