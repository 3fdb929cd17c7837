#pragma once
// Puts arbitrary text into Markdown so that none of it is rendered.

#include <string>
#include <string_view>

namespace runbook {

/// Returns the text as a code span on one line.
std::string markdown_code(std::string_view text);
/// Returns a fenced block whose fence the text cannot close. REQUIRES: `text` ends with a newline.
std::string markdown_block(std::string_view text);

}  // namespace runbook
