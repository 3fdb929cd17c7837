#pragma once
// "Did you mean ...?", the same wherever somebody types or writes a name that there is not.

#include <string>
#include <string_view>
#include <vector>

namespace runbook {

/// Returns "; did you mean status?", to end a sentence with: the nearest candidate, else the only
/// one that begins with `word`. It is quoted where a shell needs that. Empty if nothing is near.
std::string did_you_mean(std::string_view word, const std::vector<std::string_view>& candidates);
std::string did_you_mean(std::string_view word, const std::vector<std::string>& candidates);
/// Returns the same, or "; there are retry, timeout" if nothing is near: for short lists. Empty if
/// there are no candidates.
std::string did_you_mean_or_all(std::string_view word,
                                const std::vector<std::string_view>& candidates);

/// Returns the candidate that is spelled nearly as `word`; empty if none is.
std::string_view closest_match(std::string_view word,
                               const std::vector<std::string_view>& candidates);
/// Returns the only candidate that begins with `word`; empty if there is none, or more than one,
/// and for an empty `word`.
std::string_view only_match(std::string_view word, const std::vector<std::string_view>& candidates);

}  // namespace runbook
