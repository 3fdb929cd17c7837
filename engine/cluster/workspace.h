#pragma once
// Writes a run's recorded files into the working directory of its job.

#include <filesystem>
#include <functional>
#include <string>

#include "engine/cluster/file_archive.h"

namespace runbook {

/// Makes `root` hold the archive `blob`, which `load` reads. If it holds an earlier archive, only
/// the differences are applied, so the files that steps have written stay. Can be repeated after a
/// crash. Throws Error(files_differ), and changes nothing, if both a step and the new archive have
/// changed a file, unless `may_overwrite`. REQUIRES: the run's lock.
void install_files(const std::filesystem::path& root, const std::string& blob,
                   const std::function<FileArchive(const std::string& blob)>& load,
                   bool may_overwrite);

}  // namespace runbook
