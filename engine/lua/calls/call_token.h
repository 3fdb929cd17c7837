#pragma once
// Identifies a call that a test answers, so that its probe finds it again.

#include <string>
#include <vector>

#include "engine/base/json.h"

namespace runbook::lua {

// In the intent of a call that a test answers.
inline constexpr const char* kToken = "call";
inline constexpr const char* kProbed = "probed";  // whether its primitive has a probe

/// The intent of a real call may have a field named like kToken, as helm's does.
inline std::string token_in(const std::vector<Json>& intents) {
  const bool has_token =
      !intents.empty() && intents.front().contains(kToken) && intents.front().contains(kProbed);
  return has_token ? intents.front().at(kToken).get<std::string>() : std::string();
}

}  // namespace runbook::lua
