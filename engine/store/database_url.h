#pragma once
// The URL of a shared store, as it is suggested for runbook.yaml.

#include <cstddef>
#include <string>

namespace runbook {

/// Returns the URL without its user name, because users with different roles share runbook.yaml.
inline std::string url_without_role(std::string url) {
  const std::size_t authority = url.find("://") + 3;
  const std::size_t end = url.find_first_of("@/?", authority);
  if (end != std::string::npos && url[end] == '@') {
    url.erase(authority, end + 1 - authority);
  }
  return url;
}

}  // namespace runbook
