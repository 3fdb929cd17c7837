#include "engine/base/text/normal_form.h"

#include <openssl/crypto.h>

#include <algorithm>
#include <cstdlib>

#include <utf8proc.h>

#include "engine/base/numbers/hash.h"

namespace runbook {

namespace {

bool is_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

/// What was mapped is wiped: it may be a password.
std::string mapped(std::string_view text, unsigned form) {
  if (is_ascii(text)) {
    return std::string(text);
  }
  utf8proc_uint8_t* bytes = nullptr;
  const utf8proc_ssize_t size = utf8proc_map(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                             static_cast<utf8proc_ssize_t>(text.size()), &bytes,
                                             static_cast<utf8proc_option_t>(form));
  if (size < 0) {
    return std::string(text);
  }
  std::string result(bytes, bytes + size);
  OPENSSL_cleanse(bytes, static_cast<std::size_t>(size));
  std::free(bytes);
  return result;
}

/// Behind the address that begins at `at`; `at` if there is none.
std::size_t address_end(std::string_view text, std::size_t at) {
  constexpr std::size_t kSize = 42;
  const std::string_view candidate = text.substr(at, kSize);
  const bool is_address = candidate.size() == kSize && candidate.starts_with("0x") &&
                          std::all_of(candidate.begin() + 2, candidate.end(), is_hex_digit) &&
                          (at + kSize == text.size() || !is_hex_digit(text[at + kSize]));
  return is_address ? at + kSize : at;
}

}  // namespace

std::string composed_form(std::string_view text) {
  return mapped(text, UTF8PROC_STABLE | UTF8PROC_COMPOSE);
}

std::string compatible_form(std::string_view text) {
  return mapped(text, UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_COMPAT);
}

std::string shared_spelling(std::string_view name) {
  std::string text = composed_form(name);
  for (std::size_t at = text.find("0x"); at != std::string::npos; at = text.find("0x", at + 1)) {
    const std::size_t end = address_end(text, at);
    std::transform(text.begin() + static_cast<std::ptrdiff_t>(at),
                   text.begin() + static_cast<std::ptrdiff_t>(end),
                   text.begin() + static_cast<std::ptrdiff_t>(at), [](char c) {
                     return c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c;
                   });
  }
  return text;
}

}  // namespace runbook
