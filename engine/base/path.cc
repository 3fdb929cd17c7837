#include "engine/base/path.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/error.h"
#include "engine/base/session_masking.h"
#include "engine/base/text/utf8.h"

namespace runbook {

namespace {

constexpr std::size_t kLongestSegment = 200;
constexpr int kDeepestPath = 1000;
constexpr std::size_t kLongestSlug = 60;

[[noreturn]] void refuse_name(std::string_view name, std::string_view rule) {
  std::string shown = "this name";
  if (is_utf8(name) && name.size() <= kLongestSegment) {
    // An escaped secret would no longer be recognized, so it is masked first.
    shown = has_control_character(name) ? fmt::format("{:?}", mask_session_secrets(name))
                                        : fmt::format("\"{}\"", name);
  }
  refuse(Code::step_name_invalid, fmt::format("{} {}", shown, rule));
}

void check_segment(std::string_view name) {
  if (name.empty()) {
    refuse(Code::step_name_invalid, "a step's name or key is empty");
  }
  if (!is_utf8(name)) {
    refuse_name(name, "is not valid UTF-8");
  }
  if (has_control_character(name)) {
    refuse_name(name, "contains a control character");
  }
  if (name.front() == ' ' || name.back() == ' ') {
    refuse_name(name, "begins or ends with a space");
  }
}

/// An escape of escape_key() counts as the character that the recipe wrote, also in a typed path.
void check_length(std::string_view segment) {
  std::size_t length = segment.size();
  for (std::size_t at = segment.find('%'); at != std::string_view::npos;
       at = segment.find('%', at + 1)) {
    const std::string_view code = segment.substr(at + 1, 2);
    length -= code == "2F" || code == "25" || code == "2A" || code == "3F" ? code.size() : 0;
  }
  if (length > kLongestSegment) {
    refuse_name(segment, fmt::format("is {} bytes long; the limit is {}", length, kLongestSegment));
  }
}

}  // namespace

std::string name_segment(std::string_view name) {
  check_segment(name);
  check_length(name);
  if (name.find('/') != std::string_view::npos) {
    refuse_name(name, "contains a slash, which separates the names of nested steps");
  }
  return std::string(name);
}

std::string escape_key(std::string_view key) {
  std::string segment;
  for (const char c : key) {
    if (c == '/' || c == '%' || c == '*' || c == '?') {
      segment += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    } else {
      segment += c;
    }
  }
  return segment;
}

std::string unescape_key(std::string_view segment) {
  std::string key;
  while (!segment.empty()) {
    std::string written(1, segment.front());
    for (const char* special : {"/", "%", "*", "?"}) {
      written = segment.starts_with(escape_key(special)) ? special : written;
    }
    key += written;
    segment.remove_prefix(segment.starts_with(escape_key(written)) ? escape_key(written).size()
                                                                   : 1);
  }
  return key;
}

std::string key_segment(std::string_view key) {
  check_segment(key);
  std::string segment = escape_key(key);
  check_length(segment);
  return segment;
}

std::string join_path(std::string_view parent, std::string_view segment) {
  if (parent.empty()) {
    return std::string(segment);
  }
  if (parent.size() > kDeepestPath && std::ranges::count(parent, '/') + 1 >= kDeepestPath) {
    refuse(Code::step_name_invalid,
           fmt::format("steps and groups are nested more than {} levels deep", kDeepestPath),
           "look for a step that calls itself; use a loop or wait_until instead");
  }
  std::string path;
  path.reserve(parent.size() + 1 + segment.size());
  path.append(parent).append(1, '/').append(segment);
  return path;
}

std::string_view parent_path(std::string_view path) {
  const auto slash = path.rfind('/');
  return slash == std::string_view::npos ? std::string_view() : path.substr(0, slash);
}

std::string_view last_segment(std::string_view path) {
  const auto slash = path.rfind('/');
  return slash == std::string_view::npos ? path : path.substr(slash + 1);
}

std::vector<std::string_view> path_segments(std::string_view path) {
  std::vector<std::string_view> segments;
  while (!path.empty()) {
    const auto slash = path.find('/');
    segments.push_back(path.substr(0, slash));
    path = slash == std::string_view::npos ? std::string_view() : path.substr(slash + 1);
  }
  return segments;
}

bool is_under(std::string_view path, std::string_view ancestor) {
  return ancestor.empty() || path == ancestor ||
         (path.size() > ancestor.size() && path.starts_with(ancestor) &&
          path[ancestor.size()] == '/');
}

bool is_under_any(std::string_view path, const std::set<std::string_view>& ancestors) {
  while (!path.empty() && !ancestors.contains(path)) {
    path = parent_path(path);
  }
  return !path.empty();
}

std::string path_slug(std::string_view path) {
  std::string slug;
  for (char c : path) {
    if (c >= 'A' && c <= 'Z') {
      c = static_cast<char>(c - 'A' + 'a');
    }
    if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) {
      slug += c;
    } else if (!slug.empty() && slug.back() != '-') {
      slug += '-';
    }
  }
  slug.resize(std::min(slug.size(), kLongestSlug));
  while (!slug.empty() && slug.back() == '-') {
    slug.pop_back();
  }
  return slug.empty() ? "step" : slug;
}

}  // namespace runbook
