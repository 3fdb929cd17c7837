#include "engine/base/numbers/eip55.h"

#include <algorithm>

#include "engine/base/numbers/hash.h"
#include "engine/base/numbers/keccak.h"

namespace runbook {

std::string with_checksum(std::string_view digits) {
  std::string text(digits);
  std::ranges::transform(text, text.begin(), [](char c) {
    return c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  const std::string hash = to_hex(keccak256(text));
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] >= 'a' && hash[i] >= '8') {
      text[i] = static_cast<char>(text[i] - 'a' + 'A');
    }
  }
  return text;
}

}  // namespace runbook
