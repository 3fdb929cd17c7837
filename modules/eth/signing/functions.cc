// The primitives sign_message, sign_typed_data and recover.
#include <fmt/format.h>

#include "engine/base/numbers/keccak.h"
#include "modules/eth/keys/key.h"
#include "modules/eth/signing/typed_data.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/word.h"
#include "modules/hashed_bytes.h"

namespace runbook::eth {

namespace {

const Option kKey{"key", Type::secret, Required::yes,
                  "private key: 64 hex digits, with or without 0x"};

/// Returns what is signed of a personal message (EIP-191, version 0x45).
Digest message_hash(Call& call) {
  const std::string message = hashed_bytes(call, "message");
  return keccak256(
      fmt::format("\x19"
                  "Ethereum Signed Message:\n{}{}",
                  message.size(), message));
}

std::string signature_text(const PrivateKey& key, const Digest& digest) {
  return "0x" + to_hex(key.sign(digest).bytes());
}

Json sign_message(Call& call) {
  const PrivateKey key = PrivateKey::parse(call.text("key"));
  return signature_text(key, message_hash(call));
}

Json sign_typed_data(Call& call) {
  const PrivateKey key = PrivateKey::parse(call.text("key"));
  return signature_text(key, typed_data_hash(call.options().at("typed_data")));
}

Function sign_message_declared() {
  return {.name = "sign_message",
          .summary = "Signs a personal message (EIP-191), like personal_sign in a wallet.",
          .options = {kKey,
                      {"message", Type::bytes, Required::yes, "message to sign (any bytes)"},
                      hex_choice_option()},
          .returns = {"string", "signature: 0x and 130 hex digits"},
          .errors = {Code::encoding_invalid, Code::option_invalid},
          .reveals = true,
          .result_public = true,
          .compute = sign_message};
}

Function sign_typed_data_declared() {
  return {.name = "sign_typed_data",
          .summary = "Signs typed data (EIP-712), like eth_signTypedData_v4.",
          .options = {kKey,
                      {"typed_data", Type::data, Required::yes,
                       "{ types, primaryType, domain, message }, as a table or a JSON string"}},
          .returns = {"string", "signature: 0x and 130 hex digits"},
          .errors = {Code::abi_invalid, Code::abi_value_invalid, Code::address_invalid,
                     Code::bigint_invalid, Code::encoding_invalid, Code::json_invalid,
                     Code::option_invalid},
          .reveals = true,
          .result_public = true,
          .compute = sign_typed_data};
}

Digest signed_digest(Call& call) {
  if (int{call.has("message")} + int{call.has("hash")} + int{call.has("typed_data")} != 1) {
    refuse(Code::option_invalid,
           "eth.recover requires exactly one of message, typed_data and hash");
  }
  if (call.has("typed_data")) {
    return typed_data_hash(call.options().at("typed_data"));
  }
  return call.has("hash") ? word_option(call, "eth.recover", "hash") : message_hash(call);
}

Json recover(Call& call) {
  return checksum_address(
      recover_address(signed_digest(call), parse_signature_text(call.text("signature"))));
}

Function recover_declared() {
  return {
      .name = "recover",
      .summary = "Recovers the signer's address from a signature.",
      .options = {{"signature", Type::string, Required::yes,
                   "65 bytes as hex, or 64 in compact form (EIP-2098)"},
                  {"message", Type::bytes, Required::no, "the personal message that was signed"},
                  hex_choice_option(),
                  {"typed_data", Type::data, Required::no,
                   "the signed typed data, as in eth.sign_typed_data; an alternative to the "
                   "message option"},
                  {"hash", Type::string, Required::no,
                   "the signed 32-byte hash, as hex; an alternative to the message option"}},
      .returns = {"string", "checksummed address"},
      .errors = {Code::abi_invalid, Code::abi_value_invalid, Code::address_invalid,
                 Code::bigint_invalid, Code::encoding_invalid, Code::json_invalid,
                 Code::option_invalid, Code::signature_invalid},
      .reveals = true,
      .result_public = true,
      .compute = recover};
}

}  // namespace

std::vector<Function> signing_functions() {
  return {sign_message_declared(), sign_typed_data_declared(), recover_declared()};
}

}  // namespace runbook::eth
