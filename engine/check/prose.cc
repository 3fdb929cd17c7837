#include "engine/check/prose.h"

#include <span>
#include <string_view>

#include "engine/base/embedded.h"
#include "engine/base/error_pages.h"

namespace runbook {

std::span<const EmbeddedFile> check_english_words();

namespace {

/// Appends the text in lower case, with single spaces between words. `prose` must not be empty.
void add_prose(std::string_view text, std::string& prose) {
  prose.resize(prose.size() + text.size());
  char* end = prose.data() + prose.size() - text.size();
  for (const char c : text) {
    if (static_cast<unsigned char>(c) > ' ') {
      *end++ = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    } else if (end[-1] != ' ') {
      *end++ = ' ';
    }
  }
  prose.resize(static_cast<std::size_t>(end - prose.data()));
}

}  // namespace

std::string known_prose() {
  std::string prose = " ";
  add_prose(check_english_words().front().text, prose);
  for (const CodeInfo& row : all_codes()) {
    add_prose(code_page(row.code), prose);
  }
  return prose;
}

}  // namespace runbook
