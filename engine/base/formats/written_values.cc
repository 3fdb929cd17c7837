#include "engine/base/formats/written_values.h"

#include <algorithm>
#include <set>
#include <vector>

#include <toml++/toml.h>
#include <yaml-cpp/yaml.h>

#include "engine/base/formats/yaml_question_marks.h"
#include "engine/base/formats/yaml_quote.h"

namespace runbook {
namespace {

/// The brackets and scalars of valid JSON. Unlike a tree, this needs no memory for a large text.
class JsonTokens {
 public:
  explicit JsonTokens(std::string_view text) : rest_(text) {}

  /// Returns an empty token at the end.
  std::string_view next() {
    const std::string_view gap = take(rest_.find_first_not_of(" \t\r\n,:"));
    line_ += static_cast<std::size_t>(std::ranges::count(gap, '\n'));
    if (rest_.starts_with('"')) {
      return take(end_of_quote(rest_, 0));
    }
    if (rest_.starts_with('[') || rest_.starts_with('{')) {
      ++depth_;
      return take(1);
    }
    if (rest_.starts_with(']') || rest_.starts_with('}')) {
      --depth_;
      return take(1);
    }
    return take(rest_.find_first_of(" \t\r\n,]}"));
  }

  /// Returns whether the latest token is a key.
  bool is_key() const {
    const std::size_t at = rest_.find_first_not_of(" \t\r\n");
    return at != std::string_view::npos && rest_[at] == ':';
  }
  std::size_t depth() const { return depth_; }
  std::size_t line() const { return line_; }
  std::string_view rest() const { return rest_; }

 private:
  std::string_view take(std::size_t count) {
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::string_view rest_;
  std::size_t depth_ = 0;
  std::size_t line_ = 1;
};

Json json_token_spelling(std::string_view token) {
  return token == "null" || token.find_first_of("\"[{") == 0 ? Json() : Json(token);
}

Json yaml_scalar_spelling(const YAML::Node& node) {
  return node.IsScalar() ? Json(node.Scalar()) : Json();
}

/// Finds the text of TOML values, which must be asked for in the order of the file.
class TomlSpeller {
 public:
  explicit TomlSpeller(std::string_view text) : rest_(text) {}

  Json spelling(const toml::node& node) {
    if (!node.is_number() && !node.is_boolean()) {
      return nullptr;
    }
    while (!rest_.empty() && position_ < node.source().begin) {
      skip_character();
    }
    return rest_.substr(0, rest_.find_first_of(" \t\r\n,]#"));
  }

 private:
  /// toml++ counts columns in code points.
  void skip_character() {
    position_ = rest_.front() == '\n' ? toml::source_position{position_.line + 1, 1}
                                      : toml::source_position{position_.line, position_.column + 1};
    rest_.remove_prefix(1);
    while (!rest_.empty() && (static_cast<unsigned char>(rest_.front()) & 0xC0U) == 0x80U) {
      rest_.remove_prefix(1);
    }
  }

  std::string_view rest_;
  toml::source_position position_{1, 1};
};

}  // namespace

Json json_spelling(std::string_view text) {
  JsonTokens tokens(text);
  const std::string_view first = tokens.next();
  if (first != "[") {
    return json_token_spelling(first);
  }
  Json items = Json::array();
  for (std::string_view token = tokens.next(); tokens.depth() > 0; token = tokens.next()) {
    items.push_back(json_token_spelling(token));
    while (tokens.depth() > 1) {
      tokens.next();
    }
  }
  return items;
}

WrittenValue written_in_json(std::string_view text, const std::string& key) {
  WrittenValue written{};
  JsonTokens tokens(text);
  for (std::string_view token = tokens.next(); !token.empty(); token = tokens.next()) {
    if (tokens.depth() == 1 && tokens.is_key() && Json::parse(token) == key) {
      written = {.line = tokens.line(), .spelling = json_spelling(tokens.rest())};
    }
  }
  return written;
}

WrittenValue written_in_yaml(std::string_view text, const std::string& key) {
  for (const auto& entry : load_yaml_tree(std::string(text))) {
    if (entry.first.Scalar() != key) {
      continue;
    }
    WrittenValue written{.line = static_cast<std::size_t>(entry.first.Mark().line + 1),
                         .spelling = yaml_scalar_spelling(entry.second)};
    if (entry.second.IsSequence()) {
      for (const YAML::Node& item : entry.second) {
        written.spelling.push_back(yaml_scalar_spelling(item));
      }
    }
    return written;
  }
  return {};
}

WrittenValue written_in_toml(std::string_view text, const std::string& key) {
  const toml::table table = toml::parse(text);
  const toml::node* node = table.get(key);
  if (node == nullptr) {
    return {};
  }
  TomlSpeller speller(text);
  WrittenValue written{.line = node->source().begin.line, .spelling = speller.spelling(*node)};
  if (const toml::array* items = node->as_array()) {
    for (const toml::node& item : *items) {
      written.spelling.push_back(speller.spelling(item));
    }
  }
  return written;
}

std::map<std::string, std::size_t> repeated_json_keys(std::string_view text) {
  std::map<std::string, std::size_t> repeated;
  std::vector<std::set<std::string>> open_objects;
  std::string top_key;
  JsonTokens tokens(text);
  for (std::string_view token = tokens.next(); !token.empty(); token = tokens.next()) {
    if (token == "{") {
      open_objects.emplace_back();
    } else if (token == "}") {
      open_objects.pop_back();
    } else if (tokens.is_key()) {
      const auto [key, is_new] = open_objects.back().insert(Json::parse(token).get<std::string>());
      if (tokens.depth() == 1) {
        top_key = *key;
      }
      if (!is_new) {
        repeated.emplace(top_key, tokens.line());
      }
    }
  }
  return repeated;
}

}  // namespace runbook
