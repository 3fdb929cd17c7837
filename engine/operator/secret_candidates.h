#pragma once
// What in a text may be the value of a secret of which only the fingerprint is known.

#include <cstddef>
#include <optional>
#include <set>
#include <string>

#include "engine/base/json.h"

namespace runbook {

/// Returns the texts, keys and numbers in `typed`; the words of each, and words in a row, since a
/// value may have spaces; and their parts between the separators of URLs, forms and sentences. What
/// is too short for a secret is left out. nullopt if there are more than `most`. A value that is
/// glued to other letters (-phunter2secret) is not among them.
std::optional<std::set<std::string>> secret_candidates(const Json& typed, std::size_t most);

}  // namespace runbook
