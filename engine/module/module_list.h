#pragma once
// The modules that recipes can require. To declare all of them would slow every start down, so
// each is declared when somebody asks for it. One thread at a time.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

struct Module;

/// Copies share the modules, which stay where they are as long as one of them lives.
class ModuleList {
 public:
  using Declare = Module (*)(std::string_view name);

  /// Has no modules.
  ModuleList();
  /// Refers to modules that are declared already. They must outlive it.
  ModuleList(const std::vector<Module>& declared) : modules_(&declared) {}
  /// Has a module of each name. The texts of the names must outlive it.
  ModuleList(const std::vector<std::string_view>& names, Declare declare);

  /// Returns the names in their order, and declares nothing.
  std::vector<std::string> names() const;
  /// Returns null if there is no such module.
  const Module* find(std::string_view name) const;
  /// Returns all modules in their order.
  const std::vector<Module>& all() const;

 private:
  struct OnDemand;
  std::shared_ptr<OnDemand> on_demand_;  ///< null if all were declared before
  const std::vector<Module>* modules_;
};

}  // namespace runbook
