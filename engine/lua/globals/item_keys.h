#pragma once
// Keeps the password of a URL out of the name of a loop's item.

#include <string>

#include "engine/base/secrets/url_logins.h"

namespace runbook::lua {

/// It masks every URL, because a step's name must not depend on the environment of a session.
inline std::string masked_item_key(const std::string& key) {
  return key.find('@') == std::string::npos ? key : mask_url_passwords(key).get<std::string>();
}

}  // namespace runbook::lua
