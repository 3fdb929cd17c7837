#pragma once
// Finds the project: the folder of .runbook/, the state in it, and recipes by name.

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/module/module_list.h"
#include "engine/store/store.h"

namespace runbook {

struct SharedStoreSettings;

struct Project {
  std::filesystem::path root;   ///< absolute: relative paths of a recipe start here
  std::filesystem::path state;  ///< absolute: .runbook, or what --state said; may not exist yet
  /// Null unless the runs are in a shared store. `state` then holds only their directories.
  std::shared_ptr<const SharedStoreSettings> shared{};
};

/// Opens the project's store. Fails as the other open_store() or open_shared_store() does.
std::unique_ptr<Store> open_store(const Project& project, OpenMode mode);
/// Returns whether the project has a store. A shared store is assumed to exist.
bool has_store(const Project& project);

/// Returns the project. Its state folder is `state_option` (--state), else `state_environment`
/// (RUNBOOK_STATE), else the .runbook in find_root(), which may not exist yet. The root
/// is the folder in which .runbook lies, without links on the way to it; with a given state folder
/// of another name it is found as if none had been given. A URL, given or in runbook.yaml,
/// selects a shared store; see project_store.h, also for errors. REQUIRES: `start` is canonical.
Project find_project(const std::filesystem::path& start, const std::string& state_option,
                     const std::string& state_environment);

/// Returns the recipe that a user means by `name`, absolute and canonical: a file relative to
/// `directory`, where the command was typed, else to the root, else root/recipes/NAME.lua, else one
/// that came with runbook. ".lua" may be left out. Throws Error(recipe_not_found), which says what
/// was tried, and the nearest name.
std::filesystem::path find_recipe(const Project& project, const std::filesystem::path& directory,
                                  const std::string& name);
/// Returns the same, but prefers the project's recipe with this recipe{ name = } to what came with
/// runbook. Throws Error(recipe_not_found) also if several have it, and lists their files.
std::filesystem::path find_recipe(const Project& project, const std::filesystem::path& directory,
                                  const std::string& name, const ModuleList& modules);
/// Returns the folder that a user means by `name`, absolute and canonical: relative to `directory`,
/// else to the root, else one of those that came with runbook, where "recipes/" may be left out.
/// Returns nullopt if there is none.
std::optional<std::filesystem::path> find_folder(const Project& project,
                                                 const std::filesystem::path& directory,
                                                 const std::string& name);
/// Returns did_you_mean() for a name that find_recipe() does not find.
std::string recipe_suggestion(const Project& project, const std::filesystem::path& directory,
                              const std::string& name);
/// Returns a recipe's name in the journal, "recipes/deploy.lua": relative to the root, or to where
/// runbook's own are if the project has none there; else absolute. REQUIRES: a canonical `recipe`.
std::string recipe_name(const Project& project, const std::filesystem::path& recipe);
/// Returns the file of such a name, absolute: the project's, else the one that came with runbook.
/// If neither is there, where the project's would be.
std::filesystem::path recipe_of_name(const std::filesystem::path& root,
                                     const std::filesystem::path& name);

/// Returns whether runs of other projects may lie in the same state folder: it is not
/// root/.runbook.
bool shares_state(const Project& project);

/// What a run belongs to, whatever folder a command about it is typed in.
struct RunPlace {
  std::filesystem::path root;
  std::filesystem::path recipe;  ///< absolute
};
/// Returns the place of a run. Where projects share the state, that is the root that the run began
/// with, if it is still there; else this project. Fails as read_run_state() does.
RunPlace place_of(const Project& project, Store& store, const RunRow& run);
/// Returns whether the run is of this recipe; `recipe` is absolute or relative to the root. Fails
/// as place_of() does.
bool is_run_of(const Project& project, Store& store, const RunRow& run,
               const std::filesystem::path& recipe);

}  // namespace runbook
