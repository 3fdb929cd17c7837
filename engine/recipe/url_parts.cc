#include "engine/recipe/url_parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "engine/base/secrets/secret_forms.h"
#include "engine/base/url.h"

namespace runbook {
namespace {

constexpr std::size_t kLongSegment = 20;

std::string percent_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned char byte = 0;
    const char* digits = text.data() + i + 1;
    if (text[i] == '%' && i + 2 < text.size() &&
        std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2) {
      decoded += static_cast<char>(byte);
      i += 2;
    } else {
      decoded += text[i];
    }
  }
  return decoded;
}

class Collector {
 public:
  explicit Collector(std::string name) : name_(std::move(name)) {}

  void add(const std::string& part, std::string_view value) {
    if (value.size() < kShortestSecret) {
      return;
    }
    parts.push_back({fmt::format("{}.{}", name_, part), std::string(value)});
    std::string decoded = percent_decoded(value);
    if (decoded != value && decoded.size() >= kShortestSecret) {
      parts.push_back({fmt::format("{}.{}.decoded", name_, part), std::move(decoded)});
    }
  }

  std::vector<SecretPart> parts;

 private:
  std::string name_;
};

}  // namespace

bool is_url(std::string_view text) {
  const UrlParts parts = split_url(text);
  return !parts.scheme.empty() && !parts.host.empty() && std::ranges::none_of(text, [](char c) {
    return static_cast<unsigned char>(c) <= ' ' || c == 127;
  });
}

std::vector<SecretPart> url_secrets(const std::string& name, std::string_view url) {
  const UrlParts parts = split_url(url);
  Collector found(name);
  found.add("password", parts.password);
  if (parts.password.empty()) {
    found.add("user", parts.user);
  }
  std::string_view path = parts.path;
  for (std::size_t number = 1; !path.empty(); ++number) {
    path.remove_prefix(1);
    const std::string_view segment = take_until(path, "/");
    if (segment.size() >= kLongSegment) {
      found.add(fmt::format("path.{}", number), segment);
    }
  }
  std::string_view query = parts.query;
  for (std::size_t number = 1; !query.empty(); ++number) {
    std::string_view value = take_until(query, "&;");
    query.remove_prefix(query.empty() ? 0 : 1);
    const std::string key(take_until(value, "="));
    if (!value.empty()) {
      found.add(fmt::format("query.{}", key), value.substr(1));
    } else {
      found.add(fmt::format("query.{}", number), key);  // ?token, without a name
    }
  }
  return found.parts;
}

}  // namespace runbook
