#include "engine/recipe/project.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/installed.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/fs/own_reads.h"
#include "engine/base/text/suggestion.h"
#include "engine/journal/damaged_run.h"
#include "engine/recipe/catalogue.h"
#include "engine/recipe/project_root.h"
#include "engine/recipe/project_store.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kRecipes = "recipes/";  // may be left out where a recipe is named

/// Recipes worth suggesting.
std::set<std::string> known_recipes(const Project& project, const fs::path& directory) {
  std::set<std::string> names;
  std::error_code hidden;
  const FileDescriptor announcement = announce_read(directory);
  for (fs::directory_iterator entry(directory, hidden), end; entry != end;
       entry.increment(hidden)) {
    if (entry->path().extension() == ".lua") {
      names.insert(entry->path().filename());
    }
  }
  std::vector<fs::path> files = recipe_files(project);
  std::ranges::move(installed_recipe_files(project), std::back_inserter(files));
  for (const fs::path& path : files) {
    const std::string name = recipe_name(project, path);
    names.insert(name);
    if (name.starts_with(kRecipes)) {
      names.insert(name.substr(kRecipes.size()));
    }
  }
  return names;
}

/// Adds the extension, and the directory if that was left out: "examples/deploy.lua" for "deploy".
std::string likely_recipe_file(const Project& project, const std::string& name) {
  std::string file = name.ends_with(".lua") ? name : name + ".lua";
  for (const auto& paths : {recipe_files(project), installed_recipe_files(project)}) {
    for (const fs::path& path : paths) {
      if (path.filename() == file) {
        return recipe_name(project, path);
      }
    }
  }
  return file;
}

[[noreturn]] void refuse_recipe(const Project& project, const fs::path& directory,
                                const std::string& name, const std::vector<fs::path>& tried) {
  const std::set<std::string> known = known_recipes(project, directory);
  const std::string word = likely_recipe_file(project, name);
  const std::vector<std::string_view> candidates(known.begin(), known.end());
  std::string_view suggestion = closest_match(word, candidates);
  if (suggestion.empty()) {
    suggestion = only_match(word, candidates);
  }
  std::vector<std::string> paths;
  for (const fs::path& path : tried) {
    paths.push_back(path.string());
  }
  const std::string problem = fmt::format("recipe \"{}\" not found", name);
  refuse(Code::recipe_not_found, problem + did_you_mean(word, candidates),
         fmt::format("searched for {}", fmt::join(paths, ", ")),
         {{"tried", paths}, {"problem", problem}, {"suggestion", suggestion}});
}

/// Looks in these folders, one after the other. nullopt: `tried` has the paths where there is none.
std::optional<fs::path> find_file(const std::vector<fs::path>& folders, const std::string& name,
                                  std::vector<fs::path>& tried) {
  for (const fs::path& base : folders) {
    for (const char* ending : {"", ".lua"}) {
      const fs::path file = (base / (name + ending)).lexically_normal();
      if (std::ranges::find(tried, file) != tried.end()) {
        continue;
      }
      std::error_code unreadable;  // then it is not found, and the message says where
      if (!name.empty() && fs::is_regular_file(file, unreadable)) {
        return fs::canonical(file);
      }
      tried.push_back(file);
    }
  }
  return std::nullopt;
}

std::vector<fs::path> project_folders(const Project& project, const fs::path& directory) {
  return {directory, project.root, project.root / kRecipes};
}

std::vector<fs::path> installed_folders() {
  const fs::path& folder = installed_folder();
  return folder.empty() ? std::vector<fs::path>() : std::vector{folder, folder / kRecipes};
}

/// Without links on the way to it, whether it is there or not.
fs::path real_path(const fs::path& path) {
  std::error_code unreadable;
  const fs::path real = fs::weakly_canonical(path, unreadable);
  return unreadable ? path.lexically_normal() : real;
}

/// The files of the recipes that call themselves so.
std::vector<std::string> files_named(const Project& project, const std::string& name,
                                     const std::vector<Module>& modules) {
  std::vector<std::string> files;
  for (const CatalogueEntry& entry : read_catalogue(project, modules)) {
    if (!name.empty() && entry.header && entry.header->name == name) {
      files.push_back(entry.recipe);
    }
  }
  return files;
}

