#include "engine/base/formats/hcl_text.h"

namespace runbook {

std::string hcl_from_json(std::string_view json) {
  std::string text;
  for (std::size_t i = 0; i < json.size(); ++i) {
    const std::string_view pair = json.substr(i, 2);
    if (pair == "\\b") {
      text += "\\u0008";
    } else if (pair == "\\f") {
      text += "\\u000c";
    } else if (json[i] == '\\') {
      text += pair;
    } else {
      text.append(pair == "${" || pair == "%{" ? 2 : 1, json[i]);
      continue;
    }
    ++i;
  }
  return text;
}

}  // namespace runbook
