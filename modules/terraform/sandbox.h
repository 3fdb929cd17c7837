#pragma once
// Keeps the commands of a dry run from writing to the project. They get a temporary copy of the
// data directory. If init must write beside the .tf files, they also run in a temporary mirror of
// the configuration directory.

#include <set>

#include "engine/module/module.h"

namespace runbook::terraform {

/// The temporary directories of one configuration and backend.
struct Sandbox {
  std::filesystem::path root;
  std::filesystem::path mirror;  ///< empty while commands run in the configuration directory
  std::set<std::string> missing_workspaces;  ///< the real run would create these
  bool has_data = false;

  std::filesystem::path data() const { return root / "data"; }
};

/// Returns the sandbox of the call. It lives as long as the session. REQUIRES: a dry run.
Sandbox& sandbox_of(Call& call);
/// Copies the backend record, the providers and the list of modules into the sandbox, once. Throws
/// Error(file_unwritable).
Task<void> copy_data_folder(Call& call);
/// Creates Sandbox::mirror, once. `why` is shown at the end of the plan. Throws
/// Error(file_unwritable).
void create_mirror(Call& call, std::string_view why);

/// Abandons the step if the dry run has skipped a write to the configuration directory, to a
/// variables file, or to a module that init has found. Does nothing in a real run.
void require_current_configuration(Call& call);

}  // namespace runbook::terraform
