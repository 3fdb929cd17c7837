#pragma once
// Quotes in YAML that are not closed where they should be:
//
//   name: "web
//   size: "3"
//
// yaml-cpp finds the end of the first quote before the 3. If no other quote follows, it takes the
// end of the text for it.

#include <cstddef>
#include <string_view>

namespace runbook {

/// Returns the position after the quote that closes the one at `at`; npos if there is none.
std::size_t end_of_quote(std::string_view text, std::size_t at);

/// Returns what is wrong with the quotes of the scalar that begins at this byte, be it with a tag
/// or an anchor: "a quote is not closed". Empty if nothing is, or if it has no quotes.
std::string_view quote_problem(std::string_view text, std::size_t begin);

}  // namespace runbook
