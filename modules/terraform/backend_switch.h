#pragma once
// A recipe may move a state by editing the backend block, or delete a workspace. A resume must not
// take that for a changed target, or the operator would be told to revert the run's own work.

#include <string>

#include "engine/module/module.h"

namespace runbook::terraform {

/// Call it before each use of the directory. Records a backend block or backend file that has
/// changed since the previous use in this session.
Task<void> watch_backend_block(Call& call);

/// Forgets the run's edit if it has left the state in its place, as new credentials do. REQUIRES:
/// terraform has just read the state, which proves that backend_of() is current.
Task<void> forget_harmless_edit(Call& call);

/// Awaits a command that deletes a workspace, and records that unless it has certainly failed.
/// REQUIRES: make_ready().
Task<Json> delete_workspace(Call& call, std::string workspace, Task<Json> command);

struct BackendTarget {
  std::string backend;
  std::string other_state;  ///< lineage_difference(), or that the run's edit of the backend is gone
};

/// Initializes the directory, and returns backend_of(). If the run itself has written the present
/// backend block or deleted the workspace, returns the first backend instead, without `init`.
Task<BackendTarget> backend_as_target(Call& call);

}  // namespace runbook::terraform
