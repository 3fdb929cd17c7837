#include "engine/module/module_list.h"

#include <algorithm>

#include "engine/module/module.h"

namespace runbook {

struct ModuleList::OnDemand {
  void declare_once(std::size_t index) {
    if (!is_declared[index]) {
      modules[index] = declare(modules[index].name);
      is_declared[index] = true;
    }
  }

  Declare declare = nullptr;
  std::vector<Module> modules;  ///< one that is not declared has nothing but its name
  std::vector<bool> is_declared;
};

ModuleList::ModuleList() : ModuleList({}, nullptr) {}

ModuleList::ModuleList(const std::vector<std::string_view>& names, Declare declare)
    : on_demand_(std::make_shared<OnDemand>()), modules_(&on_demand_->modules) {
  on_demand_->declare = declare;
  on_demand_->is_declared.resize(names.size());
  for (const std::string_view name : names) {
    on_demand_->modules.push_back({.name = name});
  }
}

std::vector<std::string> ModuleList::names() const {
  std::vector<std::string> found;
  for (const Module& module : *modules_) {
    found.emplace_back(module.name);
  }
  return found;
}

const Module* ModuleList::find(std::string_view name) const {
  const auto module = std::ranges::find(*modules_, name, &Module::name);
  if (module == modules_->end()) {
    return nullptr;
  }
  if (on_demand_) {
    on_demand_->declare_once(static_cast<std::size_t>(module - modules_->begin()));
  }
  return &*module;
}

const std::vector<Module>& ModuleList::all() const {
  for (std::size_t index = 0; on_demand_ && index < modules_->size(); ++index) {
    on_demand_->declare_once(index);
  }
  return *modules_;
}

}  // namespace runbook
