#pragma once
// Writes a run's recorded files into the working directory of its job.

#include <filesystem>
#include <functional>
#include <string>

#include "engine/files/file_archive.h"
#include "engine/store/saved_files.h"

namespace runbook {

/// Makes `root` hold the archive `blob`, which `load` reads. If it holds an earlier archive, only
/// the differences are applied, so the files that steps have written stay. Can be repeated after a
/// crash. Throws Error(files_differ), and changes nothing, if both a step and the new archive have
/// changed a file, unless `may_overwrite`. REQUIRES: the run's lock.
void install_files(const std::filesystem::path& root, const std::string& blob,
                   const std::function<FileArchive(const std::string& blob)>& load,
                   bool may_overwrite);

/// In a new working directory, restores the files that earlier jobs have saved. A file that
/// `resume --update` has changed since then stays, so the session's file check reports it. Can be
/// repeated after a crash. REQUIRES: install_files() has returned for `blob`.
void restore_saved_files(const std::filesystem::path& root, const std::string& blob,
                         const std::function<FileArchive(const std::string& blob)>& load,
                         const std::function<SavedFiles()>& load_saved);

}  // namespace runbook
