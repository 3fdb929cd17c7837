#include "engine/view/markdown.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"

namespace runbook {

std::string markdown_code(std::string_view text) {
  std::string word = one_line(text);
  std::replace(word.begin(), word.end(), '`', '\'');
  return "`" + word + "`";
}

std::string markdown_block(std::string_view text) {
  std::size_t longest = 2;
  std::size_t run = 0;
  for (const char c : text) {
    run = c == '`' ? run + 1 : 0;
    longest = std::max(longest, run);
  }
  return fmt::format("{0}text\n{1}{0}\n", std::string(longest + 1, '`'), text);
}

}  // namespace runbook
