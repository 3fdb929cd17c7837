#pragma once
// Recognizes the Git commands whose use of the checkout leaves nothing that can become outdated.

#include <string>
#include <string_view>
#include <vector>

namespace runbook {

/// Returns the words of a shell script that is one simple command, without their quotes and with
/// variables unexpanded. Returns none for any other script.
std::vector<std::string> simple_command_words(std::string_view script);

/// Returns whether this is a plain Git command that passes neither the commit nor its files to
/// anything else, such as `git pull` or `git diff --quiet`.
bool is_git_without_export(const std::vector<std::string>& words);

}  // namespace runbook
