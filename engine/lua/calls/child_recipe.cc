#include "engine/lua/calls/child_recipe.h"

#include <utility>

#include "engine/base/path.h"

namespace runbook::lua {

std::string name_in_run(const ChildRecipe* recipe, std::string_view name) {
  if (recipe == nullptr || name.starts_with(recipe->prefix + "/")) {
    return std::string(name);
  }
  return join_path(recipe->prefix, name);
}

void qualify_kept_names(const ChildRecipe* recipe, Json& options) {
  if (recipe == nullptr || !options.contains("keep")) {
    return;
  }
  Json& keep = options["keep"];
  if (keep.is_string()) {
    keep = name_in_run(recipe, keep.get<std::string>());
  } else if (keep.is_object()) {
    Json qualified = Json::object();
    for (const auto& [name, pointer] : keep.items()) {
      qualified[name_in_run(recipe, name)] = pointer;
    }
    keep = std::move(qualified);
  }
}

}  // namespace runbook::lua
