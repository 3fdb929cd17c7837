#include "modules/eth/sending/description.h"

#include <fmt/format.h>

#include "engine/base/text/shown_text.h"
#include "modules/eth/abi/decode.h"
#include "modules/eth/contracts/artifact_files.h"
#include "modules/eth/contracts/contract_call.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {
namespace {

constexpr std::size_t kLongestArgument = 100;
constexpr std::size_t kSelectorDigits = 10;  ///< with 0x

std::string argument_list(const Json& arguments);

/// Long strings are replaced rather than cut, because half a secret would not be masked.
std::string argument_text(const Json& value) {
  if (value.is_structured() && !value.contains("$bigint") && !value.contains("$list")) {
    return "[" + argument_list(value) + "]";
  }
  std::string text = value_text(value);
  if (text.size() <= kLongestArgument) {
    return text;
  }
  return fmt::format("({} bytes)", text.starts_with("0x") ? text.size() / 2 - 1 : text.size());
}

std::string argument_list(const Json& arguments) {
  std::vector<std::string> parts;
  for (const auto& [name, value] : arguments.items()) {
    parts.push_back((arguments.is_object() ? name + " = " : "") + argument_text(value));
  }
  return fmt::to_string(fmt::join(parts, ", "));
}

std::string named_call_text(const AbiEntry& function, const Json& values) {
  std::vector<std::string> parts;
  for (const AbiType& input : function.inputs.parts) {
    const std::string value = argument_text(values.at(parts.size()));
    parts.push_back(input.name.empty() ? value : input.name + " = " + value);
  }
  return fmt::format("{}({})", function.name, fmt::join(parts, ", "));
}

std::string option_text(const Call& call, const char* name) {
  return argument_text(call.options().value(name, Json()));
}

std::string amount_text(const Call& call, const char* name) {
  try {
    return ether_text(parse_quantity(call.options().value(name, Json())));
  } catch (const Error&) {
    return option_text(call, name);  // the preview reports the error
  }
}

std::string value_suffix(const Call& call) {
  return call.has("value") ? " with " + amount_text(call, "value") : "";
}

/// Names the handle, unless it is the recipe's first.
std::string handle_suffix(const Call& call) {
  const std::string name = call.text_or("chain", "chain");
  return name == "chain" ? "" : fmt::format(" on \"{}\"", name);
}

/// Returns "NAME, " if the call's ABI has the function that its raw data selects.
std::string selected_function_prefix(Call& call) {
  try {
    const ContractCall called = contract_call(call.options(), artifact_files(call));
    for (const AbiEntry& entry : called.abi) {
      if (entry.kind == AbiEntry::Kind::function && called.data.starts_with(selector(entry))) {
        return entry.name + ", ";
      }
    }
  } catch (const Error&) {
    return {};  // the data contains a secret, or the call itself reports the error
  }
  return {};
}

std::string called_function_text(Call& call) {
  if (call.has("signature")) {
    const std::string signature = call.text("signature");
    return fmt::format("{}({})", signature.substr(0, signature.find('(')),
                       argument_list(call.options().value("args", Json::array())));
  }
  const std::string data = call.text_or("data", "0x");
  if (data.starts_with("0x") && data.size() > kSelectorDigits) {
    return fmt::format("{}data {}... ({} bytes)", selected_function_prefix(call),
                       data.substr(0, kSelectorDigits), data.size() / 2 - 1);
  }
  return selected_function_prefix(call) + "data " + argument_text(data);
}

}  // namespace

std::string ether_text(const Bigint& wei) {
  return wei.text_in(unit_decimals("ether")) + " ether";
}

std::string describe_send(Call& call) {
  return fmt::format("eth.send {} to {}{}{}", called_function_text(call), option_text(call, "to"),
                     value_suffix(call), handle_suffix(call));
}

std::string describe_transfer(Call& call) {
  return fmt::format("eth.transfer {} to {}{}", amount_text(call, "value"), option_text(call, "to"),
                     handle_suffix(call));
}

std::string describe_deploy(Call& call) {
  const Json artifact = call.options().value("artifact", Json());
  std::string text = "an inline artifact";
  if (artifact.is_string()) {
    text = artifact.get<std::string>();
    if (const std::string root = call.host().root.string() + "/"; text.starts_with(root)) {
      text.erase(0, root.size());
    }
  }
  if (call.has("args")) {
    text += fmt::format(" ({})", argument_list(call.options().at("args")));
  }
  if (call.has("name")) {
    text += fmt::format(" as \"{}\"", call.text("name"));
  }
  return fmt::format("eth.deploy {}{}{}", text, value_suffix(call), handle_suffix(call));
}

std::string describe_top_up(Call& call) {
  return fmt::format("eth.top_up {} to {}{}", option_text(call, "to"), amount_text(call, "target"),
                     handle_suffix(call));
}

std::string decoded_data(const Call& call, const TransactionRequest& request) {
  if (!call.has("data")) {
    return {};
  }
  for (const AbiEntry& entry : request.abi) {
    if (entry.kind != AbiEntry::Kind::function || !request.data.starts_with(selector(entry))) {
      continue;
    }
    if (call.holds_secret(call.text("data"))) {
      return signature_text(entry);
    }
    try {
      const std::string encoded = request.data.substr(selector(entry).size());
      return named_call_text(entry, abi_decode(entry.inputs, encoded, entry.name));
    } catch (const Error& error) {
      return error.message;  // a contract may accept data that the strict decoder rejects
    }
  }
  return {};
}

}  // namespace runbook::eth
