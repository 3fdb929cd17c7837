#include "modules/eth/deployments/inputs.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/numbers/keccak.h"
#include "engine/base/text/shown_text.h"
#include "modules/eth/abi/decode.h"
#include "modules/eth/contracts/init_code.h"
#include "modules/eth/deployments/create2.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {
namespace {

constexpr const char* kMetadataInput = "compiler metadata";
constexpr const char* kSecretInput = "(secret)";
constexpr std::size_t kLongestInput = 1000;

std::string bytes_summary(std::string_view bytes) {
  return fmt::format("{} bytes, hash {}", bytes.size(), to_hex(keccak256(bytes)).substr(0, 8));
}

/// solc ends the bytecode with a CBOR map and its length in two bytes. Returns the size of both.
std::size_t metadata_size(std::string_view code) {
  const auto from_end = [code](std::size_t distance) -> std::size_t {
    return distance <= code.size() ? static_cast<unsigned char>(code[code.size() - distance]) : 0U;
  };
  const std::size_t size = from_end(2) * 256 + from_end(1) + 2;
  return from_end(size) >= 0xa1 && from_end(size) <= 0xa5 ? size : 0;
}

bool has_secret_part(const Call& call, const Json& value) {
  if (!value.is_structured()) {
    return call.holds_secret(value.is_string() ? value.get<std::string>() : value.dump());
  }
  return std::any_of(value.begin(), value.end(),
                     [&call](const Json& part) { return has_secret_part(call, part); });
}

std::string decoded_text(const Json& value) {
  if (!value.is_structured() || value.contains("$bigint") || value.contains("$list")) {
    return value_text(value);
  }
  std::vector<std::string> parts;
  for (const auto& [name, part] : value.items()) {
    parts.push_back((value.is_object() ? name + " = " : "") + decoded_text(part));
  }
  return fmt::format("[{}]", fmt::join(parts, ", "));
}

/// Decodes them from the init code, so that their spelling in the recipe does not matter.
void add_constructor_arguments(const Call& call, const Artifact& artifact, Json& inputs) {
  const Json args = call.options().value("args", Json());
  if (args.empty()) {
    return;
  }
  if (has_secret_part(call, args)) {
    inputs["arguments"] = kSecretInput;
    return;
  }
  const std::string code = init_code(artifact, call.options().value("libraries", Json()), args);
  const AbiType& types =
      find_entry(artifact.abi, AbiEntry::Kind::constructor, "constructor").inputs;
  const Json values = abi_decode(types, code.substr(artifact.bytecode.size()), "constructor");
  for (std::size_t i = 0; i < types.parts.size(); ++i) {
    const std::string& name = types.parts[i].name;
    const std::string text = decoded_text(values.at(i));
    inputs["argument " + (name.empty() ? std::to_string(i + 1) : name)] =
        text.size() > kLongestInput ? bytes_summary(text) : one_line(text, kLongestInput);
  }
}

}  // namespace

Json deployment_inputs(const Call& call, const Artifact& artifact) {
  const std::string_view code = artifact.bytecode;
  const std::size_t size = code.size() - metadata_size(code);
  Json inputs = {{"bytecode", bytes_summary(code.substr(0, size))},
                 {kMetadataInput, bytes_summary(code.substr(size))}};
  const auto add = [&](const std::string& label, const char* option, const std::string& text) {
    const bool is_secret = has_secret_part(call, call.options().value(option, Json()));
    inputs[label] = is_secret ? kSecretInput : text;
  };
  const std::string linked = link_bytecode(artifact, call.options().value("libraries", Json()));
  for (const Artifact::Link& link : artifact.links) {
    add("library " + link.library, "libraries",
        checksum_address(linked.substr(link.start, kAddressBytes)));
  }
  add("value", "value", quantity_option(call.options(), "value").value_or(Bigint()).text());
  if (call.has("salt")) {
    add("salt", "salt", "0x" + to_hex(parse_salt(call.text("salt"))));
  }
  add_constructor_arguments(call, artifact, inputs);
  return inputs;
}

std::string inputs_difference(const Json& recorded, const Json& wanted) {
  if (!recorded.is_object()) {
    return "\n  its record has only an address, so the init code cannot be compared";
  }
  Json all = recorded;
  all.update(wanted);
  std::string text;
  bool is_only_metadata = true;
  for (const auto& [label, value] : all.items()) {
    const std::string before = value_text(recorded.value(label, Json("none")));
    const std::string after = value_text(wanted.value(label, Json("none")));
    if (before != after || value == kSecretInput) {
      text += fmt::format("\n  {}: {} -> {}", label, before, after);
      is_only_metadata = is_only_metadata && label == kMetadataInput;
    }
  }
  if (is_only_metadata && !text.empty()) {
    text += "\n  only the metadata differs, as it does after an edited comment or a renamed file";
  }
  return text;
}

}  // namespace runbook::eth
