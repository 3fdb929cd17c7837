#include "engine/step/replay/rules/values.h"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>

#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"

namespace runbook::replay {
namespace {

std::string replace_text(std::string_view text, std::string_view from, std::string_view to) {
  std::string result;
  for (std::size_t at = text.find(from); at != std::string_view::npos; at = text.find(from)) {
    result.append(text.substr(0, at)).append(to);
    text.remove_prefix(at + from.size());
  }
  return result.append(text);
}

}  // namespace

Json comparable(const CallEnd& end) {
  if (end.status == CallStatus::failed) {
    return {{"error", string_field(end.value, "code") + " " + string_field(end.value, "message")}};
  }
  Json result = end.value;
  if (result.contains("ms") &&
      (result.contains("exit") || result.contains("status") || result.contains("stdout"))) {
    result.erase("ms");
    if (result.contains("headers") && result["headers"].is_object()) {
      result["headers"].erase("date");
    }
  }
  if (result.contains("value") && result["value"].contains("lease_duration")) {  // from Vault
    result["value"].erase("request_id");
  }
  return result;
}

std::string canonical_bytes(const Json& value, const std::vector<std::string>& directories) {
  std::string bytes;
  if (value.is_string()) {
    bytes = value.get<std::string>();
    for (std::size_t i = 0; i < directories.size(); ++i) {
      if (directories[i].size() > 1) {
        bytes = replace_text(bytes, directories[i], fmt::format("\xff{}", i));
      }
    }
  } else if (value.is_structured()) {
    for (const auto& [key, item] : value.items()) {
      bytes += canonical_bytes(key, directories) + canonical_bytes(item, directories);
    }
  } else {
    bytes = value.dump();
  }
  return fmt::format("{} {} {}", value.type_name(), bytes.size(), bytes);
}

std::size_t approximate_size(const Json& value) {
  std::size_t size = 32;
  if (value.is_string()) {
    size += value.get_ref<const std::string&>().size();
  } else if (value.is_structured()) {
    for (const Json& item : value) {
      size += approximate_size(item);
    }
  }
  return size;
}

bool is_utf8_throughout(const Json& value) {
  if (!value.is_structured()) {
    return !value.is_string() || is_utf8(value.get_ref<const std::string&>());
  }
  const auto items = value.items();
  return std::all_of(items.begin(), items.end(), [](const auto& item) {
    return is_utf8(item.key()) && is_utf8_throughout(item.value());
  });
}

std::string diff_lines(const Json& value) {
  if (!value.is_structured() || value.empty() || value.contains("$bigint") ||
      value.contains("$secret")) {
    const std::string text = value.is_string() ? value.get<std::string>() : value_text(value);
    return text.ends_with('\n') ? text : text + '\n';
  }
  std::string lines;
  for (const auto& [key, item] : value.items()) {
    if (key == "text" && value.contains("stdout")) {
      continue;  // the same output, trimmed
    }
    std::string text = diff_lines(item);
    text.pop_back();
    const bool is_block = text.find('\n') != std::string::npos;
    if (value.is_array()) {
      lines += "- ";
    } else {
      lines += key + (is_block ? ":\n  " : ": ");
    }
    lines += replace_text(text, "\n", "\n  ") + '\n';
  }
  return lines;
}

}  // namespace runbook::replay
