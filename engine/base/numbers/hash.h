#pragma once
// Hashes, and bytes written as text. Bytes are kept in a std::string.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace runbook {

using Digest = std::array<std::uint8_t, 32>;

Digest sha256(std::string_view bytes);
/// Returns the HMAC of the bytes under this key. Each further round takes that of the last digest.
Digest hmac_sha256(std::string_view key, std::string_view bytes, int rounds = 1);

bool is_hex_digit(char c);
std::string to_hex(std::string_view bytes);  ///< lower case, no 0x
std::string to_hex(const Digest& digest);
/// Returns the bytes of hex digits, with or without 0x. Throws Error(encoding_invalid).
std::string from_hex(std::string_view text);
/// Returns the bytes as base64, padded.
std::string to_base64(std::string_view bytes);
/// Returns the bytes of base64, of either alphabet, padded or not. Throws Error(encoding_invalid).
std::string from_base64(std::string_view text);
std::string to_base64url(std::string_view bytes);  ///< no padding
/// Returns the first 63 bits of the sha256, never negative: for columns of events.
std::int64_t short_hash(std::string_view bytes);

/// Returns the name and version of the library that computes them: "OpenSSL 3.0.17".
std::string openssl_version();

}  // namespace runbook
