#include "modules/eth/transactions/signer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include <boost/algorithm/string/predicate.hpp>

#include "engine/base/numbers/keccak.h"
#include "modules/eth/signing/typed_data.h"
#include "modules/eth/transactions/cast.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

/// One request, in the form for each kind of signer.
struct SignerRequest {
  std::string subject{};  ///< for the operator
  CastRequest cast{};
  std::vector<JsonRpcCall> methods{};  ///< the first supported one is used
  bool may_be_unsupported = false;
  CancelPtr cancel{};
};

/// One for all senders of a session, because they may share a device.
struct SignerLock {
  std::shared_ptr<Latch> is_free{};
};

class SignerTurn {
 public:
  explicit SignerTurn(std::shared_ptr<Latch> is_free) : is_free_(std::move(is_free)) {
    is_free_->close();
  }
  ~SignerTurn() { is_free_->open(); }
  SignerTurn(const SignerTurn&) = delete;
  SignerTurn& operator=(const SignerTurn&) = delete;

 private:
  std::shared_ptr<Latch> is_free_;
};

Signer signer_of(const Call& call, const ChainClient& node) {
  if (call.has("signer")) {
    return read_signer(call);
  }
  return {.endpoint = node.endpoint(),
          .timeout = std::max(kSignerTimeout, node.endpoint().timeout)};
}

/// anvil reports "No Signer available" for an impersonated account.
bool is_unsupported_method(const Error& error) {
  constexpr int kUserRejected = 4001;                 // EIP-1193
  constexpr std::array kCodes{-32601, -32004, 4200};  // JSON-RPC, EIP-1474, EIP-1193
  constexpr std::array kPhrases{"method not found",
                                "method not supported",
                                "unsupported method",
                                "eth_signTransaction not supported",
                                "eth_signTransaction is not supported",
                                "does not exist/is not available",
                                "not implemented",
                                "no signer available"};
  if (error.code != Code::jsonrpc_error || error.detail.at("code") == kUserRejected) {
    return false;
  }
  return std::ranges::any_of(kCodes, [&](int code) { return error.detail.at("code") == code; }) ||
         std::ranges::any_of(
             kPhrases, [&](const char* phrase) { return boost::icontains(error.message, phrase); });
}

Task<std::optional<std::string>> call_signer(Call& call, Signer signer, SignerRequest request) {
  if (signer.cast) {
    co_return co_await run_cast(call, std::move(signer), std::move(request.cast), request.cancel);
  }
  JsonRpcClient client(call.host().http);
  signer.endpoint.timeout = signer.timeout;
  for (const JsonRpcCall& method : request.methods) {
    try {
      const Json result = co_await client.call(signer.endpoint, method, request.cancel);
      co_return result.is_string() ? result.get<std::string>()
                                   : string_field(result, "raw");  // geth
    } catch (const Error& error) {
      const bool has_fallback = request.may_be_unsupported || &method != &request.methods.back();
      if (!has_fallback || !is_unsupported_method(error)) {
        throw;
      }
    }
  }
  co_return std::nullopt;
}

/// A refusal or a timeout is not transient, so that a person is not asked again automatically.
Error signer_failure(const Error& cause, const std::string& subject, const Signer& signer) {
  const bool is_late = cause.code == Code::http_timed_out || cause.code == Code::process_timed_out;
  const bool is_down = cause.code == Code::http_connection || cause.code == Code::http_status;
  const std::string reason =
      is_late ? "no response within " + format_duration(signer.timeout) : cause.message;
  const bool is_diagnosed = is_signer_error(cause);
  Error error(is_diagnosed ? cause.code : Code::signer_failed,
              fmt::format("the signer did not sign {}: {}", subject, reason),
              is_diagnosed || cause.code == Code::tool_missing ? cause.hint : std::string());
  return error.with_transient(is_down && cause.transient).with_effect(EffectDone::none);
}

bool is_hardware_wallet(const Signer& signer) {
  return signer.cast && std::ranges::any_of(signer.cast->arguments, [](const std::string& flag) {
           return flag == "--ledger" || flag == "-l" || flag == "--trezor" || flag == "-t";
         });
}

