#pragma once
// Tables as spreadsheets save them.

#include <string_view>

#include "engine/base/json.h"

namespace runbook {

/// Returns the rows below the header, each as an object of strings. Blanks around a value count
/// only within quotes. Empty rows are ignored, and so are empty columns without a name. Without a
/// `separator` or Excel's line "sep=;", the separator is the only one of comma, semicolon, tab and
/// | that gives all rows the same number of cells.
///
/// Throws Error(encoding_invalid), which names `what` and the line, unless there is a header and
/// every row fits it. Without a `separator`, a header must not contain a number or an address, or
/// start as a comment does. REQUIRES: clean_text().
///
/// With `may_pack`, a large table is returned as one string: see packed_rows.h.
Json parse_csv(std::string_view text, std::string_view what, char separator = 0,
               bool may_pack = false);

}  // namespace runbook
