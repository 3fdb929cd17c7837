#include "engine/step/loops/item_failures.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/text/first_line.h"
#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

/// Returns why an item failed, on one line: the last output of its command if there is any, because
/// that says more than an exit status.
std::string reason_of(const Error& error) {
  std::string reason = first_line(error.message);
  if (error.detail.is_object()) {
    for (const Json& line : error.detail.value("lines", Json::array())) {
      if (line.is_string() && !one_line(line.get<std::string>()).empty()) {
        reason = one_line(line.get<std::string>());
      }
    }
  }
  return reason;
}

}  // namespace

Error error_of_items(Code code, std::string heading, const std::vector<Error>& failures) {
  constexpr std::size_t kNamed = 10;
  Json all = Json::array();
  std::string message = std::move(heading);
  for (const Error& error : failures) {
    all.push_back(error.to_json());
    if (all.size() <= kNamed) {
      message += fmt::format("\n  {}: {} {}", error.path, code_text(error.code), reason_of(error));
    }
  }
  std::string hint;  // else that of the code
  if (failures.size() > kNamed) {
    message += fmt::format("\n  and {} more", failures.size() - kNamed);
    hint = "list all failures with runbook status; retry them with runbook resume";
  }
  Error error(code, std::move(message), std::move(hint), Json{{"failures", std::move(all)}});
  error.effect = EffectDone::none;
  return error;
}

}  // namespace runbook
