#include "engine/web/http/message.h"

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/utf8.h"
#include "engine/base/url.h"
#include "engine/io/http/http_url.h"

namespace runbook::web {

namespace {

std::string form_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '%') {
      decoded += text[at] == '+' ? ' ' : text[at];
    } else if (at + 2 < text.size() && is_hex_digit(text[at + 1]) && is_hex_digit(text[at + 2])) {
      decoded += from_hex(text.substr(at + 1, 2));
      at += 2;
    } else {
      reject(400, "the request has an invalid percent escape");
    }
  }
  if (!is_utf8(decoded) || decoded.find('\0') != std::string::npos) {
    reject(400, "a field has a NUL byte or invalid UTF-8");
  }
  return decoded;
}

}  // namespace

Fields Fields::parse(std::string_view text) {
  Fields fields;
  while (!text.empty()) {
    std::string_view field = take_until(text, "&");
    text.remove_prefix(text.empty() ? 0 : 1);
    const std::string name = form_decoded(take_until(field, "="));
    fields.values[name] = form_decoded(field.substr(field.empty() ? 0 : 1));
  }
  return fields;
}

std::string Fields::encoded() const {
  std::string query;
  for (const auto& [name, value] : values) {
    if (!value.empty()) {
      query += (query.empty() ? "" : "&") + percent_encode(name) + "=" + percent_encode(value);
    }
  }
  return query;
}

const std::string& Fields::text(const std::string& name) const {
  static const std::string absent;
  const auto found = values.find(name);
  return found == values.end() ? absent : found->second;
}

std::uint64_t Fields::number(const std::string& name) const {
  const std::string& digits = text(name);
  const char* end = digits.data() + digits.size();
  std::uint64_t value = 0;
  if (digits.size() > 18 || std::from_chars(digits.data(), end, value).ptr != end) {
    reject(400, name + " must be a non-negative integer");
  }
  return value;
}

std::string Request::header(const std::string& name) const {
  if (headers.count(name) > 1) {
    reject(400, "the request repeats the header " + name, "make the proxy replace this header");
  }
  const auto found = headers.find(name);
  return found == headers.end() ? "" : found->second;
}

std::string lower_case(std::string text) {
  for (char& letter : text) {
    letter = letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
  }
  return text;
}

void reject(int status, std::string message, std::string hint) {
  refuse(Code::request_rejected, std::move(message), std::move(hint), Json{{"status", status}});
}

}  // namespace runbook::web
