#include "engine/step/replay/rules/values.h"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>
#include <utility>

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

/// Returns the fields of a result that differ between equal calls.
std::vector<Json::json_pointer> varying_fields(const Json& result) {
  std::vector<Json::json_pointer> fields;
  if (result.contains("ms") &&
      (result.contains("exit") || result.contains("status") || result.contains("stdout"))) {
    fields.emplace_back("/ms");
    if (result.contains("headers") && result["headers"].contains("date")) {
      fields.emplace_back("/headers/date");
    }
  }
  if (result.contains("value") && result["value"].contains("lease_duration") &&
      result["value"].contains("request_id")) {  // from Vault
    fields.emplace_back("/value/request_id");
  }
  return fields;
}

/// Writes each value as "TYPE SIZE BYTES".
struct CanonicalWriter {
  const std::vector<std::string>& directories;
  std::vector<const Json*> omitted{};
  std::string bytes{};

  void write_scalar(std::string_view type, std::string_view text) {
    bytes.append(type).append(" ").append(std::to_string(text.size())).append(" ").append(text);
  }

  void write_string(std::string_view text) {
    std::string replaced;
    for (std::size_t i = 0; i < directories.size(); ++i) {
      if (directories[i].size() > 1 && text.find(directories[i]) != std::string_view::npos) {
        replaced = replace_text(text, directories[i], fmt::format("\xff{}", i));
        text = replaced;
      }
    }
    write_scalar("string", text);
  }

  void write(const Json& value) {
    if (value.is_string()) {
      write_string(value.get_ref<const std::string&>());
    } else if (!value.is_structured()) {
      write_scalar(value.type_name(), dump_json(value));
    } else if (value.contains("$list") && value["$list"].contains("values")) {
      write(value["$list"]["values"]);  // 0.7.0 recorded such a list without its names
    } else {
      const std::size_t begin = bytes.size();
      for (const auto& entry : value.items()) {
        if (std::ranges::find(omitted, &entry.value()) == omitted.end()) {
          write_string(entry.key());
          write(entry.value());
        }
      }
      bytes.insert(begin, fmt::format("{} {} ", value.type_name(), bytes.size() - begin));
    }
  }
};

}  // namespace

Json comparable(const CallEnd& end) {
  if (end.status == CallStatus::failed) {
    return {{"error", string_field(end.value, "code") + " " + string_field(end.value, "message")}};
  }
  Json result = end.value;
  for (const Json::json_pointer& field : varying_fields(result)) {
    result.at(field.parent_pointer()).erase(field.back());
  }
  return result;
}

std::string canonical_bytes(const Json& value, const std::vector<std::string>& directories,
                            Fields fields) {
  CanonicalWriter writer{directories};
  if (fields == Fields::comparable) {
    for (const Json::json_pointer& field : varying_fields(value)) {
      writer.omitted.push_back(&value.at(field));
    }
  }
  writer.write(value);
  return std::move(writer.bytes);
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
