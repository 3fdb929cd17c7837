#pragma once
// Replaces directories in the strings of a JSON value, including its object keys.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

/// Two absolute directories. The directory "/" is never replaced.
struct PrefixChange {
  std::string from, to;
};

/// Returns whether the character would extend a directory name, as in /app2 or /app-data.
bool is_name_character(char c);

/// Returns whether the whole text is the directory or a path below it. Always false for "/".
bool is_path_in(std::string_view text, std::string_view directory);

/// Returns the path with its directory replaced. REQUIRES: is_path_in(path, change.from).
std::string moved_path(std::string_view path, const PrefixChange& change);

/// Calls `visit` for every string and object key in the value. A key stays unchanged if the object
/// already has the new key, so no member is lost.
void visit_strings(Json& value, const std::function<void(std::string&)>& visit);

/// Replaces the directories wherever they occur in a string, unless a longer name continues them
/// (/app2). Where several match, the longest is used. Replaced text is not searched again.
Json replace_directories(Json value, const std::vector<PrefixChange>& changes);

}  // namespace runbook
