#include "engine/lua/calls/call_description.h"

#include <fmt/format.h>

#include <vector>

#include "engine/base/secrets/secret_name.h"

namespace runbook::lua {
namespace {

constexpr std::size_t kLongestShownString = 200;

std::string in_braces(const std::vector<std::string>& parts) {
  return parts.empty() ? "{}" : fmt::format("{{ {} }}", fmt::join(parts, ", "));
}

std::string option_value_text(const Json& value, const std::string& root) {
  if (value.is_string()) {
    std::string text = value.get<std::string>();
    if (text.size() > kLongestShownString || text.find('\n') != std::string::npos) {
      return fmt::format("({} bytes)", text.size());
    }
    if (text.starts_with(root + "/")) {
      text.erase(0, root.size() + 1);
    }
    return Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
  }
  if (value.contains("$bigint")) {
    return string_field(value, "$bigint");
  }
  if (!value.is_structured()) {
    return value.dump();
  }
  std::vector<std::string> parts;
  for (const auto& [key, item] : value.items()) {
    parts.push_back(value.is_array() ? option_value_text(item, root) : key + " = ...");
  }
  return in_braces(parts);
}

}  // namespace

std::string describe_call(const Primitive& primitive, Call& call) {
  const Function& function = *primitive.function;
  if (function.describe != nullptr) {
    return function.describe(call);
  }
  const std::string root = call.host().root.string();
  std::vector<std::string> parts;
  for (const Option& option : function.options) {
    const auto value = call.options().find(option.name);
    if (value == call.options().end() || *value == option.fallback || option.type == Type::secret ||
        (value->is_string() && !option.positional && names_secret(option.name))) {
      continue;
    }
    if (option.rest) {
      for (const Json& item : *value) {
        parts.push_back(option_value_text(item, root));
      }
    } else if (option.name == "data") {  // a payload, such as the plaintext of sops.encrypt
      parts.emplace_back("data = ...");
    } else {
      parts.push_back(fmt::format("{} = {}", option.name, option_value_text(*value, root)));
    }
  }
  return fmt::format("{} {}", primitive.name, in_braces(parts));
}

}  // namespace runbook::lua