/// Returns the unverified response, or nullopt as SignerRequest::may_be_unsupported allows.
Task<std::optional<std::string>> ask_signer(Call& call, Signer signer, SignerRequest request) {
  RB_CHECK(!call.is_dry_run());
  std::shared_ptr<Latch>& is_free = call.host().of_session<SignerLock>().is_free;
  if (is_free == nullptr) {
    is_free = std::make_shared<Latch>(call.host().loop);
    is_free->open();
  }
  while (!is_free->is_open()) {
    co_await is_free->wait(request.cancel);
  }
  const SignerTurn turn(is_free);
  if (is_hardware_wallet(signer)) {  // a terminal truncates the line of a wait
    call.announce("compare with the device: " + request.subject);
  }
  if (call.has("signer")) {
    call.waits("the signer must confirm " + request.subject,
               call.host().loop.clock().now() + signer.timeout.count());
  }
  std::optional<std::string> response;
  try {
    response = co_await call_signer(call, signer, request);
  } catch (const Error& error) {
    call.waits({}, 0);
    throw signer_failure(error, request.subject, signer);
  }
  call.waits({}, 0);
  co_return response;
}

Signature verified_signature(const Digest& digest, const Signature& signature,
                             const std::string& sender) {
  const std::string recovered = recover_address(digest, signature);
  if (recovered != sender) {
    refuse(Code::signer_mismatch,
           fmt::format("its signature recovers to {} instead of {}", checksum_address(recovered),
                       checksum_address(sender)));
  }
  return with_low_s(signature);
}

std::string verified_transaction(const std::string& hex, const Transaction& requested,
                                 const std::string& sender) {
  const DecodedTransaction decoded = decode_transaction(from_hex(hex));
  const std::string difference = first_difference(decoded.transaction, requested);
  if (!difference.empty()) {
    const bool needs_legacy = decoded.transaction.kind < requested.kind;
    refuse(Code::signer_mismatch,
           "its " + difference + (needs_legacy ? " (fees.gas_price selects type 0)" : ""));
  }
  const Digest digest = keccak256(unsigned_bytes(requested));
  return signed_bytes(requested, verified_signature(digest, decoded.signature, sender));
}

[[noreturn]] void reject_signer_response(const Error& cause) {
  refuse(Code::signer_mismatch,
         "the signer's response differs from the request and was discarded: " + cause.message);
}

SignerRequest transaction_request(const TransactionIntent& intent, const Fees& fees) {
  const std::string target = intent.to.empty() ? "a new contract" : checksum_address(intent.to);
  SignerRequest request;
  request.subject =
      fmt::format("nonce {} ({} ether to {}, {} per gas)", intent.nonce,
                  intent.value.text_in(unit_decimals("ether")), target, fees_text(fees));
  request.cast = cast_transaction(transaction_with(intent, fees), intent.sender);
  request.methods.push_back({"eth_signTransaction", Json::array({node_transaction(intent, fees)})});
  return request;
}

SignerRequest typed_data_request(const Call& call, const std::string& sender,
                                 const Json& typed_data, const Digest& digest) {
  const Json params = Json::array({"0x" + to_hex(sender), dump_json(typed_data)});
  SignerRequest request;
  request.subject = fmt::format("the typed data with hash 0x{}", to_hex(digest));
  request.cancel = call.cancel();
  request.cast = cast_typed_data(typed_data);
  request.methods.push_back({"eth_signTypedData_v4", params});
  // Web3Signer has only this name, and forwards unknown methods to its node.
  request.methods.insert(call.has("signer") ? request.methods.begin() : request.methods.end(),
                         JsonRpcCall{"eth_signTypedData", params});
  return request;
}

}  // namespace

Task<std::string> request_transaction(Call& call, ChainClient& node, TransactionIntent intent,
                                      Fees fees, CancelPtr cancel) {
  Signer signer = signer_of(call, node);
  SignerRequest request = transaction_request(intent, fees);
  request.cancel = std::move(cancel);
  request.may_be_unsupported = !call.has("signer");
  const std::optional<std::string> response =
      co_await ask_signer(call, std::move(signer), std::move(request));
  std::string raw;
  try {
    if (response) {
      raw = verified_transaction(*response, transaction_with(intent, fees), intent.sender);
    }
  } catch (const Error& error) {
    reject_signer_response(error);
  }
  co_return raw;
}

Task<Signature> request_typed_data(Call& call, ChainClient& node, std::string sender,
                                   Json typed_data) {
  const Digest digest = typed_data_hash(typed_data);
  Signer signer = signer_of(call, node);
  SignerRequest request = typed_data_request(call, sender, portable_typed_data(typed_data), digest);
  const std::optional<std::string> response =
      co_await ask_signer(call, std::move(signer), std::move(request));
  try {
    co_return verified_signature(digest, parse_signature_text(response.value()), sender);
  } catch (const Error& error) {
    reject_signer_response(error);
  }
}

std::chrono::milliseconds signer_timeout(const Call& call, const ChainClient& node) {
  return signer_of(call, node).timeout;
}

bool is_signer_error(const Error& error) {
  return error.code == Code::signer_failed || error.code == Code::signer_mismatch;
}

}  // namespace runbook::eth
