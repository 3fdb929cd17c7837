#pragma once
// The keys of RunState::values. Private to engine/journal: other code uses kinds.h.

#include <string>
#include <string_view>

namespace runbook {

inline constexpr char kValueKeySeparator = '\x1f';  // no path or function contains it

inline std::string value_key(std::string_view scope, std::string_view function,
                             std::string_view key) {
  std::string text;
  text.reserve(scope.size() + function.size() + key.size() + 2);
  text.append(scope).append(1, kValueKeySeparator);
  text.append(function).append(1, kValueKeySeparator).append(key);
  return text;
}

/// Returns the scope that value_key() was given.
inline std::string_view scope_of_key(std::string_view key) {
  return key.substr(0, key.find(kValueKeySeparator));
}

}  // namespace runbook
