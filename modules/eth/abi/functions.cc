// The primitives encode_call, encode_arguments, decode_result, decode_event and decode_error.
#include <fmt/format.h>

#include "modules/declaration.h"
#include "modules/eth/abi/decode.h"
#include "modules/eth/abi/encode.h"
#include "modules/eth/abi/json.h"
#include "modules/eth/abi/log.h"
#include "modules/eth/abi/revert.h"
#include "modules/eth/abi/signature.h"

namespace runbook::eth {

namespace {

Option signature_option(std::string_view help, Required required = Required::no) {
  return positional({"signature", Type::string, required, help});
}

Option data_option(std::string_view help) {
  return positional({"data", Type::string, Required::yes, help});
}

Option abi_option() {
  return {.name = "abi",
          .type = Type::data,
          .help =
              "contract ABI: the JSON ABI as a list, an artifact with an abi field, or a list of "
              "signatures"};
}

AbiEntry called(Call& call) {
  const std::string wanted = call.text("signature");
  if (!call.has("abi")) {
    return parse_signature(wanted);
  }
  const bool constructor = wanted.substr(0, wanted.find_first_of(" (")) == "constructor";
  return find_entry(read_abi(call.options().at("abi")),
                    constructor ? AbiEntry::Kind::constructor : AbiEntry::Kind::function, wanted);
}

AbiType types_option(Call& call) {
  std::vector<AbiType> types;
  for (const Json& text : call.options().at("types")) {
    types.push_back(parse_type(text.get<std::string>()));
  }
  return tuple_of(std::move(types));
}

Json encode_call(Call& call) {
  const AbiEntry entry = called(call);
  if (entry.kind != AbiEntry::Kind::function && entry.kind != AbiEntry::Kind::constructor) {
    refuse(Code::option_invalid, fmt::format("eth.encode_call: {} is an {} and cannot be called",
                                             signature_text(entry), kind_text(entry.kind)));
  }
  const Json arguments = call.has("args") ? call.options().at("args") : Json::array();
  return "0x" +
         to_hex(selector(entry) + abi_encode(entry.inputs, arguments, signature_text(entry)));
}

Json encode_arguments(Call& call) {
  return "0x" + to_hex(abi_encode(types_option(call), call.options().at("values"),
                                  "eth.encode_arguments"));
}

Function encode_call_declared() {
  return {
      .name = "encode_call",
      .summary =
          "Encodes calldata: the function selector and the arguments. For a constructor, encodes "
          "only the arguments, which must be appended to the bytecode.",
      .options = {signature_option("function signature, such as \"transfer(address to, uint256 "
                                   "amount)\" or \"constructor(…)\". If the abi option is set, the "
                                   "function name is enough unless the function is overloaded",
                                   Required::yes),
                  positional({"args", Type::data, Required::no,
                              "arguments, as a list or a table keyed by name; tuples take the same "
                              "two forms. Pass an integer as a number up to 2^53, a decimal or hex "
                              "string, \"1 ether\" or a bigint. Pass bytes as 0x-prefixed hex"}),
                  abi_option()},
      .returns = {"string", "0x-prefixed hex"},
      .errors = {Code::abi_invalid, Code::abi_entry_unclear, Code::abi_value_invalid,
                 Code::option_invalid},
      .reveals = true,
      .compute = encode_call};
}

Function encode_arguments_declared() {
  return {.name = "encode_arguments",
          .summary = "ABI-encodes values without a selector, like abi.encode in Solidity.",
          .options = {positional({"types", Type::strings, Required::yes,
                                  "ABI types, such as \"uint256\" or \"(address to, bytes data)[] "
                                  "calls\". Parameter names are optional; they are used only to "
                                  "match values passed by name and in error messages"}),
                      positional({"values", Type::data, Required::yes,
                                  "values as a list or a table keyed by name, in the formats that "
                                  "encode_call accepts"})},
          .returns = {"string", "0x-prefixed hex"},
          .errors = {Code::abi_invalid, Code::abi_value_invalid},
          .reveals = true,
          .compute = encode_arguments};
}

Json decode_result(Call& call) {
  if (call.has("signature") == call.has("types")) {
    refuse(Code::option_invalid, "eth.decode_result requires exactly one of signature and types");
  }
  const std::string data = from_hex(call.text("data"));
  const bool by_types = call.has("types");
  const AbiEntry entry = by_types ? AbiEntry{.outputs = types_option(call)} : called(call);
  const std::string subject = by_types ? "eth.decode_result" : signature_text(entry);
  return returned_values(entry, data, subject);
}

RawLog log_option(Call& call) {
  RawLog log{.topics = {}, .data = from_hex(call.text("data"))};
  for (const Json& topic : call.options().at("topics")) {
    log.topics.push_back(from_hex(topic.get<std::string>()));
    if (log.topics.back().size() != kWordBytes) {
      refuse(Code::option_invalid,
             fmt::format("eth.decode_event: topic {} has {} bytes, expected {}", log.topics.size(),
                         log.topics.back().size(), kWordBytes));
    }
  }
  return log;
}

Json decode_event(Call& call) {
  const std::string wanted = call.text_or("signature", "");
  if (wanted.empty() && !call.has("abi")) {
    refuse(Code::option_invalid, "eth.decode_event requires signature, abi, or both");
  }
  const Abi abi = call.has("abi") ? read_abi(call.options().at("abi"), AbiEntry::Kind::event)
                                  : Abi{parse_signature(wanted, AbiEntry::Kind::event)};
  const RawLog log = log_option(call);
  const AbiEntry& event = event_of(abi, wanted, log);
  return {{"name", event.name},
          {"signature", signature_text(event)},
          {"arguments", decode_log(event, log)}};
}

Json decode_error(Call& call) {
  const Abi abi =
      call.has("abi") ? read_abi(call.options().at("abi"), AbiEntry::Kind::error) : Abi();
  return decode_revert(abi, from_hex(call.text("data")));
}

Function decode_result_declared() {
  return {
      .name = "decode_result",
      .summary =
          "Decodes the return data of a call. Data that is not an exact encoding of the types is "
          "rejected.",
      .options =
          {signature_option(
               "function signature, such as \"balanceOf(address) returns (uint256)\". If the abi "
               "option is set, the function name is enough unless the function is overloaded"),
           data_option("return data of the call, as hex"),
           abi_option(),
           {"types", Type::strings, Required::no,
            "ABI types to decode, as in eth.encode_arguments; an alternative to the signature "
            "option"}},
      .returns = {"any",
                  "nil, a single value, or a table of values (keyed by name if all are named, "
                  "otherwise a list). Integers of up to 48 bits are numbers and larger ones are "
                  "bigints; addresses are checksummed; bytes are hex; tuples are tables or lists"},
      .errors = {Code::abi_invalid, Code::abi_entry_unclear, Code::abi_data_invalid,
                 Code::encoding_invalid, Code::option_invalid},
      .tagged = true,
      .compute = decode_result};
}

Function decode_event_declared() {
  return {.name = "decode_event",
          .summary = "Identifies the event of a log and decodes its arguments.",
          .options = {signature_option(
                          "event signature, such as \"Transfer(address indexed from, address "
                          "indexed to, uint256 value)\". If the abi option is set, you can give "
                          "only the event name, or omit this option unless the event is anonymous"),
                      abi_option(),
                      {"topics", Type::strings, Required::yes, "topics of the log, as hex"},
                      with_fallback({"data", Type::string, Required::no, "data of the log, as hex"},
                                    "0x")},
          .returns = table_with(
              {{"name", "string"},
               {"signature", "string"},
               {"arguments", "table",
                "event arguments, decoded as in eth.decode_result: a table keyed by name if all "
                "are named, otherwise a list, from which reading a name is an error. For an "
                "indexed string, bytes, array or tuple "
                "argument, the log contains only the hash of the value"}}),
          .errors = {Code::abi_invalid, Code::abi_entry_unclear, Code::abi_data_invalid,
                     Code::encoding_invalid, Code::option_invalid},
          .tagged = true,
          .compute = decode_event};
}

Function decode_error_declared() {
  return {.name = "decode_error",
          .summary = "Decodes revert data: a reason string, a panic code or a custom error.",
          .options = {data_option("revert data, as hex"),
                      {"abi", Type::data, Required::no,
                       "contract ABI, as in eth.encode_call; signature strings in it are treated "
                       "as custom errors, such as \"Unpaid(uint256 due)\""}},
          .returns = table_with(
              {{"message", "string", "human-readable description"},
               {"selector", "string?", "nil if the call reverted without data"},
               {"name", "string?", "nil if the error is not in the ABI"},
               {"signature", "string?"},
               {"arguments", "table?",
                "error arguments: a table keyed by name if all are named, otherwise a list"}}),
          .errors = {Code::abi_invalid, Code::abi_data_invalid, Code::encoding_invalid},
          .tagged = true,
          .compute = decode_error};
}

}  // namespace

std::vector<Function> abi_functions() {
  return {encode_call_declared(), encode_arguments_declared(), decode_result_declared(),
          decode_event_declared(), decode_error_declared()};
}

}  // namespace runbook::eth