/// Resolves a state directory as a user has written it, from the directory `start`.
fs::path state_directory(const fs::path& start, const std::string& written) {
  fs::path folder = start / written;
  std::error_code absent;
  if (!fs::is_directory(folder, absent)) {  // earlier versions created ./~/NAME, and it has runs
    folder = local_path(written, start, "the state directory");
  }
  folder = folder.lexically_normal();
  return folder.has_filename() ? folder : folder.parent_path();  // "state/" is "state"
}

}  // namespace

Project find_project(const fs::path& start, const std::string& state_option,
                     const std::string& state_environment) {
  const std::string& state = state_option.empty() ? state_environment : state_option;
  if (state.empty() || is_state_url(state)) {
    const fs::path root = find_root(start, !state.empty());
    return {root, root / kStateFolder, shared_store_settings(root, state)};
  }
  const fs::path folder = state_directory(start, state);
  reject_address_without_scheme(state, folder);
  if (folder.filename() != kStateFolder) {
    return {find_root(start, true), folder};
  }
  const fs::path root = real_path(folder.parent_path());  // as recipes are found
  return {root, root / kStateFolder};
}

fs::path find_recipe(const Project& project, const fs::path& directory, const std::string& name) {
  std::vector<fs::path> tried;
  for (const auto& file : {find_file(project_folders(project, directory), name, tried),
                           find_file(installed_folders(), name, tried)}) {
    if (file) {
      return *file;
    }
  }
  refuse_recipe(project, directory, name, tried);
}

fs::path find_recipe(const Project& project, const fs::path& directory, const std::string& name,
                     const ModuleList& modules) {
  std::vector<fs::path> tried;
  if (const auto file = find_file(project_folders(project, directory), name, tried)) {
    return *file;
  }
  const std::vector<std::string> files = files_named(project, name, modules.all());
  if (files.empty()) {
    if (const std::optional<fs::path> file = find_file(installed_folders(), name, tried)) {
      return *file;
    }
    refuse_recipe(project, directory, name, tried);
  }
  if (files.size() > 1) {
    refuse_with_advice(Code::recipe_not_found,
                       fmt::format("{} recipes have the name \"{}\": {}", files.size(), name,
                                   fmt::join(files, ", ")),
                       format_advice("specify the file: {}",
                                     CommandLine{.command = "run", .words = {files.front()}}));
  }
  return fs::canonical(recipe_of_name(project.root, files.front()));
}

std::optional<fs::path> find_folder(const Project& project, const fs::path& directory,
                                    const std::string& name) {
  std::vector<fs::path> bases = {directory, project.root};
  std::ranges::move(installed_folders(), std::back_inserter(bases));
  for (const fs::path& base : bases) {
    std::error_code unreadable;  // then it is not found
    if (fs::is_directory(base / name, unreadable)) {
      return fs::canonical(base / name);
    }
  }
  return std::nullopt;
}

std::string recipe_suggestion(const Project& project, const fs::path& directory,
                              const std::string& name) {
  const std::set<std::string> known = known_recipes(project, directory);
  return did_you_mean(likely_recipe_file(project, name),
                      std::vector<std::string_view>(known.begin(), known.end()));
}

std::string recipe_name(const Project& project, const fs::path& recipe) {
  std::error_code absent;  // a root that is not there yet has no other name
  const fs::path root = fs::weakly_canonical(project.root, absent);
  return name_of_file(absent ? project.root : root, recipe);
}

fs::path recipe_of_name(const fs::path& root, const fs::path& name) {
  return (root / find_named_file(root, name)).lexically_normal();
}

bool shares_state(const Project& project) {
  return project.state != project.root / kStateFolder;
}

RunPlace place_of(const Project& project, Store& store, const RunRow& run) {
  std::string name = run.recipe;
  if (shares_state(project)) {
    const fs::path root = recorded_root(store, run.id);
    const fs::path recipe = recipe_of_name(root, name);
    std::error_code unreadable;  // then it is there
    const bool is_present = fs::exists(root, unreadable) && !fs::is_empty(root, unreadable);
    if (is_present || unreadable) {
      return {root, recipe};
    }
    name = recipe_name({root, {}}, recipe);  // it has moved, or each start has a folder of its own
  }
  return {project.root, recipe_of_name(project.root, name)};
}

bool is_run_of(const Project& project, Store& store, const RunRow& run, const fs::path& recipe) {
  const fs::path asked = real_path(recipe_of_name(project.root, recipe));
  return fs::path(run.recipe).filename() == asked.filename() &&
         real_path(place_of(project, store, run).recipe) == asked;
}

}  // namespace runbook
