#pragma once
// A verbatim scalar was written without quotes, but is a string in Lua: a large integer, or YAML's
// 0444 and no. The `encode` functions write it back without quotes. In a Json it is a binary value,
// which only the json and yaml modules exchange with Lua (engine/lua/verbatim_fields.h).

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

inline Json verbatim_scalar(std::string_view text) {
  return Json::binary(Json::binary_t::container_type(text.begin(), text.end()));
}

/// REQUIRES: `scalar` is binary.
inline std::string verbatim_text(const Json& scalar) {
  return {scalar.get_binary().begin(), scalar.get_binary().end()};
}

/// The nesting limit of JSON. Deeper text could be parsed, but writing it again recurses.
inline constexpr std::size_t kDeepestJson = 256;

/// These parse as parse_json(), parse_yaml() and parse_yaml_documents() do, but return verbatim
/// scalars.
Json parse_verbatim_json(std::string_view text, std::string_view what);
Json parse_verbatim_yaml(std::string_view text, std::string_view what);
std::vector<Json> parse_verbatim_yaml_documents(std::string_view text, std::string_view what);

}  // namespace runbook
