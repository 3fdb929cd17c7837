#include "modules/service/spec.h"

#include <string>

#include "modules/service/port.h"

namespace runbook::service {

ServiceSpec spec_of(Call& call, int port) {
  ServiceSpec spec;
  spec.name = call.text("name");
  spec.port = port;
  for (const Json& argument : call.options().at("argv")) {
    spec.argv.push_back(with_port(argument.get<std::string>(), port));
  }
  if (spec.argv.empty()) {
    refuse(Code::option_missing, "service.start: the program is missing");
  }
  spec.cwd = call.text_or("cwd", call.host().root.string());
  spec.restart = call.text_or("restart", "never");
  spec.grace = call.duration_or("grace", spec.grace);
  const Json environment = call.options().value("env", Json::object());
  for (const auto& [name, value] : environment.items()) {
    if (value == false) {
      spec.unset.push_back(name);
      continue;
    }
    spec.env.emplace_back(
        name, value.is_string() ? with_port(value.get<std::string>(), port) : value.dump());
  }
  return spec;
}

}  // namespace runbook::service
