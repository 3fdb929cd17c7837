#pragma once
// The names that other modules, tools and languages use for the same idea. They are not aliases:
// errors use them to suggest the right name.

#include <string_view>
#include <vector>

namespace runbook {

/// Returns the candidate that means the same as `word`, or an empty string. If the candidate needs
/// a particular value for that, the result includes it: "check = false" for "ignore_errors".
std::string_view equivalent_name(std::string_view word,
                                 const std::vector<std::string_view>& candidates);

/// Returns whether `word` is one of the space-separated `words`.
bool is_listed_word(std::string_view word, std::string_view words);

}  // namespace runbook
