#pragma once
// For formats that allow a byte-order mark, and whose bytes must otherwise stay as they are, such
// as Lua sources, which are hashed. Other text is decoded by engine/base/fs/text_file.h.

#include <string_view>

namespace runbook {

/// Returns the text without the UTF-8 byte-order mark at its start, if it has one.
inline std::string_view without_byte_order_mark(std::string_view text) {
  constexpr std::string_view kMark = "\xEF\xBB\xBF";
  return text.substr(text.starts_with(kMark) ? kMark.size() : 0);
}

}  // namespace runbook
