// The primitives keccak256, to_checksum_address, create_address and create2_address.
#include <fmt/format.h>

#include "engine/base/numbers/keccak.h"
#include "modules/declaration.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/quantity.h"
#include "modules/eth/values/word.h"
#include "modules/hashed_bytes.h"

namespace runbook::eth {

namespace {

constexpr std::string_view kCreate2 = "eth.create2_address";

Json keccak256_function(Call& call) {
  return "0x" + to_hex(keccak256(hashed_bytes(call, "data")));
}

Json to_checksum_address(Call& call) {
  return checksum_address(parse_address(call.text("address")));
}

Json create_address_function(Call& call) {
  // EIP-2681: an account at the last nonce can do nothing any more.
  static const Bigint kMostNonce = Bigint::parse("0xfffffffffffffffe");
  const Bigint nonce = parse_quantity(call.options().at("nonce"));
  if (nonce.is_negative() || nonce > kMostNonce) {
    refuse(Code::option_invalid,
           fmt::format("eth.create_address: nonce = {}; must be from 0 to 2^64 - 2", nonce.text()));
  }
  const std::string from = parse_address(call.text("from"));
  return checksum_address(create_address(from, std::stoull(nonce.text())));
}

Digest init_code_hash(Call& call) {
  if (call.has("init_code") == call.has("init_code_hash")) {
    refuse(Code::option_invalid,
           "eth.create2_address requires exactly one of init_code and init_code_hash");
  }
  if (call.has("init_code")) {
    return keccak256(from_hex(call.text("init_code")));
  }
  return word_option(call, kCreate2, "init_code_hash");
}

Json create2_address_function(Call& call) {
  const Digest hash = init_code_hash(call);
  const std::string salt = word_bytes(word_option(call, kCreate2, "salt"));
  return checksum_address(create2_address(parse_address(call.text("from")), salt, hash));
}

Function keccak256_declared() {
  return {.name = "keccak256",
          .summary = "Returns the Keccak-256 hash of the data.",
          .options = {positional({"data", Type::bytes, Required::yes, "data to hash (any bytes)"}),
                      hex_choice_option()},
          .returns = {"string", "0x and 64 hex digits"},
          .errors = {Code::encoding_invalid, Code::option_invalid},
          .reveals = true,
          .result_public = true,
          .compute = keccak256_function};
}

Function to_checksum_address_declared() {
  return {.name = "to_checksum_address",
          .summary =
              "Returns the checksummed form of an address (EIP-55). A mixed-case address with an "
              "invalid checksum is rejected.",
          .options = {positional(
              {"address", Type::string, Required::yes,
               "0x and 40 hex digits: all lower case, all upper case, or correctly checksummed"})},
          .returns = {"string", "0x and 40 hex digits in mixed case"},
          .errors = {Code::address_invalid},
          .compute = to_checksum_address};
}

Function create_address_declared() {
  return {.name = "create_address",
          .summary =
              "Computes the address of the contract that an account creates with a given nonce. "
              "eth.deploy does not use this computation: it takes the address from the receipt.",
          .options =
              {positional({"from", Type::string, Required::yes, "address of the creating account"}),
               positional(
                   {"nonce", Type::data, Required::yes,
                    "nonce of the creating transaction: a number, a decimal string or a bigint"})},
          .returns = {"string", "checksummed address"},
          .errors = {Code::address_invalid, Code::bigint_invalid, Code::option_invalid},
          .compute = create_address_function};
}

Function create2_address_declared() {
  return {
      .name = "create2_address",
      .summary = "Computes the address of a contract created with CREATE2 (EIP-1014).",
      .options =
          {{"from", Type::string, Required::yes,
            "address of the contract that executes CREATE2, often a factory"},
           {"salt", Type::string, Required::yes, "32 bytes as hex"},
           {"init_code", Type::string, Required::no,
            "creation bytecode with the constructor's arguments, as hex"},
           {"init_code_hash", Type::string, Required::no,
            "Keccak-256 hash of the init code, as hex; an alternative to the init_code option"}},
      .returns = {"string", "checksummed address"},
      .errors = {Code::address_invalid, Code::encoding_invalid, Code::option_invalid},
      .compute = create2_address_function};
}

}  // namespace

std::vector<Function> value_functions() {
  return {keccak256_declared(), to_checksum_address_declared(), create_address_declared(),
          create2_address_declared()};
}

}  // namespace runbook::eth
