#pragma once
// Reads YAML as data, by the core schema of YAML 1.2: `no` is a string. It refuses what yaml-cpp
// lets pass, and expands merge keys.

#include <cstdint>
#include <string_view>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

enum class YamlRules : std::uint8_t {
  strict,
  any_tag,  ///< ignores tags such as !vault, whose text an edit keeps
  helm,     ///< also accepts a repeated key, whose last value wins
};

/// Returns the only document of the text; null if there is none. Which numbers stay text is said at
/// resolve_plain_scalar(). Throws Error(yaml_invalid), which names `what`, line and column: for
/// what is no YAML, keys that are doubled, null or no scalars, tags beyond the core ones,
/// infinity and NaN, nesting deeper than 128, and aliases that contain themselves or expand to more
/// than a million nodes or 64 MiB. For several documents it names `what` alone.
Json parse_yaml(std::string_view text, std::string_view what);
/// Returns all documents of the text; none for an empty one. Fails as parse_yaml() does, but not
/// for several, unless they are more than 100,000.
std::vector<Json> parse_yaml_documents(std::string_view text, std::string_view what,
                                       YamlRules rules = YamlRules::strict);

}  // namespace runbook
