// balance, code, nonce, storage: what a chain keeps of an account.
#include "modules/declaration.h"
#include "modules/eth/chain/options.h"
#include "modules/eth/chain/read.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {

namespace {

Option address_of_account(std::string_view help) {
  return positional({"address", Type::string, Required::yes, help});
}

Option positional_block() {
  Option option = block_option();
  option.positional = true;
  return option;
}

std::string account(const Json& options) {
  const std::string address = address_option(options, "address");
  if (address.empty()) {
    refuse(Code::option_missing, "address is missing");
  }
  return "0x" + to_hex(address);
}

/// `method` of the account, at the block.
ChainRead account_read(const Json& options, std::string method,
                       Json (*result)(const Json& answered)) {
  ChainRead read;
  read.request.params = Json::array({account(options), block_parameter(options)});
  read.take = [method, result](const JsonRpcAnswer& answer) {
    return result(node_result(answer, method));
  };
  read.request.method = std::move(method);
  return read;
}

ChainRead read_balance(const Json& options, ArtifactFiles& /*files*/) {
  return account_read(options, "eth_getBalance",
                      [](const Json& answered) { return stored(node_quantity(answered)); });
}

ChainRead read_nonce(const Json& options, ArtifactFiles& /*files*/) {
  return account_read(options, "eth_getTransactionCount",
                      [](const Json& answered) { return Json(node_number(answered)); });
}

ChainRead read_code(const Json& options, ArtifactFiles& /*files*/) {
  return account_read(options, "eth_getCode", [](const Json& answered) {
    if (!answered.is_string()) {
      refuse(Code::jsonrpc_invalid,
             "the node returned no code: it may not have the state for this block");
    }
    return answered;
  });
}

ChainRead read_storage(const Json& options, ArtifactFiles& /*files*/) {
  const std::optional<Bigint> slot = quantity_option(options, "slot");
  if (!slot) {
    refuse(Code::option_missing, "slot is missing");
  }
  ChainRead read;
  read.request = {"eth_getStorageAt", Json::array({account(options), "0x" + to_hex(slot->word()),
                                                   block_parameter(options)})};
  read.take = [](const JsonRpcAnswer& answer) {
    // Some nodes leave the zeros in front out.
    return Json("0x" + to_hex(node_quantity(node_result(answer, "eth_getStorageAt")).word()));
  };
  return read;
}

Function balance_declared() {
  return {.name = "balance",
          .effect = Effect::read,
          .summary = "Returns the balance of an account in wei.",
          .options =
              joined({address_of_account("account address"), positional_block()}, chain_options()),
          .returns = {"bigint", "balance in wei"},
          .errors = chain_errors({Code::address_invalid, Code::option_invalid}),
          .tagged = true,
          .run = run_read<read_balance>};
}

Function code_declared() {
  return {.name = "code",
          .effect = Effect::read,
          .summary = "Returns the runtime bytecode of a contract.",
          .options =
              joined({address_of_account("contract address"), positional_block()}, chain_options()),
          .returns = {"string", "bytecode as hex; \"0x\" if there is no contract at the address"},
          .errors = chain_errors({Code::address_invalid, Code::option_invalid}),
          .tagged = true,
          .run = run_read<read_code>};
}

Function nonce_declared() {
  return {.name = "nonce",
          .effect = Effect::read,
          .summary =
              "Returns the transaction count of an account. With block = \"pending\", the count "
              "includes pending transactions.",
          .options =
              joined({address_of_account("account address"), positional_block()}, chain_options()),
          .returns = {"integer", ""},
          .errors = chain_errors({Code::address_invalid, Code::option_invalid}),
          .tagged = true,
          .run = run_read<read_nonce>};
}

Function storage_declared() {
  return {
      .name = "storage",
      .effect = Effect::read,
      .summary = "Returns one storage slot of a contract.",
      .options =
          joined({address_of_account("contract address"),
                  positional({"slot", Type::data, Required::yes,
                              "storage slot: a number, a decimal or hex string, or a bigint"}),
                  block_option()},
                 chain_options()),
      .returns = {"string", "32 bytes as hex"},
      .errors = chain_errors({Code::address_invalid, Code::bigint_invalid, Code::option_invalid}),
      .tagged = true,
      .run = run_read<read_storage>};
}

}  // namespace

std::vector<ReadPrimitive> state_reads() {
  return {{balance_declared(), read_balance},
          {code_declared(), read_code},
          {nonce_declared(), read_nonce},
          {storage_declared(), read_storage}};
}

}  // namespace runbook::eth
