#include "engine/base/text/value_outline.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

/// A bigint, a secret or a list with names is stored as an object, and shown as a single value.
bool has_members(const Json& value) {
  const bool is_tagged =
      value.is_object() && value.size() == 1 &&
      (value.contains("$bigint") || value.contains("$secret") || value.contains("$list"));
  return value.is_structured() && !value.empty() && !is_tagged;
}

std::vector<std::string> scalar_lines(const Json& value) {
  const std::string text = value_text(value);
  std::vector<std::string> lines;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    lines.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  if (lines.empty()) {
    lines.emplace_back("\"\"");
  }
  return lines;
}

std::string item_count(const Json& list) {
  return fmt::format("{} item{}", list.size(), list.size() == 1 ? "" : "s");
}

/// Returns whether a field lists Terraform changes that the neighbouring field `diff` also shows.
bool is_repeated_in_diff(const Json& object, const std::string& key) {
  if (key != "lost" && key != "changed" && key != "made") {
    return false;
  }
  const Json& list = object.at(key);
  const auto diff = object.find("diff");
  if (diff == object.end() || !diff->is_string() || !list.is_array() || list.empty()) {
    return false;
  }
  const std::string text = diff->get<std::string>() + '\n';
  return std::all_of(list.begin(), list.end(), [&text](const Json& entry) {
    return text.find(fmt::format(" {}\n", value_text(entry))) != std::string::npos;
  });
}

std::vector<std::string> outline_lines(const Json& value);

void outline_field(const std::string& key, const Json& value, std::vector<std::string>& lines) {
  const std::string name = one_line(key, key.size());
  const std::vector<std::string> inner = outline_lines(value);
  if (!has_members(value) && inner.size() == 1) {
    lines.push_back(fmt::format("{}: {}", name, inner.front()));
    return;
  }
  lines.push_back(value.is_array() ? fmt::format("{} ({}):", name, item_count(value)) : name + ":");
  for (const std::string& line : inner) {
    lines.push_back("  " + line);
  }
}

std::vector<std::string> outline_lines(const Json& value) {
  if (!has_members(value)) {
    return scalar_lines(value);
  }
  std::vector<std::string> lines;
  for (const auto& member : value.items()) {
    if (value.is_object()) {
      if (!is_repeated_in_diff(value, member.key())) {
        outline_field(member.key(), member.value(), lines);
      }
      continue;
    }
    std::string marker = "- ";
    for (const std::string& line : outline_lines(member.value())) {
      lines.push_back(marker + line);
      marker = "  ";
    }
  }
  return lines;
}

}  // namespace

std::vector<std::string> value_outline(const Json& value) {
  if (value.is_null()) {
    return {};
  }
  std::vector<std::string> lines = outline_lines(value);
  if (value.is_array() && !value.empty()) {
    lines.insert(lines.begin(), item_count(value) + ":");
  }
  return lines;
}

}  // namespace runbook
