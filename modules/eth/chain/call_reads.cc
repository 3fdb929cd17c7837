// call, estimate: what a function would do now, without a transaction.
#include <fmt/format.h>

#include "engine/io/rpc/node_answer.h"
#include "modules/eth/abi/decode.h"
#include "modules/eth/chain/options.h"
#include "modules/eth/chain/read.h"
#include "modules/eth/chain/revert_error.h"
#include "modules/eth/contracts/contract_call.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {

namespace {

/// The transaction as eth_call and eth_estimateGas take it.
Json transaction_object(const Json& options, const ContractCall& call) {
  Json object = Json::object();
  for (const char* name : {"to", "from"}) {
    if (const std::string address = address_option(options, name); !address.empty()) {
      object[name] = "0x" + to_hex(address);
    }
  }
  for (const char* name : {"value", "gas"}) {
    if (const std::optional<Bigint> number = quantity_option(options, name)) {
      object[name] = number->hex();
    }
  }
  if (!call.data.empty()) {
    object["data"] = "0x" + to_hex(call.data);
  }
  return object;
}

/// The result, unless the call reverted, or could not be made.
const Json& accepted(const JsonRpcAnswer& answer, std::string_view method,
                     const std::string& subject, const Abi& abi) {
  if (revert_data(answer.error)) {
    throw revert_error(subject, abi, answer.error);
  }
  return node_result(answer, method);
}

/// "transfer(address,uint256) of 0x…".
std::string subject_of(const Json& options, const ContractCall& call) {
  const std::string to = address_option(options, "to");
  return fmt::format("{}{}", call.subject(),
                     to.empty() ? "" : fmt::format(" on {}", checksum_address(to)));
}

ChainRead read_call(const Json& options, ArtifactFiles& files) {
  ContractCall call = contract_call(options, files);
  if (address_option(options, "to").empty()) {
    refuse(Code::option_missing, "missing option \"to\" (the address of the contract to call)");
  }
  ChainRead read;
  read.request = {"eth_call",
                  Json::array({transaction_object(options, call), block_parameter(options)})};
  std::string subject = subject_of(options, call);
  read.take = [call = std::move(call), subject = std::move(subject)](const JsonRpcAnswer& answer) {
    const Json& result = accepted(answer, "eth_call", subject, call.abi);
    const std::string data = node_bytes(result);
    return call.function ? returned_values(*call.function, data, subject) : result;
  };
  return read;
}

/// The same of the transaction alone, without its block.
ChainRead alone(ChainRead read) {
  read.request.params.erase(1);
  return read;
}

ChainRead read_estimate(const Json& options, ArtifactFiles& files) {
  ContractCall call = contract_call(options, files);
  ChainRead read;
  read.request = {"eth_estimateGas",
                  Json::array({transaction_object(options, call), block_parameter(options)})};
  std::string subject = subject_of(options, call);
  read.take = [abi = std::move(call.abi),
               subject = std::move(subject)](const JsonRpcAnswer& answer) {
    return stored(node_quantity(accepted(answer, "eth_estimateGas", subject, abi)));
  };
  if (read.request.params[1] == "latest") {
    read.next = [without = read](const JsonRpcAnswer& answer) {
      return takes_no_block(answer.error) ? std::optional(alone(without)) : std::nullopt;
    };
  }
  return read;
}

std::vector<Option> would_be_options(Required to) {
  return joined(
      joined(contract_call_options(),
             {{"to", Type::string, to, "contract address"},
              {"from", Type::string, Required::no, "sender address for the simulated call"},
              {"value", Type::data, Required::no, "wei to send with the simulated call"},
              {"gas", Type::data, Required::no, "gas limit"},
              block_option()}),
      chain_options());
}

std::vector<Code> would_be_errors() {
  return chain_errors({Code::transaction_reverted, Code::abi_invalid, Code::abi_entry_unclear,
                       Code::abi_value_invalid, Code::abi_data_invalid, Code::artifact_invalid,
                       Code::address_invalid, Code::option_invalid});
}

Function call_declared() {
  return {
      .name = "call",
      .effect = Effect::read,
      .summary =
          "Calls a contract function with eth_call and decodes the result. No transaction is sent "
          "and no state changes.",
      .options = would_be_options(Required::yes),
      .returns = {"any",
                  "the result, decoded as in eth.decode_result; if the data option is used, the "
                  "raw return data as hex"},
      .errors = would_be_errors(),
      .tagged = true,
      .run = run_read<read_call>};
}

Function estimate_declared() {
  return {.name = "estimate",
          .effect = Effect::read,
          .summary =
              "Estimates the gas for a transaction. If the `to` option is omitted, estimates the "
              "gas to deploy the bytecode given in the `data` option.",
          .options = would_be_options(Required::no),
          .returns = {"bigint", ""},
          .errors = would_be_errors(),
          .tagged = true,
          .run = run_read<read_estimate>};
}

}  // namespace

std::vector<ReadPrimitive> call_reads() {
  return {{call_declared(), read_call}, {estimate_declared(), read_estimate}};
}

}  // namespace runbook::eth
