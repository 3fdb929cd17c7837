#pragma once
// Which methods of JSON-RPC only read.

#include <string_view>

namespace runbook {

/// Returns whether the method is known to read only, so that it may be called again.
bool is_read_method(std::string_view method);

}  // namespace runbook
