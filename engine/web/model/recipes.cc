#include "engine/web/model/recipes.h"

#include <filesystem>
#include <mutex>
#include <string>

#include "engine/recipe/catalogue.h"
#include "engine/recipe/header_reader.h"
#include "engine/web/http/message.h"

namespace runbook::web {

ListedRecipe listed_recipe(const Site& site, const std::string& name) {
  for (const auto list : {recipe_files, installed_recipe_files}) {
    for (const std::filesystem::path& file : list(site.project)) {
      if (recipe_name(site.project, file) == name && !is_test_file(file)) {
        const std::lock_guard lock(site.lua);
        return {name, file,
                read_recipe_file(site.project.root, file, site.modules).header.value_or(Header())};
      }
    }
  }
  reject(404, "the server's project has no recipe " + name, "choose one under Recipes");
}

}  // namespace runbook::web
