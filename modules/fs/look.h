#pragma once
// Looks at files and folders; call it on the blocking pool. Paths are absolute. All throw Error,
// effect none: file_not_found if nothing is there, file_unreadable for another reason.

#include <filesystem>

#include "engine/base/error.h"

namespace runbook::files {

/// Returns { type, size, mode, modified, target? }, or null, without an error, if there is nothing.
/// `type` is file, folder, link or other, `mode` is "0644", and `modified` is in seconds since
/// 1970. A link is not followed.
Json look(const std::filesystem::path& path);
/// Returns the names in a folder, sorted.
Json list_folder(const std::filesystem::path& path);
/// Returns the content of the file `path` as text, or with `bytes` as base64. Throws
/// Error(Code::encoding_invalid) for text that is not UTF-8.
Json content_value(std::string content, const std::filesystem::path& path, bool bytes);
/// Returns a list of words for each line that has any.
Json split_rows(std::string text);

/// Throws Error(code), "doing path: why", where `number` is the errno. Its effect is none for
/// file_unreadable, which becomes file_not_found if nothing is there, and unknown for others.
[[noreturn]] void fail(Code code, const std::filesystem::path& path, std::string_view doing,
                       int number);

}  // namespace runbook::files
