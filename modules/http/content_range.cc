#include "modules/http/content_range.h"

#include <algorithm>
#include <charconv>
#include <ctime>
#include <system_error>

namespace runbook::http {

namespace {

/// Removes `prefix` and the number that follows it from `text`.
bool take_number(std::string_view& text, std::string_view prefix, std::uint64_t& number) {
  if (!text.starts_with(prefix)) {
    return false;
  }
  const auto [end, failure] =
      std::from_chars(text.data() + prefix.size(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return failure == std::errc();
}

std::optional<std::time_t> parse_http_date(const std::string* text) {
  std::tm parts{};
  if (text == nullptr ||
      ::strptime(text->c_str(), "%a, %d %b %Y %H:%M:%S GMT", &parts) == nullptr) {
    return std::nullopt;
  }
  return ::timegm(&parts);
}

bool is_short_ascii(std::string_view text) {
  constexpr std::size_t kLongestValidator = 256;
  return text.size() <= kLongestValidator &&
         std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

}  // namespace

std::optional<ContentRange> parse_content_range(std::string_view text) {
  ContentRange range;
  const bool is_parsed = take_number(text, "bytes ", range.first) &&
                         take_number(text, "-", range.last) &&
                         take_number(text, "/", range.total) && text.empty();
  if (!is_parsed || range.first > range.last || range.last >= range.total) {
    return std::nullopt;
  }
  return range;
}

std::optional<std::uint64_t> content_length(const HttpResponse& response) {
  const std::string* header = response.header("content-length");
  if (header == nullptr || response.header("transfer-encoding") != nullptr) {
    return std::nullopt;
  }
  std::string_view text = *header;
  std::uint64_t length = 0;
  if (!take_number(text, "", length) || !text.empty()) {
    return std::nullopt;
  }
  return length;
}

std::string strong_validator(const HttpResponse& response) {
  if (const std::string* tag = response.header("etag"); tag != nullptr) {
    return tag->starts_with('"') && is_short_ascii(*tag) ? *tag : std::string();
  }
  constexpr std::time_t kLeastAge = 60;
  const std::string* modified = response.header("last-modified");
  const std::optional<std::time_t> then = parse_http_date(modified);
  const std::optional<std::time_t> now = parse_http_date(response.header("date"));
  if (!then || !now || *now - *then < kLeastAge || !is_short_ascii(*modified)) {
    return {};
  }
  return *modified;
}

}  // namespace runbook::http
