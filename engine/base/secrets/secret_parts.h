#pragma once
// The secret parts of a URL or a list are named after their parameter, such as "rpc.password".

#include <string>

namespace runbook {

/// Returns the parameter that a secret in `run.created` belongs to.
inline std::string parameter_of_secret(const std::string& secret) {
  return secret.substr(0, secret.find('.'));
}

}  // namespace runbook
