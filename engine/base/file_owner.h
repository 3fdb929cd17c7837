#pragma once
// Keeps the owner of a file that is replaced by renaming another file over it.

#include <filesystem>

namespace runbook {

/// Gives the open file `replacement` the owner and group of the file at `path`, if there is one.
/// Only root may give a file away, so other users keep the group alone, if they are members of it.
/// Call this before setting the mode: a change of owner clears the setuid and setgid bits.
void inherit_owner(int replacement, const std::filesystem::path& path);

}  // namespace runbook
