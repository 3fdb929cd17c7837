#include "engine/check/declared_effects.h"

#include "engine/module/module.h"

namespace runbook {

void DeclaredEffects::add(const std::string& name, const Module& module) {
  for (const Function& function : module.functions) {
    if (function.effect == Effect::pure) {
      continue;
    }
    const std::string full_name = name + "." + std::string(function.name);
    classes[full_name] = effect_name(function.effect);
    if (function.effect_of != nullptr) {
      variable.insert(full_name);
    }
    if (function.role == CallRole::command) {
      commands.insert(full_name);
    } else if (function.role == CallRole::temporary) {
      temporary.insert(full_name);
    }
    if (function.reverts_nothing) {
      reverts_nothing.insert(full_name);
    }
  }
}

}  // namespace runbook
