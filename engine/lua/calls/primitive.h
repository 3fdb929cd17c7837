#pragma once
// Primitives by the names that the journal has of them.

#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "engine/module/module.h"
#include "engine/module/module_list.h"

namespace runbook::lua {

struct ChildRecipe;

struct Primitive {
  const Module* module;
  const Function* function;
  std::string name;                     ///< "kubectl.apply"
  const ChildRecipe* recipe = nullptr;  ///< that has required it; null: the run's own recipe
};

/// The primitives of the built-in modules.
class Primitives {
 public:
  explicit Primitives(ModuleList modules) : modules_(std::move(modules)) {}

  /// Returns null if no module has it. What it returns lives as long as this.
  const Primitive* find(std::string_view name);

 private:
  ModuleList modules_;
  std::map<std::string, Primitive, std::less<>> found_;
};

}  // namespace runbook::lua
