#include "engine/plan/command_input.h"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/predicate.hpp>

#include "engine/base/text/shown_text.h"
#include "engine/step/masked_diff.h"

namespace runbook {
namespace {

bool input_mentions(const std::string& text, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(
      words, [&text](std::string_view word) { return boost::algorithm::icontains(text, word); });
}

/// Returns whether the script has `reference`, such as "$DIR", other than as part of a longer name.
bool has_variable_reference(const std::string& script, const std::string& reference) {
  for (std::size_t at = script.find(reference); at != std::string::npos;
       at = script.find(reference, at + 1)) {
    const auto next = static_cast<unsigned char>(script[at + reference.size()]);
    if (std::isalnum(next) == 0 && next != '_') {
      return true;
    }
  }
  return false;
}

/// A bare password has no key by which the masking could recognise it.
bool may_be_credential_input(const std::string& command, const std::string& input) {
  return input.find(' ') == std::string::npos ||
         input_mentions(input, {"passw", "identified", "secret", "token"}) ||
         input_mentions(command, {"pass", "login", "secret", "token", "key", "crypt", "vault"});
}

/// A short value that the script expands is in effect an argument. Programs read their credentials
/// from other variables.
bool is_script_argument(const std::string& command, const std::string& name,
                        const std::string& value) {
  constexpr std::size_t kShortestKey = 32;
  const bool is_expanded =
      has_variable_reference(command, "$" + name) || has_variable_reference(command, "${" + name);
  return is_expanded && value.size() < kShortestKey &&
         !input_mentions(command, {"pass", "pw", "login", "auth", "secret", "token", "key"});
}

bool starts_like_sql(const std::string& input) {
  static const std::set<std::string_view> keywords{
      "--",     "alter",   "analyze", "begin",  "begin;", "create",   "delete", "drop",   "grant",
      "insert", "reindex", "revoke",  "select", "set",    "truncate", "update", "vacuum", "with"};
  std::string word;
  std::istringstream(input) >> word;
  return keywords.contains(boost::algorithm::to_lower_copy(word));
}

/// Masks the text like the content of a new file.
void add_masked_input(const std::string& name, const std::string& text, const Redactor& redactor,
                      std::vector<std::string>& out) {
  const std::vector<std::string> diff = masked_diff({name, "", text, false}, redactor);
  for (std::size_t index = 2; index < diff.size(); ++index) {  // after the file names
    if (diff[index].starts_with('+')) {
      out.push_back(name + ": " + diff[index].substr(1));
    }
  }
}

}  // namespace

void add_command_input(const Redactor& redactor, PlanEntry& entry) {
  const PlanItem& item = entry.item;
  const bool is_command =
      item.role == CallRole::command || item.role == CallRole::container_command;
  if (!is_command || !item.options.is_object()) {
    return;
  }
  const Json variables = item.options.value("env", Json::object());
  for (const auto& [name, value] : variables.items()) {
    if (value != false && is_script_argument(item.text, name, value_text(value))) {
      add_masked_input("env", name + "=" + value_text(value), redactor, entry.inputs);
    }
  }
  const std::string input = value_text(item.options.value("stdin", Json("")));
  if (starts_like_sql(input) && !may_be_credential_input(item.text, input)) {
    add_masked_input("stdin", input, redactor, entry.sql);
  }
}

}  // namespace runbook
