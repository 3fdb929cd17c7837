#include "engine/session/run_parameters.h"

#include "engine/base/text/shown_text.h"
#include "engine/journal/first_event.h"
#include "engine/journal/records/session_context.h"

namespace runbook {

std::string distinct_parameters(Store& store, const std::string& run, const Json& other) {
  const Json created = read_first_event(store, run);
  if (!created.contains("parameters") || !created.contains("sources")) {
    return {};
  }
  std::string text;
  for (const auto& [name, value] : created.at("parameters").items()) {
    const bool differs = other.is_null()
                             ? string_field(created.at("sources"), name.c_str()) != "default"
                             : other.value(name, Json()) != value;
    const std::string stored = value.dump();
    const bool has_secret = stored.find("\"$secret") != std::string::npos ||
                            stored.find("rbsecret-") != std::string::npos;
    if (differs && !has_secret && !value.is_null()) {
      text += (text.empty() ? "" : ", ") + name + "=" + parameter_summary(value);
    }
  }
  return one_line(text);
}

}  // namespace runbook
