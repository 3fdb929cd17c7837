#pragma once
// Applies the option `decode` to the output of a command.

#include <string>
#include <string_view>

#include "engine/base/json.h"

namespace runbook {

/// Parses the output as "json", "yaml" or "lines". Throws Error(json_invalid | yaml_invalid), in
/// which `what` names the output.
Json decode_output(std::string_view format, std::string_view out, const std::string& what);

/// Returns whether the result of a command with `decode` is probably its output alone, without the
/// enclosing field `value`.
bool is_bare_output(const Json& options, const Json& result);

/// Returns the `value` that a result from a probe or an operator lacks, or null if it needs none.
/// Throws likewise, and Error(tool_output) if its stdout is truncated or it is_bare_output().
Json missing_decoded_value(const Json& options, const Json& result);

}  // namespace runbook
