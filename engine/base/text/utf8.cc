#include "engine/base/text/utf8.h"

#include <array>
#include <cstring>

#include <utf8proc.h>

namespace runbook {

std::size_t invalid_utf8(std::string_view text) {
  const auto* bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data());
  for (std::size_t i = 0; i < text.size();) {
    if (std::uint64_t word = 0; text.size() - i >= sizeof word) {
      std::memcpy(&word, bytes + i, sizeof word);
      if ((word & 0x8080'8080'8080'8080U) == 0) {
        i += sizeof word;
        continue;
      }
    }
    const auto left = static_cast<utf8proc_ssize_t>(text.size() - i);
    utf8proc_int32_t code_point = 0;
    // Output is mostly ASCII, and a call for each byte would take more than three times as long.
    const auto length = bytes[i] < 0x80 ? 1 : utf8proc_iterate(bytes + i, left, &code_point);
    if (length < 0) {
      return i;
    }
    i += static_cast<std::size_t>(length);
  }
  return std::string_view::npos;
}

bool has_control_character(std::string_view text) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto c = static_cast<unsigned char>(text[i]);
    const bool is_c1 =
        c == 0xC2 && i + 1 < text.size() && static_cast<unsigned char>(text[i + 1]) < 0xA0;
    if (c < 0x20 || c == 0x7F || is_c1) {
      return true;
    }
  }
  return false;
}

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n";
  const std::size_t begin = text.find_first_not_of(kSpace);
  return begin == std::string_view::npos
             ? std::string_view()
             : text.substr(begin, text.find_last_not_of(kSpace) - begin + 1);
}

void append_utf8(std::string& out, std::uint32_t code_point) {
  std::array<utf8proc_uint8_t, 4> bytes{};
  const auto length = utf8proc_encode_char(static_cast<utf8proc_int32_t>(code_point), bytes.data());
  out.append(bytes.begin(), bytes.begin() + length);
}

}  // namespace runbook
