#include "engine/cli/reference/language.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <set>
#include <sstream>
#include <utility>

#include <boost/algorithm/string/case_conv.hpp>

#include "engine/base/error.h"
#include "engine/cli/reference/primitives.h"
#include "engine/lua/comments.h"
#include "engine/lua/globals/global_names.h"
#include "engine/lua/loader.h"
#include "engine/lua/signatures.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

/// A word of the language, by the comment above it.
struct LanguageEntry : Annotations {
  std::string name;  ///< as `runbook explain` knows it; empty if it has no page
  std::set<std::string, std::less<>> words;  ///< other words that have this page
  bool is_function = false;
};

std::string last_part(std::string_view name) {
  return std::string(name.substr(name.rfind('.') + 1));
}

/// A class or an alias is a word if the comment explains it and it belongs to nothing but a step.
std::string word_of_type(const LanguageEntry& explained) {
  const std::string_view type = explained.type;
  const bool is_word = type.find('.') == std::string_view::npos || type.starts_with("step.");
  return !is_word || explained.text.empty() ? "" : boost::to_lower_copy(last_part(type));
}

LanguageEntry read_comment(const LuaComment& comment) {
  LanguageEntry explained{
      read_annotations(comment.lines), lua::global_defined_by(comment.code), {}, false};
  std::istringstream also(explained.also);
  explained.words = {std::istream_iterator<std::string>(also), {}};
  explained.is_function = !explained.name.empty() && explained.type.empty();
  if (explained.name.empty()) {
    explained.name = word_of_type(explained);
  }
  return explained;
}

const std::vector<LanguageEntry>& language() {
  static const std::vector<LanguageEntry> all = [] {
    std::vector<LanguageEntry> found;
    for (const char* source : {"core/globals", "param"}) {
      for (const LuaComment& comment : lua_comments(lua::stdlib_source(source).value_or(""))) {
        found.push_back(read_comment(comment));
      }
    }
    return found;
  }();
  return all;
}

const LanguageEntry* find_type(std::string_view type) {
  const auto found = std::ranges::find(language(), type, &LanguageEntry::type);
  return type.empty() || found == language().end() ? nullptr : &*found;
}

/// The first class or alias that a type names.
const LanguageEntry* named_in(std::string_view type) {
  const LanguageEntry* first = nullptr;
  std::size_t earliest = std::string_view::npos;
  for (const LanguageEntry& one : language()) {
    const std::size_t at = one.type.empty() ? std::string_view::npos : type.find(one.type);
    const std::size_t end = at == std::string_view::npos ? at : at + one.type.size();
    if (at < earliest &&
        (end == type.size() || std::string_view("|?)[: ").find(type[end]) != std::string::npos)) {
      first = &one;
      earliest = at;
    }
  }
  return first;
}

/// Its own fields, then those that it has from what it extends.
std::vector<Annotation> all_fields(const LanguageEntry& type) {
  std::vector<Annotation> fields = type.fields;
  if (const LanguageEntry* parent = find_type(type.parent)) {
    for (const Annotation& field : all_fields(*parent)) {
      if (std::ranges::find(fields, field.name, &Annotation::name) == fields.end()) {
        fields.push_back(field);
      }
    }
  }
  return fields;
}

/// What a person reads of a type: not the names that only editors know.
std::string shown_type(std::string type) {
  if (const LanguageEntry* named = named_in(type)) {
    const std::string plain = named->meaning.empty() ? "table" : named->meaning;
    type.replace(type.find(named->type), named->type.size(), plain);
  }
  return type;
}

std::string table_of(std::string_view title, const std::vector<Annotation>& entries) {
  std::vector<std::pair<std::string, std::string>> rows;
  for (const Annotation& entry : entries) {
    const bool is_method = entry.type.starts_with("fun(self:");
    std::string text = is_method ? entry.type : shown_type(entry.type);
    text += entry.is_optional || title != "Arguments" ? "" : ", required";
    text += entry.help.empty() ? "" : ": " + entry.help;
    const LanguageEntry* named = named_in(entry.type);
    if (!is_method && named != nullptr && !named->name.empty()) {
      text += fmt::format(" (runbook explain {})", named->name);
    }
    rows.emplace_back(entry.name, std::move(text));
  }
  return rows.empty() ? "" : fmt::format("\n{}\n{}", title, aligned(rows, "  "));
}

/// "RB1201 · RB1202 · whatever the body raises" with what the numbers mean.
std::string errors_of(std::string_view errors) {
  constexpr std::string_view kBetween = " · ";
  std::string text = errors.empty() ? "" : "\nErrors\n";
  while (!errors.empty()) {
    const std::string_view one = errors.substr(0, errors.find(kBetween));
    errors.remove_prefix(std::min(errors.size(), one.size() + kBetween.size()));
    const std::optional<Code> code = parse_code(one.substr(0, one.find(' ')));
    text += code ? fmt::format("  {}  {}\n", code_text(*code), code_info(*code).sentence)
                 : fmt::format("  {}\n", one);
  }
  return text;
}

std::string facts_of(const LanguageEntry& word) {
  if (word.is_function) {
    return fmt::format("\ncall     {}\nreturns  {}\n", word.name + lua::call_form(word),
                       word.result.empty() ? "nothing" : shown_type(word.result));
  }
  if (const LanguageEntry* constructor = find_type(word.type + ".make")) {
    return fmt::format("\ncall     {}\n", constructor->text);
  }
  return word.meaning.empty() ? "" : fmt::format("\ntype     {}\n", word.meaning);
}

/// The tables that its arguments, fields and result are made of.
std::string tables_of(const LanguageEntry& word) {
  std::string text = table_of("Arguments", word.parameters);
  if (word.parameters.empty()) {
    text += table_of(word.name == "param" ? "Functions" : "Fields", all_fields(word));
  }
  std::vector<Annotation> users = word.parameters;
  users.insert(users.end(), word.fields.begin(), word.fields.end());
  for (const Annotation& user : users) {
    const LanguageEntry* options = named_in(user.type);
    if (options != nullptr && options->name.empty()) {
      text += table_of("Options", all_fields(*options));
      break;
    }
  }
  const LanguageEntry* result = named_in(word.result);
  return text + (result == nullptr ? "" : table_of("Result", all_fields(*result)));
}

}  // namespace

std::vector<LanguageWord> language_words() {
  std::vector<LanguageWord> words;
  for (const LanguageEntry& word : language()) {
    if (!word.name.empty()) {
      words.push_back({word.name, opening_sentence(word.text)});
    }
  }
  return words;
}

std::optional<std::string> language_page(std::string_view name) {
  const auto found = std::ranges::find_if(language(), [name](const LanguageEntry& word) {
    return word.name == name || word.words.contains(name);
  });
  if (name.empty() || found == language().end()) {
    return std::nullopt;
  }
  const std::string summary = opening_sentence(found->text);
  std::string page = fmt::format("{}  {}\n", name, summary);
  if (summary.size() < found->text.size()) {
    page += fmt::format("\n{}\n", found->text.substr(summary.size() + 1));
  }
  page += facts_of(*found) + tables_of(*found) + errors_of(found->errors);
  return page + (found->example.empty() ? "" : fmt::format("\nExample\n{}", found->example));
}

}  // namespace runbook
