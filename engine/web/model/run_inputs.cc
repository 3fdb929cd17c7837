#include "engine/web/model/run_inputs.h"

#include <string>

#include "engine/base/log.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/records/session_context.h"
#include "engine/view/context_rows.h"

namespace runbook::web {

Json public_parameters(const RunState& state) {
  const Json values = current_parameters(state);
  Json shown = Json::object();
  for (const auto& [name, value] : values.items()) {
    const std::string stored = dump_json(value);
    const bool has_secret = stored.find(R"("$secret")") != std::string::npos ||
                            stored.find("rbsecret-") != std::string::npos;
    if (!has_secret && !value.is_null()) {
      shown[name] = value;
    }
  }
  return shown;
}

Json given_parameters(const RunState& state) {
  const SessionContext::Parameters latest = recorded_context(state)
                                                .value_or(SessionContext())
                                                .parameters.value_or(SessionContext::Parameters());
  const Json values = public_parameters(state);
  Json given = Json::object();
  for (const auto& [name, value] : values.items()) {
    const std::string source = latest.contains(name)
                                   ? latest.at(name).source
                                   : string_field(state.created.sources, name.c_str());
    if (!source.empty() && source != "default" && !source.starts_with("profile")) {
      given[name] = value;
    }
  }
  return given;
}

VariableValues env_file_variables(const Header& header, const std::filesystem::path& root) {
  try {
    return read_env_files(header, root, MissingEnvFile::skipped);
  } catch (const Error& error) {
    log_debug(error.message);
    return {};
  }
}

std::string parameters_line(const Json& values) {
  std::string line;
  for (const auto& [name, value] : values.items()) {
    line += (line.empty() ? "" : "  ") + name + "=" + one_line(value_text(value), 80);
  }
  return line;
}

}  // namespace runbook::web
