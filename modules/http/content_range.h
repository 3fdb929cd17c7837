#pragma once
// Reads the response headers that decide whether a download can continue (RFC 9110).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engine/io/http/http.h"

namespace runbook::http {

struct ContentRange {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  std::uint64_t total = 0;
};

/// Parses "bytes 100-199/200". Returns nullopt for anything else, including an unknown total.
std::optional<ContentRange> parse_content_range(std::string_view text);
/// Returns the Content-Length, unless it is missing, invalid, or overridden by Transfer-Encoding.
std::optional<std::uint64_t> content_length(const HttpResponse& response);
/// Returns the value for If-Range: a strong ETag, or without any ETag a Last-Modified that is at
/// least a minute old. Returns an empty string if there is neither.
std::string strong_validator(const HttpResponse& response);

}  // namespace runbook::http
