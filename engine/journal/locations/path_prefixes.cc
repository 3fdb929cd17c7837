#include "engine/journal/locations/path_prefixes.h"

#include <cctype>
#include <cstddef>
#include <utility>

namespace runbook {
namespace {

bool starts_with_directory(std::string_view text, std::string_view directory) {
  if (directory.size() < 2 || !text.starts_with(directory)) {
    return false;
  }
  return text.size() == directory.size() || !is_name_character(text[directory.size()]);
}

std::string with_directories_replaced(std::string_view text,
                                      const std::vector<PrefixChange>& changes) {
  std::string replaced;
  for (std::size_t slash = text.find('/'); slash != std::string_view::npos;
       slash = text.find('/')) {
    replaced += text.substr(0, slash);
    text.remove_prefix(slash);
    const PrefixChange* longest = nullptr;
    for (const PrefixChange& change : changes) {
      if (starts_with_directory(text, change.from) &&
          (longest == nullptr || change.from.size() > longest->from.size())) {
        longest = &change;
      }
    }
    text.remove_prefix(longest == nullptr ? 1 : longest->from.size());
    if (longest == nullptr) {
      replaced += '/';
    } else if (longest->to != "/" || !text.starts_with('/')) {
      replaced += longest->to;
    }
  }
  replaced += text;
  return replaced;
}

void visit_keys(Json& object, const std::function<void(std::string&)>& visit) {
  Json changed = Json::object();
  for (auto& [key, member] : object.get_ref<Json::object_t&>()) {
    std::string new_key = key;
    visit(new_key);
    const bool is_taken = object.contains(new_key) || changed.contains(new_key);
    changed[is_taken ? key : new_key] = std::move(member);
  }
  object = std::move(changed);
}

}  // namespace

bool is_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
}

bool is_path_in(std::string_view text, std::string_view directory) {
  return directory.size() > 1 && text.starts_with(directory) &&
         (text.size() == directory.size() || text[directory.size()] == '/') &&
         text.find('\n') == std::string_view::npos;
}

std::string moved_path(std::string_view path, const PrefixChange& change) {
  const std::string rest(path.substr(change.from.size()));
  return change.to == "/" && !rest.empty() ? rest : change.to + rest;
}

void visit_strings(Json& value, const std::function<void(std::string&)>& visit) {
  if (value.is_string()) {
    visit(value.get_ref<std::string&>());
  } else if (value.is_structured()) {
    for (Json& member : value) {
      visit_strings(member, visit);
    }
    if (value.is_object()) {
      visit_keys(value, visit);
    }
  }
}

Json replace_directories(Json value, const std::vector<PrefixChange>& changes) {
  visit_strings(value, [&](std::string& text) { text = with_directories_replaced(text, changes); });
  return value;
}

}  // namespace runbook
