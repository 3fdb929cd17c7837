#include "engine/web/model/run_inputs.h"

#include <string>

#include "engine/base/text/shown_text.h"

namespace runbook::web {

Json given_parameters(const Json& values, const Json& sources) {
  Json given = Json::object();
  for (const auto& [name, value] : values.items()) {
    const std::string source = string_field(sources, name.c_str());
    const std::string stored = dump_json(value);
    const bool has_secret = stored.find(R"("$secret")") != std::string::npos ||
                            stored.find("rbsecret-") != std::string::npos;
    if (!source.empty() && source != "default" && !source.starts_with("profile") && !has_secret) {
      given[name] = value;
    }
  }
  return given;
}

std::string parameters_line(const Json& values) {
  std::string line;
  for (const auto& [name, value] : values.items()) {
    line += (line.empty() ? "" : "  ") + name + "=" + one_line(value_text(value), 80);
  }
  return line;
}

}  // namespace runbook::web
