#pragma once
// The files of the SQLite store: a private folder with a .gitignore of its own, and the database in
// it.

#include <filesystem>

namespace runbook {

/// The file that marks a run's directory as the local copy of a run in a shared store.
inline constexpr const char* kSharedMarker = "shared.json";

/// Returns whether the state folder has the directory of a run that is not in a shared store.
bool has_local_run_directories(const std::filesystem::path& folder);

/// Returns the path of the database in a state folder.
std::filesystem::path database_file(const std::filesystem::path& folder);

/// Returns whether there is a database, or folders of runs that have lost theirs. Throws
/// Error(store_unreadable) if the folder cannot be looked into.
bool has_store_files(const std::filesystem::path& folder);

/// Makes the folder and its .gitignore, but no database. Throws Error(store_unreadable).
void create_store_folder(const std::filesystem::path& folder);

/// Makes what is missing: the folder, and the database with empty tables. If several processes do
/// so at once, one of them makes it, and the others find it whole. Throws Error(store_unreadable).
void create_store_files(const std::filesystem::path& folder);

/// Throws Error(store_unreadable) if the store is inaccessible because another user owns it.
void reject_foreign_store(const std::filesystem::path& folder);

}  // namespace runbook
