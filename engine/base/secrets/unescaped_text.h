#pragma once
// A text as its reader means it: percent-encoding, the escapes of JSON and of programming
// languages, and HTML entities are what they stand for.

#include <string>
#include <string_view>
#include <vector>

namespace runbook {

struct UnescapedText {
  std::string text;
  /// An escape: where its meaning is in `text`, and where it is in the original.
  struct Replacement {
    std::size_t begin, end, origin, origin_end;
  };
  std::vector<Replacement> replacements;  ///< in order; all else is copied

  /// Returns where the byte at `at` comes from. For the size of `text`: where the original ends, or
  /// where its last escape begins if that is not complete yet.
  std::size_t origin(std::size_t at) const;
  /// Returns where the escape or character ends that the byte before `at` comes from.
  std::size_t end_of(std::size_t at) const;
};

/// Returns false only if unescape() would change nothing.
bool may_have_escapes(std::string_view text);

/// Returns the text with what its escapes stand for. `is_end`: nothing follows it, so an escape
/// that is cut off stays as it is; else it is left out.
UnescapedText unescape(std::string_view text, bool is_end);

}  // namespace runbook
