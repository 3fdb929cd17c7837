#pragma once
// English text, with which the checker tells a real word from a misspelling.

#include <string>

namespace runbook {

/// Returns common words and the error pages in lower case, with single spaces between words.
std::string known_prose();

}  // namespace runbook
