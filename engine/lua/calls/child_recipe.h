#pragma once
// A recipe that run_recipe() has called, as its globals and primitives see it.

#include <optional>
#include <string>
#include <string_view>

#include "engine/lua/calls/permissions.h"

namespace runbook::lua {

struct ChildRecipe {
  std::string path;  ///< of its group
  /// Of its secrets, targets and chain handles: the path that it had when it was first called.
  /// These names identify once calls, so they must not change when the group is renamed.
  std::string prefix;
  std::string file;                     ///< as the journal names it: "recipes/db/backup.lua"
  const ChildRecipe* parent = nullptr;  ///< null: the run's own recipe has called it
  Permissions permissions;              ///< its own; those of all its callers apply, too
  std::string step;                     ///< the step in which it was called; empty if none
  /// The result of the child's recipe{} call, in stored form. Empty if the child has no header.
  std::optional<Json> parameters;
  bool has_called_header = false;
};

/// Returns the name that a secret or target of the recipe has in the run: "db:backup/password". A
/// name that has this prefix already is kept. `recipe` is null for the run's own recipe.
std::string name_in_run(const ChildRecipe* recipe, std::string_view name);

/// Applies name_in_run() to the names in the option `keep`, if `options` has it.
void qualify_kept_names(const ChildRecipe* recipe, Json& options);

}  // namespace runbook::lua
