#pragma once
// Text as other programs save it: Notepad, PowerShell and spreadsheets add byte-order marks, write
// UTF-16 or an old code page, and end lines in other ways. Whatever reads what a person wrote takes
// it through one of these.

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>

namespace runbook {

/// Returns the text as UTF-8, without a byte-order mark, and with \n in place of each line end.
/// UTF-16 is known by its mark. Throws Error(encoding_invalid) for all else, such as an old code
/// page: "WHAT: line 3 is not UTF-8"; its detail has the reason alone.
std::string clean_text(std::string bytes, std::string_view what);

/// Returns the same, its line ends as they are: for a part of another text. Throws likewise.
std::string decoded_text(std::string bytes, std::string_view what);

/// Returns the clean text of a file. Fails as read_file() and clean_text() do.
std::string read_text_file(const std::filesystem::path& path);

/// Returns why a line (from 1) that was copied from a web page is no data: it has the frame ```, or
/// a no-break blank outside of quotes. Empty if it has neither.
std::string_view left_from_page(std::string_view text, std::size_t line);

/// Returns a value without the line end that programs put behind a single line. Several lines keep
/// theirs: OpenSSH wants that of a key.
std::string without_line_end(std::string value);

/// Returns the value of a file that holds nothing else: without_line_end(), and as UTF-8 without a
/// byte-order mark. Other bytes stay as they are. Throws Error(encoding_invalid) if the mark of
/// UTF-16 is not followed by valid UTF-16.
std::string value_in_file(std::string bytes);

}  // namespace runbook
