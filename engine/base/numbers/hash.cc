// OpenSSL's low-level SHA-256: its EVP face reads a configuration file and loads providers on first
// use, 0.8 ms of every command.
#define OPENSSL_SUPPRESS_DEPRECATED
#include "engine/base/numbers/hash.h"

#include <fmt/format.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/sha.h>

#include <algorithm>
#include <limits>

#include "engine/base/error.h"

namespace runbook {

namespace {

constexpr std::string_view kHexDigits = "0123456789abcdef";
constexpr std::string_view kBase64Digits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

SHA256_CTX begin_sha256(std::string_view prefix) {
  SHA256_CTX context;
  SHA256_Init(&context);
  SHA256_Update(&context, prefix.data(), prefix.size());
  return context;
}

Digest finish_sha256(SHA256_CTX context, const void* data, std::size_t size) {
  SHA256_Update(&context, data, size);
  Digest digest{};
  SHA256_Final(digest.data(), &context);
  return digest;
}

std::string bytes_of(const Digest& digest) {
  return {digest.begin(), digest.end()};
}

const unsigned char* unsigned_data(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

int size_for_openssl(std::string_view bytes) {
  RB_CHECK(bytes.size() <= std::size_t{std::numeric_limits<int>::max()});
  return static_cast<int>(bytes.size());
}

/// Of a hex digit; -1 if it is none.
int digit_value(char c) {
  const char lower = static_cast<char>(c | 0x20);
  return c >= '0' && c <= '9' ? c - '0' : lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

[[noreturn]] void refuse_encoding(std::string_view encoding, std::string_view reason) {
  refuse(Code::encoding_invalid, fmt::format("the string is not valid {}: {}", encoding, reason));
}

}  // namespace

bool is_hex_digit(char c) {
  return digit_value(c) >= 0;
}

Digest sha256(std::string_view bytes) {
  return finish_sha256(begin_sha256({}), bytes.data(), bytes.size());
}

// Not a library call, because a fingerprint takes 2,000 rounds, and this hashes the key only once.
// With Crypto++'s HMAC, a run that stages 500 files takes 529 CPU ms instead of 356 (medians).
Digest hmac_sha256(std::string_view key, std::string_view bytes, int rounds) {
  constexpr std::size_t kBlock = 64;
  std::string block = key.size() > kBlock ? bytes_of(sha256(key)) : std::string(key);
  block.resize(kBlock, '\0');
  const auto begin_with_key = [&block](char pad) {
    std::string padded = block;
    std::ranges::for_each(padded, [pad](char& c) { c = static_cast<char>(c ^ pad); });
    return begin_sha256(padded);
  };
  const SHA256_CTX inner = begin_with_key(0x36);
  const SHA256_CTX outer = begin_with_key(0x5c);
  const auto hmac = [&](const void* data, std::size_t size) {
    const Digest first = finish_sha256(inner, data, size);
    return finish_sha256(outer, first.data(), first.size());
  };
  Digest digest = hmac(bytes.data(), bytes.size());
  for (int round = 1; round < rounds; ++round) {
    digest = hmac(digest.data(), digest.size());
  }
  return digest;
}

std::string to_hex(std::string_view bytes) {
  std::string text(bytes.size() * 2, '0');
  char* out = text.data();
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    *out++ = kHexDigits[byte >> 4U];
    *out++ = kHexDigits[byte & 0x0FU];
  }
  return text;
}

std::string to_hex(const Digest& digest) {
  return to_hex(std::string_view(reinterpret_cast<const char*>(digest.data()), digest.size()));
}

std::string from_hex(std::string_view text) {
  if (text.starts_with("0x") || text.starts_with("0X")) {
    text.remove_prefix(2);
  }
  if (text.size() % 2 != 0) {
    refuse_encoding("hexadecimal", "it has an odd number of digits");
  }
  std::string bytes(text.size() / 2, '\0');
  for (std::size_t i = 0; i < text.size(); ++i) {
    const int value = digit_value(text[i]);
    if (value < 0) {
      refuse_encoding("hexadecimal", fmt::format("character {} is not a hex digit", i + 1));
    }
    bytes[i / 2] = static_cast<char>(bytes[i / 2] * 16 + value);
  }
  return bytes;
}

std::string to_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '\0');  // OpenSSL also writes the terminator
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()), unsigned_data(bytes),
                  size_for_openssl(bytes));
  return text;
}

std::string to_base64url(std::string_view bytes) {
  std::string text = to_base64(bytes);
  std::erase(text, '=');
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

std::string from_base64(std::string_view text) {
  if (text.size() % 4 == 0) {
    for (int i = 0; i < 2 && text.ends_with('='); ++i) {
      text.remove_suffix(1);
    }
  }
  if (text.size() % 4 == 1) {
    refuse_encoding("base64", "its length is invalid");
  }
  std::string digits(text);
  std::ranges::replace(digits, '-', '+');
  std::ranges::replace(digits, '_', '/');
  // OpenSSL would accept surrounding white space, and = anywhere.
  if (const std::size_t at = digits.find_first_not_of(kBase64Digits); at != std::string::npos) {
    refuse_encoding("base64", fmt::format("character {} is not in the base64 alphabet", at + 1));
  }
  digits.resize((text.size() + 3) / 4 * 4, 'A');  // whole groups; A has the value 0
  std::string bytes(digits.size() / 4 * 3, '\0');
  RB_CHECK(EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()), unsigned_data(digits),
                           size_for_openssl(digits)) >= 0);
  const std::size_t size = text.size() * 3 / 4;
  if (bytes.find_first_not_of('\0', size) != std::string::npos) {
    refuse_encoding("base64", "its last character has non-zero trailing bits");
  }
  bytes.resize(size);
  return bytes;
}

std::int64_t short_hash(std::string_view bytes) {
  const Digest digest = sha256(bytes);
  std::uint64_t value = 0;
  for (std::size_t i = 0; i < 8; ++i) {
    value = value << 8U | digest[i];
  }
  return static_cast<std::int64_t>(value >> 1U);
}

std::string openssl_version() {
  return std::string("OpenSSL ") + OpenSSL_version(OPENSSL_VERSION_STRING);
}

}  // namespace runbook
