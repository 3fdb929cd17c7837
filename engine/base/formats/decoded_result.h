#pragma once
// The result of a command with the option `decode`, when an operator or a probe supplies it.

#include "engine/base/json.h"

namespace runbook {

inline constexpr const char* kDecodedResultForm = R"({"value": OUTPUT})";

/// Returns whether the call is such a command, and `result` has neither its `value` nor the
/// `stdout` to decode. An HTTP request also has the option, but its result has other fields.
inline bool lacks_decoded_value(const Json& options, const Json& result) {
  return options.contains("decode") && (options.contains("argv") || options.contains("script")) &&
         !result.contains("value") && !result.contains("stdout");
}

}  // namespace runbook
