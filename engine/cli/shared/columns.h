#pragma once
// Text in columns, as wide as the terminal.

#include <cstddef>
#include <string>
#include <string_view>

namespace runbook {

class TextStream;

/// Returns how many columns the terminal has to which the stream writes; 0, for text that is not
/// wrapped, if it writes to none.
std::size_t columns_of(const TextStream& stream);

/// Returns `first`, which has to end in blanks, and beside it `text`, wrapped at `columns` (0: not
/// at all), with a line end. Where `first` leaves less than 16 columns, the text begins below it.
std::string beside(const std::string& first, std::string_view text, std::size_t columns);

}  // namespace runbook
