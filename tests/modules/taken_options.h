#pragma once
// Options as the adapter hands them to a primitive.

#include <algorithm>
#include <string>

#include "engine/base/error.h"
#include "engine/module/module.h"

namespace runbook {

/// With the defaults of the declaration. Error(option_invalid) for a word that it does not have.
/// Types are taken as right.
inline Json taken_options(const Function& function, Json options) {
  for (const Option& option : function.options) {
    const std::string key(option.name);
    if (!option.fallback.is_null() && !options.contains(key)) {
      options[key] = option.fallback;
    }
    const Json word = options.value(key, Json());
    if (!option.one_of.empty() && word.is_string() &&
        std::ranges::find(option.one_of, word.get<std::string>()) == option.one_of.end()) {
      throw Error(Code::option_invalid, key + " cannot be " + word.dump())
          .with_effect(EffectDone::none);
    }
  }
  return options;
}

}  // namespace runbook
