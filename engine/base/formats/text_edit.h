#pragma once
// Sets one value in a YAML or JSON text, and keeps all other bytes.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/json.h"

namespace runbook {

/// `document` counts from 1, and is required if the text has several. Throws as parse_yaml() and
/// find_edit_place(), and Error(yaml_invalid) if the edit would change another value.
/// A string that replaces a block scalar is written as a block if possible, and the comment of a
/// replaced or preceding entry stays on its line.
std::string set_in_yaml(std::string_view text, const Json& path, const Json& value,
                        std::optional<std::int64_t> document);

/// Throws as parse_json(), dump_json() and find_edit_place().
std::string set_in_json(std::string_view text, const Json& path, const Json& value);

}  // namespace runbook
