#include "modules/helm/flags.h"

#include <fmt/core.h>

#include "engine/base/error.h"

namespace runbook::helm {

std::string flag_of(const std::string& name, const Json& value) {
  if (value == Json(true)) {
    return "--" + name;
  }
  if (value.is_string() || value.is_number() || value.is_boolean()) {
    return fmt::format("--{}={}", name,
                       value.is_string() ? value.get<std::string>() : value.dump());
  }
  refuse(Code::option_invalid,
         fmt::format("flags: {} must be a string, a number or a boolean", name));
}

std::string list_flag(const std::string& name, const std::string& value) {
  if (value.find_first_of(",\"\n") == std::string::npos) {
    return fmt::format("--{}={}", name, value);
  }
  std::string doubled;
  for (const char c : value) {
    doubled += c == '"' ? "\"\"" : std::string(1, c);
  }
  return fmt::format("--{}=\"{}\"", name, doubled);
}

}  // namespace runbook::helm
