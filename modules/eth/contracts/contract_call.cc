#include "modules/eth/contracts/contract_call.h"

#include <fmt/format.h>

#include "modules/declaration.h"
#include "modules/eth/abi/encode.h"
#include "modules/eth/abi/json.h"
#include "modules/eth/abi/signature.h"

namespace runbook::eth {

namespace {

Json option_of(const Json& options, const char* name) {
  return options.value(name, Json());
}

}  // namespace

std::string ContractCall::subject() const {
  return function ? signature_text(*function)
                  : fmt::format("a call with {} bytes of data", data.size());
}

std::vector<Option> contract_call_options() {
  return {
      {.name = "signature",
       .type = Type::string,
       .help = "function signature, such as \"transfer(address to, uint256 amount)\". If the abi "
               "option is set, the function name is enough unless the function is overloaded",
       .positional = true},
      positional({"args", Type::data, Required::no,
                  "arguments as a list or a table keyed by name, as in encode_call"}),
      {"abi", Type::data, Required::no,
       "contract ABI: the JSON ABI as a list, an artifact, an artifact path, or a list of "
       "signatures; also used to decode custom errors"},
      {"data", Type::string, Required::no,
       "raw calldata as hex; an alternative to the signature option"}};
}

Abi given_abi(const Json& options, ArtifactFiles& files, AbiEntry::Kind kind) {
  const Json abi = option_of(options, "abi");
  if (abi.is_null()) {
    return {};
  }
  if (!abi.is_string()) {
    return read_abi(abi, kind);
  }
  // A file may serve calls too: in it only a constructor that says so is one.
  const bool is_constructor = kind == AbiEntry::Kind::constructor;
  return files.read(abi, is_constructor ? AbiEntry::Kind::function : kind)->abi;
}

ContractCall contract_call(const Json& options, ArtifactFiles& files) {
  ContractCall call{.function = std::nullopt, .data = {}, .abi = given_abi(options, files)};
  const Json signature = option_of(options, "signature");
  const Json data = option_of(options, "data");
  const Json args = option_of(options, "args");
  if (!data.is_null()) {
    if (!signature.is_null() || !args.is_null() || !data.is_string()) {
      refuse(Code::option_invalid,
             "option \"data\" must be a hex string and cannot be combined with signature or args");
    }
    call.data = from_hex(data.get_ref<const std::string&>());
    return call;
  }
  if (signature.is_null()) {
    if (!args.is_null()) {
      refuse(Code::option_invalid, "option \"args\" requires a signature");
    }
    return call;
  }
  if (!signature.is_string()) {
    refuse(Code::option_invalid, "signature must be a string");
  }
  const auto& wanted = signature.get_ref<const std::string&>();
  call.function = option_of(options, "abi").is_null()
                      ? parse_signature(wanted)
                      : find_entry(call.abi, AbiEntry::Kind::function, wanted);
  if (call.function->kind != AbiEntry::Kind::function) {
    refuse(Code::option_invalid, fmt::format("{} is an {} and cannot be called", call.subject(),
                                             kind_text(call.function->kind)));
  }
  call.data =
      selector(*call.function) +
      abi_encode(call.function->inputs, args.is_null() ? Json::array() : args, call.subject());
  return call;
}

}  // namespace runbook::eth
