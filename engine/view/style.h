#pragma once
// What a terminal can show: colours, symbols, a width; and a line of coloured parts that fits it.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/events/event.h"

namespace runbook {

struct Style {
  bool color = false;
  bool unicode = true;    ///< else only ASCII, and words for symbols
  bool framed = false;    ///< on a screen: cards have a rule at their left, prose is wrapped
  std::size_t width = 0;  ///< prose is wrapped there; 0: nowhere
};

enum class Color { none, good, bad, busy, wait, dim, strong };

/// Returns the text in this colour; as it is, if the style has no colours.
std::string paint(std::string_view text, Color color, const Style& style);
/// Adds it to the end of `line`.
void paint_onto(std::string& line, std::string_view text, Color color, const Style& style);
/// Returns "✓", or "ok  " without Unicode. All have the same width.
std::string_view state_symbol(State state, const Style& style);
/// Returns the colour in which a step's state is shown.
Color state_color(State state);
/// Returns " · "; without Unicode ", ".
std::string_view separator(const Style& style);

/// A line of coloured parts.
class StyledLine {
 public:
  /// Adds a text at the end of the line.
  StyledLine& add(std::string_view text, Color color = Color::none);
  /// Adds spaces up to this column; at least one, if something is there.
  StyledLine& to_column(std::size_t column);
  std::size_t columns() const { return columns_; }
  /// Returns the line, cut to `width` columns; 0: whole.
  std::string render(const Style& style, std::size_t width) const;

 private:
  struct Part {
    std::string text;
    Color color;
  };
  std::vector<Part> parts_;
  std::size_t columns_ = 0;
};

/// Breaks `text` where it has newlines, and between words into lines of at most `width` columns; 0:
/// at newlines alone. A longer word stays whole, so that it can be copied. Returns at least one
/// line; newlines at the end make none. Control characters are left out.
std::vector<std::string> wrapped(std::string_view text, std::size_t width);

}  // namespace runbook
