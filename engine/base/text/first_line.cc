#include "engine/base/text/first_line.h"

#include <algorithm>

#include "engine/base/text/shown_text.h"

namespace runbook {

std::string first_line(std::string_view text, std::size_t limit) {
  constexpr std::string_view kBlank = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(kBlank), text.size()));
  const std::size_t end = std::min(text.find('\n'), text.size());
  const bool is_all = text.find_first_not_of(kBlank, end) == std::string_view::npos;
  return one_line(text.substr(0, end), limit) + (is_all ? "" : " …");
}

}  // namespace runbook
