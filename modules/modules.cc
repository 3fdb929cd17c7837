#include "modules/modules.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/embedded.h"
#include "engine/lua/declared_module.h"

namespace runbook {

std::span<const EmbeddedFile> module_sources();   // generated: NAME/NAME.lua of those in Lua alone
std::span<const EmbeddedFile> module_examples();  // generated: NAME/examples/FUNCTION.lua

namespace {

struct ModuleInCpp {
  std::string_view name;
  Module (*declare)();
};

constexpr ModuleInCpp kInCpp[] = {
#define RUNBOOK_MODULE(name) {#name, name##_module},
#include "modules/modules.def"
#undef RUNBOOK_MODULE
};

std::string_view folder_of(const EmbeddedFile& file) {
  return file.name.substr(0, file.name.find('/'));
}

/// Fills in the examples, which are files of their own.
void add_examples(Module& module) {
  const std::span<const EmbeddedFile> examples = module_examples();
  for (Function& function : module.functions) {
    const std::string name = fmt::format("{}/examples/{}.lua", module.name, function.name);
    const auto file = std::ranges::find(examples, std::string_view(name), &EmbeddedFile::name);
    function.example = file == examples.end() ? "" : file->text.substr(0, file->text.rfind('\n'));
  }
}

/// REQUIRES: there is a module of this name.
Module declare(std::string_view name) {
  const auto* in_cpp = std::ranges::find(kInCpp, name, &ModuleInCpp::name);
  const std::span<const EmbeddedFile> in_lua = module_sources();
  Module module =
      in_cpp != std::end(kInCpp)
          ? in_cpp->declare()
          : lua::declared_module(name, std::ranges::find(in_lua, name, folder_of)->text);
  add_examples(module);
  return module;
}

}  // namespace

ModuleList builtin_modules() {
  std::vector<std::string_view> names;
  for (const ModuleInCpp& module : kInCpp) {
    names.push_back(module.name);
  }
  for (const EmbeddedFile& file : module_sources()) {
    names.push_back(folder_of(file));
  }
  return {names, declare};
}

std::vector<Module> all_modules() {
  return builtin_modules().all();
}

}  // namespace runbook
