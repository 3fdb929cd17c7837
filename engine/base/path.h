#pragma once
// Step paths: the identity of a step. A path is a list of segments joined by '/'; a segment never
// holds a raw '/', so the joined text is the list. Paths are compared as text.

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

/// Returns the name of a step or group as a segment of its path. Throws Error(step_name_invalid),
/// which says which rule it breaks: 1 to 200 bytes of UTF-8, without control characters, slashes,
/// or spaces at its ends.
std::string name_segment(std::string_view name);
/// Returns the key of an item of `each` as a segment, with / % * ? escaped: %2F. Fails likewise.
std::string key_segment(std::string_view key);
/// Escapes part of a key as key_segment does, without validating it.
std::string escape_key(std::string_view key);
/// Returns the key of an item as the recipe wrote it.
std::string unescape_key(std::string_view segment);

/// Returns "a/b/c" for "a/b" and "c"; "c" for "" and "c".
std::string join_path(std::string_view parent, std::string_view segment);
/// Returns "a/b" for "a/b/c"; "" for "a".
std::string_view parent_path(std::string_view path);
/// Returns "c" for "a/b/c".
std::string_view last_segment(std::string_view path);
/// Returns the segments of a path; none for "".
std::vector<std::string_view> path_segments(std::string_view path);
/// Returns whether `path` is `ancestor`, or lies under it. Every path lies under "".
bool is_under(std::string_view path, std::string_view ancestor);
/// Returns whether `path` is one of these paths, or lies under one. "" is ignored.
bool is_under_any(std::string_view path, const std::set<std::string_view>& ancestors);
/// Returns a part for the name of a log file, of at most 60 bytes: "fund-the-team-0xabc" for "fund
/// the team/0xAbc"; "step" if it has no ASCII letters or digits.
std::string path_slug(std::string_view path);

}  // namespace runbook
