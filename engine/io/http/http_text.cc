#include "engine/io/http/http_text.h"

#include <algorithm>

#include "engine/base/session_masking.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"
#include "engine/io/http/http.h"
#include "engine/io/http/http_url.h"

namespace runbook {

namespace {

/// Returns a name in a path or a query, unless it may be a key or is part of a secret. `masked` is
/// the whole URL with its secrets masked.
std::string shown_name(std::string_view name, std::string_view masked) {
  constexpr std::size_t kLongestName = 20;
  constexpr std::size_t kLongestNumber = 8;
  const bool may_be_key =
      name.size() > kLongestName ||
      (name.size() > kLongestNumber && name.find_first_of("0123456789") != std::string_view::npos);
  const bool is_masked = masked.find(name) == std::string_view::npos;
  return may_be_key || is_masked || !is_utf8(name) ? "…" : std::string(name);
}

}  // namespace

std::string shown_url(std::string_view url) {
  std::string text = parse_origin(url).shown();
  text.erase(text.rfind("/…"));
  // Masked before it is shortened, because the redactor finds only whole secrets.
  const std::string masked = mask_session_secrets(url);
  if (masked.starts_with("[secret ")) {
    const std::size_t end = masked.find(']') + 1;
    return masked.substr(0, end) + (end < masked.size() ? "/…" : "");
  }
  url.remove_prefix(url.find("://") + 3);
  url.remove_prefix(std::min(url.find_first_of("/?#"), url.size()));
  url = url.substr(0, url.find('#'));
  const std::size_t path = std::min(url.find('?'), url.size());
  for (std::size_t at = 0; at < path;) {
    const std::size_t end = std::min(url.find('/', at + 1), path);
    text += "/" + shown_name(url.substr(at + 1, end - at - 1), masked);
    at = end;
  }
  for (std::size_t at = path; at < url.size();) {
    const std::size_t end = std::min(url.find('&', at + 1), url.size());
    const std::string_view pair = url.substr(at + 1, end - at - 1);
    const std::size_t equals = pair.find('=');
    text += url[at];
    text +=
        equals == std::string_view::npos ? "…" : shown_name(pair.substr(0, equals), masked) + "=…";
    at = end;
  }
  return text;
}

std::string said_in(std::string_view body) {
  constexpr std::size_t kLimit = 300;
  std::string text = one_line(body_excerpt(body), kLimit);
  if (body.size() > kLimit) {  // half a word may be half a secret, which nobody would mask
    text = text.substr(0, text.find_last_of(" ,;:<>{}\"") + 1) + "…";
  }
  return text.empty() ? text : ": " + text;
}

}  // namespace runbook
