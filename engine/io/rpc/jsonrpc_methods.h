#pragma once
// Which methods of JSON-RPC only read.

#include <string_view>

namespace runbook {

/// Returns whether the method is known to read only, so that it may be called again.
bool is_read_method(std::string_view method);

/// Returns whether a dry run must not call the method, even if the recipe says that it only reads:
/// its name suggests that it sends something, or it is in one of Ethereum's namespaces and is not
/// known to read only.
bool may_send(std::string_view method);

}  // namespace runbook
