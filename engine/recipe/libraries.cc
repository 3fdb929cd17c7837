#include "engine/recipe/libraries.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "engine/base/fs/file.h"
#include "engine/base/fs/own_reads.h"
#include "engine/lua/declared_module.h"
#include "engine/lua/lexer.h"
#include "engine/lua/library_search.h"
#include "engine/module/module.h"
#include "engine/recipe/catalogue.h"
#include "engine/recipe/header_reader.h"
#include "engine/recipe/project.h"

namespace runbook {
namespace {

/// In the place of the recipe a text that only requires, on the line where the recipe does.
SourceReader only_requiring(const lua::RequiredModule& required, const std::filesystem::path& root,
                            const std::filesystem::path& recipe) {
  const std::string text = std::string(static_cast<std::size_t>(required.line - 1), '\n') +
                           fmt::format("require '{}'\n", required.name);
  return [text, disk = lua::project_source(root, recipe.parent_path()),
          is_recipe = true](const std::string& path) mutable -> std::optional<std::string> {
    if (is_recipe) {  // what is asked for first
      is_recipe = false;
      return text;
    }
    return disk(path);
  };
}

/// Once, under its name in `require`; a library wins over the built-in module that gives way to it.
void add_declared(const std::string& name, const std::string& source,
                  std::vector<Module>& modules) {
  const auto other = std::ranges::find(modules, std::string_view(name), &Module::name);
  if (!lua::declares_primitives(source) || (other != modules.end() && !lua::gives_way(name))) {
    return;
  }
  if (other == modules.end()) {
    modules.push_back(lua::declared_module(name, source));
  } else {
    *other = lua::declared_module(name, source);
  }
}

/// "lib/tools/shelf.lua" in "lib" is tools.shelf.
std::string name_in(const std::filesystem::path& folder, const std::filesystem::path& file) {
  std::string name = file.lexically_relative(folder).replace_extension().generic_string();
  std::ranges::replace(name, '/', '.');
  return name;
}

}  // namespace

std::vector<lua::SourceFile> recipe_and_libraries(const std::filesystem::path& root,
                                                  const std::filesystem::path& recipe) {
  return lua::required_sources(root,
                               {.path = recipe_name({root, {}}, recipe), .text = read_file(recipe)},
                               lua::project_source(root, recipe.parent_path()));
}

std::vector<Module> modules_of_recipe(const std::filesystem::path& root,
                                      const std::filesystem::path& recipe,
                                      const std::vector<Module>& modules) {
  std::vector<Module> all = modules;
  for (const lua::SourceFile& file : recipe_and_libraries(root, recipe)) {
    if (!file.name.empty()) {
      add_declared(file.name, file.text, all);
    }
  }
  return all;
}

std::vector<Module> modules_of_project(const Project& project, const std::vector<Module>& modules) {
  std::vector<Module> all = modules;
  std::set<std::filesystem::path> folders = {project.root / "lib"};
  for (const std::filesystem::path& recipe : recipe_files(project)) {
    for (const std::filesystem::path& folder : lua::library_folders(recipe_name(project, recipe))) {
      folders.insert(project.root / folder);
    }
  }
  for (const std::filesystem::path& folder : folders) {
    std::error_code unreadable;  // then nobody can require what is in it
    std::vector<FileDescriptor> announcements;
    announcements.push_back(announce_read(folder));
    for (auto entry = std::filesystem::recursive_directory_iterator(folder, unreadable);
         entry != std::filesystem::recursive_directory_iterator(); entry.increment(unreadable)) {
      if (entry->is_directory(unreadable)) {
        announcements.push_back(announce_read(entry->path()));
      } else if (entry->path().extension() == ".lua" && entry->is_regular_file(unreadable)) {
        add_declared(name_in(folder, entry->path()), read_file(entry->path()), all);
      }
    }
  }
  return all;
}

std::vector<Error> broken_libraries(const std::filesystem::path& root,
                                    const std::filesystem::path& recipe,
                                    const std::vector<Module>& modules) {
  std::vector<Error> errors;
  for (const lua::RequiredModule& required : lua::find_required(read_file(recipe))) {
    try {
      read_recipe_file(root, recipe, modules, only_requiring(required, root, recipe));
    } catch (const Error& error) {
      errors.push_back(error);
    }
  }
  return errors;
}

}  // namespace runbook
