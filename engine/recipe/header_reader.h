#pragma once
// Reads the recipe{} table of a recipe before there is a run, so that wrong parameters and syntax
// errors are found first: runs the file in a Lua of its own, up to recipe{} or the first thing that
// would act or look.

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/module/module_list.h"
#include "engine/recipe/header.h"

namespace runbook {

struct RecipeFile {
  std::optional<Header> header;  ///< absent: it has none, or something before it needs a run
  bool asks = false;             ///< it asked something of the engine, so it is no library
  std::map<std::string, std::string>
      sources;  ///< by path relative to the root: the recipe and what it required so far
};

/// Returns the text of a file by its path from the root; nullopt if there is none.
using SourceReader = std::function<std::optional<std::string>(const std::string& path)>;

/// Reads the recipe, and what it requires, from `source`; if that is empty, from the disk. Throws
/// Error(recipe_not_found), recipe_header_invalid, which names the field, and recipe_syntax,
/// module_not_found, lua_error …, which name file and line. REQUIRES: `root` is absolute.
RecipeFile read_recipe_file(const std::filesystem::path& root, const std::filesystem::path& recipe,
                            const ModuleList& modules, SourceReader source = {});

}  // namespace runbook
