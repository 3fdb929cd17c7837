#include "engine/recipe/project_root.h"

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/log.h"
#include "engine/base/numbers/hash.h"
#include "engine/io/process/git_query.h"
#include "engine/journal/events/event.h"
#include "engine/recipe/configuration.h"
#include "engine/recipe/project_store.h"
#include "engine/store/run_cursor.h"
#include "engine/store/sqlite_pruner.h"
#include "engine/store/store.h"
#include "engine/store/store_files.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

/// Returns the nearest directory at or above `start` that contains `name`.
std::optional<fs::path> folder_above(const fs::path& start, std::string_view name) {
  for (fs::path folder = start;; folder = folder.parent_path()) {
    if (std::error_code unreadable; fs::exists(folder / name, unreadable)) {
      return folder;
    }
    if (folder == folder.parent_path()) {
      return std::nullopt;
    }
  }
}

bool is_proper_subdirectory(const fs::path& inner, const fs::path& outer) {
  return inner != outer && lies_below(inner, outer);
}

bool is_home_directory(const fs::path& directory) {
  const char* home = std::getenv("HOME");
  std::error_code absent;
  return home != nullptr && fs::equivalent(home, directory, absent);
}

/// A repository of dotfiles in the home directory does not contain the projects below it.
std::optional<fs::path> checkout_around(const fs::path& directory) {
  std::optional<fs::path> checkout = folder_above(directory, ".git");
  if (checkout && *checkout != directory && is_home_directory(*checkout)) {
    const auto tracked = run_git(directory, {"ls-files"});
    if (tracked && tracked->exit == 0 && tracked->out.empty()) {
      checkout.reset();
    }
  }
  return checkout;
}

bool is_home_or_world_writable(const fs::path& directory) {
  std::error_code absent;
  return is_home_directory(directory) ||
         (fs::status(directory, absent).permissions() & fs::perms::others_write) != fs::perms::none;
}

/// A root that serves one checkout below it may be meant for all, such as the clones of a release.
bool may_store_serve_checkouts(const fs::path& outer) {
  const std::unique_ptr<Store> store = open_store(outer / kStateFolder, OpenMode::read_only);
  const auto may_belong = [&](const RunRow& run) {
    const auto phase = static_cast<RunPhase>(run.state);
    const bool has_ended =
        phase == RunPhase::ok || phase == RunPhase::cancelled || phase == RunPhase::undone;
    // The directory is missing if the recipe is installed, or if its checkout was renamed.
    const fs::path directory = (outer / run.recipe).parent_path();
    const std::optional<fs::path> checkout = folder_above(directory.lexically_normal(), ".git");
    return !has_ended || !run.once_for.empty() ||
           (checkout && is_proper_subdirectory(*checkout, outer)) || !fs::exists(directory);
  };
  const auto is_set = [](const StateEntry& entry) { return entry.value != "null"; };
  return find_newest_run(*store, {}, may_belong) ||
         std::ranges::any_of(store->list_state(""), is_set) ||
         has_pruned_once_for(outer / kStateFolder);
}

/// Returns true unless it is certain that `checkout` loses nothing by becoming a root of its own.
bool may_serve_checkout(const fs::path& outer, const fs::path& checkout, bool has_other_store) {
  const fs::path state = outer / kStateFolder;
  try {
    // runbook leaves no empty directory, so someone has created it to mark a root.
    if (fs::is_empty(state) || fs::exists(outer / kConfigurationFile) ||
        fs::exists(subdirectory_marker(outer, checkout))) {
      return true;
    }
    std::error_code absent;
    for (const auto& run : fs::directory_iterator(state / "runs", absent)) {
      if (fs::exists(run.path() / kSharedMarker)) {
        return true;
      }
    }
    const bool has_own_store = has_store(state);
    // Every session leaves this file in its root, wherever its store is.
    if ((has_other_store || !has_own_store) && fs::exists(state / "working-directory")) {
      return true;
    }
    return has_own_store && may_store_serve_checkouts(outer);
  } catch (const Error& error) {  // the command reports it when it opens the store
    log_debug(error.message);
  } catch (const fs::filesystem_error& error) {
    log_debug(error.what());
  }
  return true;
}

}  // namespace

fs::path find_root(const fs::path& start, bool has_other_store) {
  const std::optional<fs::path> used = folder_above(start, kStateFolder);
  // A fresh checkout has no .runbook yet, so a runbook.yaml that names a database marks a root too.
  const std::optional<fs::path> configured = folder_above(start, kConfigurationFile);
  if (configured && mentions_database(*configured / kConfigurationFile)) {
    return used && lies_below(*used, *configured) ? *used : *configured;
  }
  const std::optional<fs::path> checkout = folder_above(start, ".git");
  if (!used) {
    return checkout.value_or(start);
  }
  const bool is_unrelated = checkout && is_proper_subdirectory(*checkout, *used) &&
                            is_home_or_world_writable(*used) &&
                            !may_serve_checkout(*used, *checkout, has_other_store);
  return is_unrelated ? *checkout : *used;
}

std::optional<fs::path> inner_project(const fs::path& root, const fs::path& start,
                                      const fs::path& recipe_directory) {
  fs::path common = start;
  while (common.has_relative_path() && !lies_below(recipe_directory, common)) {
    common = common.parent_path();
  }
  const std::optional<fs::path> checkout = checkout_around(common);
  const fs::path inner = checkout.value_or(common);
  std::error_code unreadable;
  if (!is_proper_subdirectory(inner, root) || (!checkout && !is_home_or_world_writable(root)) ||
      fs::exists(subdirectory_marker(root, inner), unreadable)) {
    return std::nullopt;
  }
  return inner;
}

fs::path subdirectory_marker(const fs::path& root, const fs::path& inner) {
  return root / kStateFolder / "subdirectories" /
         to_hex(sha256(inner.lexically_relative(root).string()));
}

void keep_in_project(const fs::path& root, const fs::path& inner) {
  const fs::path marker = subdirectory_marker(root, inner);
  make_state_folder(root / kStateFolder);
  make_private_directory(marker.parent_path());
  write_new_file(marker, inner.lexically_relative(root).string() + "\n");
}

std::optional<fs::path> outer_state_folder(const fs::path& root) {
  const auto outer = folder_above(root.parent_path(), database_file(kStateFolder).string());
  return outer && *outer != root ? std::optional(*outer / kStateFolder) : std::nullopt;
}

}  // namespace runbook
