#include "engine/lua/calls/primitive.h"

#include <algorithm>

namespace runbook::lua {

const Primitive* Primitives::find(std::string_view name) {
  if (const auto known = found_.find(name); known != found_.end()) {
    return &known->second;
  }
  const std::size_t dot = name.find('.');
  const Module* module =
      dot == std::string_view::npos ? nullptr : modules_.find(name.substr(0, dot));
  if (module == nullptr) {
    return nullptr;
  }
  const auto function = std::ranges::find(module->functions, name.substr(dot + 1), &Function::name);
  if (function == module->functions.end()) {
    return nullptr;
  }
  return &found_.emplace(name, Primitive{module, &*function, std::string(name)}).first->second;
}

}  // namespace runbook::lua
