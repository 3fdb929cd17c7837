#pragma once
// Keeps the password of a URL out of the name of a loop's item.

#include <string>

#include "engine/base/path.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/journal/run_state.h"

namespace runbook::lua {

/// Returns the key that names the item of the loop at this path. It masks every URL, because a
/// step's name must not depend on the environment of a session. An item that an earlier version has
/// recorded with a password keeps its name.
inline std::string masked_item_key(const RunState& state, const std::string& loop,
                                   const std::string& key) {
  const bool is_kept = key.find("://") == std::string::npos ||
                       state.find_step(join_path(loop, escape_key(key))) != nullptr;
  return is_kept ? key : mask_url_passwords(key).get<std::string>();
}

}  // namespace runbook::lua
