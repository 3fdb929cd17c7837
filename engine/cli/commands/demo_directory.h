#pragma once
// The files of `runbook demo`: where its scripts are, and the scratch directory they run in.

#include <filesystem>

#include "engine/io/process/program.h"

namespace runbook {

struct DemoFiles {
  std::filesystem::path program;  ///< this runbook
  std::filesystem::path root;     ///< contains recipes/ and examples/demo/
  std::filesystem::path chainlink_mock;
};

/// Locates the files in the checkout that this program was built from, or in its installation.
/// Throws Error(tool_missing) if the program was copied away from both.
DemoFiles find_demo_files();

/// Creates an empty private directory in $TMPDIR or /tmp, and returns its absolute path. Throws
/// Error(file_unwritable).
std::filesystem::path make_demo_directory();

/// Creates the layout that examples/demo/README.md describes. Throws Error(file_unwritable) and
/// std::filesystem::filesystem_error.
void fill_demo_directory(const std::filesystem::path& scratch, const DemoFiles& files);

/// Returns the environment of a demo script. Only PATH and terminal settings are inherited.
Environment demo_environment(const std::filesystem::path& scratch, const DemoFiles& files,
                             bool interactive);

}  // namespace runbook
