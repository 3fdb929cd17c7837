#pragma once
// Writes data as YAML that every reader understands alike, also those of YAML 1.1.

#include <string>

#include "engine/base/json.h"

namespace runbook {

/// Returns the value as one document in block style, with a newline at its end. Strings that are
/// not plain words are quoted. Throws Error(yaml_invalid) if a string is not UTF-8.
std::string dump_yaml(const Json& value);

/// Does the same, but writes multi-line strings as unescaped blocks, so that a diff can compare
/// their lines. The result is for display and may not be valid YAML.
std::string dump_yaml_for_diff(const Json& value);

/// Returns whether a block scalar, which has no escapes, can hold the string. Throws as
/// dump_yaml().
bool fits_block_scalar(std::string text);

}  // namespace runbook
