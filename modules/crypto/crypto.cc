// Hashes, encodings and random bytes.

#include <fmt/format.h>

#include "engine/base/id.h"
#include "engine/base/numbers/keccak.h"
#include "modules/declaration.h"
#include "modules/hashed_bytes.h"
#include "modules/modules.h"

namespace runbook::crypto {

// Each stands beside the code that it calls.
std::vector<Function> base58_functions();   ///< base58.cc
std::vector<Function> cipher_functions();   ///< cipher.cc: X25519, AES, derived keys
std::vector<Function> name_id_functions();  ///< name_id.cc: UUIDs of names

}  // namespace runbook::crypto

namespace runbook {

namespace {

std::string data_option(Call& call) {
  const std::string data = call.text("data");
  return call.flag("hex") ? from_hex(data) : data;
}

Json sha256_function(Call& call) {
  return to_hex(sha256(data_option(call)));
}

Json keccak256_function(Call& call) {
  return "0x" + to_hex(keccak256(hashed_bytes(call, "data")));
}

Json hmac_sha256_function(Call& call) {
  return to_hex(hmac_sha256(call.text("key"), data_option(call)));
}

Json base64_encode(Call& call) {
  return to_base64(data_option(call));
}
Json base64url_encode(Call& call) {
  return to_base64url(data_option(call));
}
Json base64_decode(Call& call) {
  return from_base64(call.text("text"));
}
Json hex_encode(Call& call) {
  return to_hex(call.text("data"));
}
Json hex_decode(Call& call) {
  return from_hex(call.text("text"));
}

Task<Json> random(Call& call) {
  constexpr std::int64_t kMost = 1024;
  call.set_source(Source::run);
  const std::int64_t size = call.integer_or("bytes", 32);
  const std::string encoding = call.text_or("encoding", "hex");
  if (size < 1 || size > kMost) {
    refuse(Code::option_invalid,
           fmt::format("crypto.random: bytes = {}; expected 1 to {}", size, kMost));
  }
  std::vector<std::uint8_t> drawn(static_cast<std::size_t>(size));
  random_bytes(drawn);
  const std::string bytes(drawn.begin(), drawn.end());
  if (encoding == "hex") {
    co_return to_hex(bytes);
  }
  co_return encoding == "base64" ? to_base64(bytes) : to_base64url(bytes);
}

const Option kData = positional({"data", Type::bytes, Required::yes, "any bytes"});
const Option kHex{"hex", Type::boolean, Required::no,
                  "true: treat `data` as hex (with or without 0x) and decode it first"};

Option text_option(std::string_view help) {
  return positional({"text", Type::string, Required::yes, help});
}

std::vector<Function> hashes() {
  return {
      {.name = "sha256",
       .summary = "Computes a SHA-256 hash.",
       .options = {kData, kHex},
       .returns = {"string", "64 hex digits"},
       .errors = {Code::encoding_invalid},
       .reveals = true,
       .result_public = true,
       .compute = sha256_function},
      {.name = "keccak256",
       .summary = "Computes a Keccak-256 hash, as used by Ethereum.",
       .options = {kData, hex_choice_option()},
       .returns = {"string", "0x and 64 hex digits"},
       .errors = {Code::encoding_invalid, Code::option_invalid},
       .reveals = true,
       .result_public = true,
       .compute = keccak256_function},
      {.name = "hmac_sha256",
       .summary = "Computes an HMAC-SHA256, for example to sign a request.",
       .options = {positional({"key", Type::bytes, Required::yes, "any bytes, usually a secret"}),
                   kData, kHex},
       .returns = {"string", "64 hex digits"},
       .errors = {Code::encoding_invalid},
       .reveals = true,
       .result_public = true,
       .compute = hmac_sha256_function}};
}

std::vector<Function> encodings() {
  return {{.name = "base64_encode",
           .summary = "Encodes bytes as base64 with padding.",
           .options = {kData, kHex},
           .returns = {"string", "secret if the input contains a secret"},
           .errors = {Code::encoding_invalid},
           .reveals = true,
           .compute = base64_encode},
          {.name = "base64url_encode",
           .summary = "Encodes bytes as URL-safe base64 without padding.",
           .options = {kData, kHex},
           .returns = {"string", "secret if the input contains a secret"},
           .errors = {Code::encoding_invalid},
           .reveals = true,
           .compute = base64url_encode},
          {.name = "base64_decode",
           .summary = "Decodes standard or URL-safe base64, with or without padding.",
           .options = {text_option("a base64 string without line breaks")},
           .returns = {"string", "secret if the input contains a secret"},
           .errors = {Code::encoding_invalid},
           .reveals = true,
           .compute = base64_decode},
          {.name = "hex_encode",
           .summary = "Encodes bytes as lowercase hex.",
           .options = {kData},
           .returns = {"string", "hex without 0x; secret if the input contains a secret"},
           .errors = {Code::option_invalid},
           .reveals = true,
           .compute = hex_encode},
          {.name = "hex_decode",
           .summary = "Decodes a hex string.",
           .options = {text_option("upper- or lowercase hex digits, with or without 0x")},
           .returns = {"string", "secret if the input contains a secret"},
           .errors = {Code::encoding_invalid},
           .reveals = true,
           .compute = hex_decode}};
}

Function random_function() {
  return {
      .name = "random",
      .effect = Effect::read,
      .summary =
          "Returns random bytes from the operating system. For a password or a key, set the keep "
          "option; otherwise, a step that returns the value stores it in the journal in plain "
          "text.",
      .options = {with_fallback(positional({"bytes", Type::integer, Required::no,
                                            "number of bytes, up to 1024"}),
                                32),
                  with_fallback({"encoding",
                                 Type::string,
                                 Required::no,
                                 "encoding of the result",
                                 {"hex", "base64", "base64url"}},
                                "hex"),
                  {"keep", Type::string, Required::no, "makes the result a secret with this name"}},
      .returns = {"string", "the encoded bytes; a secret if the keep option is set"},
      .errors = {Code::option_invalid, Code::secret_too_short},
      .run = random};
}

}  // namespace

Module crypto_module() {
  Module module{.name = "crypto",
                .summary = "Hashes, encodings, keys and random bytes.",
                .functions = hashes()};
  for (const auto declare :
       {encodings, crypto::base58_functions, crypto::name_id_functions, crypto::cipher_functions}) {
    for (Function& function : declare()) {
      module.functions.push_back(std::move(function));
    }
  }
  module.functions.push_back(random_function());
  return module;
}

}  // namespace runbook
