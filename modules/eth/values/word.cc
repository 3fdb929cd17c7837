#include "modules/eth/values/word.h"

#include <fmt/format.h>

#include <algorithm>

namespace runbook::eth {

Digest word_with(std::string_view bytes) {
  Digest word{};
  RB_CHECK(bytes.size() <= word.size());
  std::ranges::copy(bytes, word.begin());
  return word;
}

std::string word_bytes(const Digest& word) {
  return {word.begin(), word.end()};
}

Digest word_option(Call& call, std::string_view function, std::string_view name) {
  const std::string bytes = from_hex(call.text(name));
  if (bytes.size() != std::tuple_size_v<Digest>) {
    refuse(Code::option_invalid,
           fmt::format("{}: {} has {} bytes, expected 32", function, name, bytes.size()));
  }
  return word_with(bytes);
}

}  // namespace runbook::eth
