#pragma once
// The pages of the recipe language (`step`, `each`, `param` …), made of the comments that editors
// read too.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

struct LanguageWord {
  std::string name;     ///< "each"
  std::string summary;  ///< one sentence
};

/// Returns the words that have a page, in the order of globals.lua and param.lua: functions, and
/// options such as `retry`.
std::vector<LanguageWord> language_words();

/// Returns the page of a word: its options, result, errors and an example. Returns nothing if there
/// is no such word.
std::optional<std::string> language_page(std::string_view name);

}  // namespace runbook
