#include "engine/lua/calls/secrets/secret_fields.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "engine/base/error.h"

namespace runbook::lua {
namespace {

bool hides_all(const Json& rule) {
  return rule.contains("all") && rule.at("all") == true;
}

bool matches_field(const Json& rule, const Json& object, const std::string& field) {
  const Json& fields = rule.at("fields");
  if (std::find(fields.begin(), fields.end(), Json(field)) == fields.end()) {
    return false;
  }
  const Json conditions = rule.value("where", Json::object());
  bool matches = true;
  for (const auto& [name, expected] : conditions.items()) {
    matches = matches && object.value(name, Json()) == expected;
  }
  return matches;
}

/// Avoids parsing the many responses that contain none of the fields.
bool may_match(const Json& rule, const std::string& output) {
  if (hides_all(rule)) {
    return true;
  }
  const Json& fields = rule.at("fields");
  return std::any_of(fields.begin(), fields.end(), [&](const Json& field) {
    return output.find(field.dump()) != std::string::npos;
  });
}

class FieldHider {
 public:
  FieldHider(const Json& rules, const HideSecret& hide) : rules_(rules), hide_(hide) {}

  bool has_hidden() const { return !names_.empty(); }

  /// Hides the fields that the rules name, at any depth.
  void hide_matches(Json& value) {
    if (!value.is_structured()) {
      return;
    }
    for (const auto& [key, child] : value.items()) {
      if (child.is_string() && value.is_object()) {
        hide_field(value, key, child);
      }
      hide_matches(child);
    }
  }

  void hide_strings(Json& value, const std::string& name) {
    if (value.is_structured()) {
      for (Json& child : value) {
        hide_strings(child, name);
      }
    } else if (value.is_string() && !value.get_ref<const std::string&>().empty()) {
      const std::string secret = value.get<std::string>();
      value = hide_(names_.try_emplace(secret, name).first->second, secret);
    }
  }

  /// Replaces the string literals of the hidden values. A literal with escape sequences becomes a
  /// secret of its own, so that the revealed text is still the JSON that the tool printed.
  /// REQUIRES: `json` is valid JSON.
  std::string hide_literals(std::string_view json) const {
    std::string text;
    for (std::size_t open = json.find('"'); open != std::string_view::npos; open = json.find('"')) {
      std::size_t close = open + 1;
      while (json[close] != '"') {
        close += json[close] == '\\' ? 2U : 1U;
      }
      const std::string literal(json.substr(open + 1, close - open - 1));
      const auto hidden = names_.find(Json::parse('"' + literal + '"').get<std::string>());
      text += json.substr(0, open + 1);
      text += hidden == names_.end() ? literal : hide_(hidden->second, literal);
      text += '"';
      json.remove_prefix(close + 1);
    }
    text += json;
    return text;
  }

 private:
  void hide_field(const Json& object, const std::string& field, Json& value) {
    for (const Json& rule : rules_) {
      if (matches_field(rule, object, field)) {
        std::string name = rule.at("name").get<std::string>();
        if (const std::size_t star = name.find('*'); star != std::string::npos) {
          name.replace(star, 1, field);
        }
        hide_strings(value, name);
        return;
      }
    }
  }

  const Json& rules_;
  const HideSecret& hide_;
  std::map<std::string, std::string> names_;  ///< secret value → name
};

void hide_plain_output(const std::string& name, Json& result, const HideSecret& hide) {
  const std::string output = result.at("stdout").get<std::string>();
  const std::size_t length = output.find_last_not_of("\r\n") + 1;
  if (length > 0) {
    result["stdout"] = hide(name, output.substr(0, length)) + output.substr(length);
    result["value"] = nullptr;
  }
}

}  // namespace

bool is_field_rule(const Json& entry) {
  if (!entry.is_object() || !entry.value("name", Json()).is_string() ||
      !entry.value("where", Json::object()).is_object()) {
    return false;
  }
  return entry.contains("fields") ? entry.at("fields").is_array() : hides_all(entry);
}

Json take_field_rules(Json& keep) {
  Json rules = Json::array();
  if (!keep.is_structured()) {
    return rules;
  }
  for (auto entry = keep.begin(); entry != keep.end();) {
    if (entry->is_object()) {
      rules.push_back(std::move(*entry));
      entry = keep.erase(entry);
    } else {
      ++entry;
    }
  }
  if (keep.empty() && !rules.empty()) {
    keep = nullptr;
  }
  return rules;
}

void hide_fields(const Json& rules, Json& result, const HideSecret& hide) {
  if (rules.empty()) {
    return;
  }
  FieldHider hider(rules, hide);
  const auto all = std::find_if(rules.begin(), rules.end(), hides_all);
  const auto hide_in = [&](Json& document) {
    if (all == rules.end()) {
      hider.hide_matches(document);
    } else {
      hider.hide_strings(document, all->at("name").get<std::string>());
    }
  };
  const std::string output = result.is_object() ? result.value("stdout", "") : "";
  if (output.empty()) {  // not a command, or other entries of `keep` have dropped its output
    hide_in(result.contains("value") ? result["value"] : result);
    return;
  }
  const std::size_t first = output.find_first_not_of(" \t\r\n");
  const bool is_json = (first != std::string::npos && output[first] == '{') || Json::accept(output);
  if (!is_json) {
    if (all != rules.end()) {
      hide_plain_output(all->at("name").get<std::string>(), result, hide);
    }
    return;
  }
  if (std::none_of(rules.begin(), rules.end(),
                   [&](const Json& rule) { return may_match(rule, output); })) {
    return;
  }
  Json document = parse_json(output, "the output of the command");
  hide_in(document);
  if (hider.has_hidden()) {
    result["stdout"] = hider.hide_literals(output);
    result["value"] = std::move(document);
    result["decoded"] = true;
  }
}

}  // namespace runbook::lua
