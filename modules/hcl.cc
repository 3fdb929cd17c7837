#include "modules/hcl.h"

#include <fmt/format.h>

#include "engine/base/formats/hcl_text.h"

namespace runbook {

std::string as_hcl(const Json& variables) {
  dump_json(variables);  // refuses what is not UTF-8, and names it
  std::string text;
  for (const auto& [name, value] : variables.items()) {
    text += fmt::format("{} = {}\n", name, hcl_from_json(value.dump()));
  }
  return text;
}

}  // namespace runbook
