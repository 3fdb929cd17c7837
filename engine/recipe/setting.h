#pragma once
// Reads values of runbook.yaml, and rejects them with their line and key.

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <yaml-cpp/yaml.h>

#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/text/suggestion.h"
#include "engine/recipe/configuration.h"

namespace runbook {

/// Returns whether the text is not empty, and has only letters, digits and this punctuation.
inline bool is_made_of(std::string_view text, std::string_view punctuation) {
  return !text.empty() && std::ranges::all_of(text, [punctuation](char letter) {
    return std::isalnum(static_cast<unsigned char>(letter)) != 0 ||
           punctuation.find(letter) != std::string_view::npos;
  });
}

/// A value in the file, with its location for error messages.
class Setting {
 public:
  Setting(const YAML::Node& node, std::string path, std::string key, int line)
      : node_(node), path_(std::move(path)), key_(std::move(key)), line_(line) {}
  Setting(const Setting&) = default;
  Setting& operator=(const Setting&) = delete;  // assigning a YAML::Node changes the tree

  const YAML::Node& node() const { return node_; }
  const std::string& key() const { return key_; }

  [[noreturn]] void reject(std::string_view problem) const {
    refuse(Code::configuration_invalid,
           fmt::format("{}:{}: {} {}", kConfigurationFile, line_, path_, problem),
           fmt::format("correct {}, and run the command again", kConfigurationFile));
  }

  /// Returns the entries of a map; none if the value is empty.
  std::vector<Setting> entries(std::string_view expected = "a map") const {
    if (!node_.IsMap() && !node_.IsNull()) {
      reject(fmt::format("must be {}", expected));
    }
    std::vector<Setting> all;
    for (const auto& entry : node_) {
      const std::string& key = entry.first.Scalar();
      // In { https://… }, a secret has become a key.
      const bool is_shown = is_made_of(key, "_-./:<> ") && key.find("//") == std::string::npos;
      all.emplace_back(entry.second,
                       fmt::format("{}{}{}", path_, path_.empty() ? "" : ".", is_shown ? key : "…"),
                       key, entry.first.Mark().line + 1);
    }
    return all;
  }

  /// Returns the entries of a map by key, and rejects keys that are not in `known`.
  std::map<std::string, Setting> fields(const std::vector<std::string_view>& known,
                                        std::string_view expected = "a map") const {
    std::map<std::string, Setting> all;
    for (const Setting& entry : entries(expected)) {
      if (std::ranges::find(known, entry.key()) == known.end()) {
        entry.reject("is not a known key" + advice(entry.key(), known));
      }
      all.emplace(entry.key(), entry);
    }
    return all;
  }

  /// Returns the items of a list; none if the value is empty.
  std::vector<Setting> items(std::string_view expected) const {
    if (!node_.IsSequence() && !node_.IsNull()) {
      reject(fmt::format("must be {}", expected));
    }
    std::vector<Setting> all;
    for (const YAML::Node& item : node_) {
      all.emplace_back(item, fmt::format("{}[{}]", path_, all.size()), "", item.Mark().line + 1);
    }
    return all;
  }

  /// Returns a scalar as it is written.
  std::string text() const {
    if (!node_.IsScalar() || node_.Scalar().find('\0') != std::string::npos) {
      reject("must be a string");
    }
    return node_.Scalar();
  }

  std::string one_of(const std::vector<std::string_view>& known) const {
    std::string word = text();
    if (std::ranges::find(known, word) == known.end()) {
      reject("is not valid" + advice(word, known));
    }
    return word;
  }

 private:
  static std::string advice(const std::string& word, const std::vector<std::string_view>& known) {
    const std::string suggestion = did_you_mean(word, known);
    return suggestion.empty() ? fmt::format("; expected one of: {}", fmt::join(known, ", "))
                              : suggestion;
  }

  YAML::Node node_;
  std::string path_;
  std::string key_;
  int line_;
};

inline std::chrono::milliseconds read_timeout_setting(const Setting& setting) {
  const std::string text = setting.text();
  constexpr std::string_view kProblem = "must be a positive duration such as 30s or 2m";
  std::chrono::milliseconds timeout{0};
  try {
    timeout = parse_duration(text);
  } catch (const Error&) {
    setting.reject(kProblem);
  }
  if (timeout.count() <= 0) {
    setting.reject(kProblem);
  }
  return timeout;
}

}  // namespace runbook
