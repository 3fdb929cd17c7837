#include "engine/base/text/valid_text.h"

#include "engine/base/error.h"
#include "engine/base/text/utf8.h"

namespace runbook {

std::string valid_text(std::string_view text) {
  std::string valid;
  for (std::size_t bad = invalid_utf8(text); bad != std::string_view::npos;
       bad = invalid_utf8(text)) {
    valid.append(text.substr(0, bad)).append("\xEF\xBF\xBD");
    text.remove_prefix(bad + 1);
  }
  return valid.append(text);
}

RawJson valid_json(const Json& value) {
  try {
    return RawJson(dump_json(value));
  } catch (const Error&) {  // a string is not UTF-8
    return RawJson(value.dump(-1, ' ', false, Json::error_handler_t::replace));
  }
}

}  // namespace runbook
