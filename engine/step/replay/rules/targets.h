#pragma once
// A target is a file, a directory with its contents, or a key of the project state. It is named by
// its absolute path, or by "=" and the key.

#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace runbook::replay {

using Targets = std::set<std::string, std::less<>>;

std::string file_target(const std::string& path);
std::string key_target(std::string_view key);
bool is_file_target(std::string_view target);

/// Returns whether the targets are equal, or one is a directory that contains the other.
bool overlap(std::string_view left, std::string_view right);
/// Returns whether `targets` has the target or a directory that contains it.
bool covers(const Targets& targets, std::string_view target);
bool overlaps_any(const Targets& targets, const std::string& target);

}  // namespace runbook::replay
