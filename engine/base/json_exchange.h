#pragma once
// JSON that is exchanged with servers. Whole numbers keep their digits in both directions.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/json.h"

namespace runbook {

/// A call trace has two levels for each of up to 1,024 calls. Copying a much deeper value would
/// overflow the stack.
inline constexpr std::size_t kDeepestResponse = 2500;

/// Parses as parse_json() does, but up to kDeepestResponse levels, and returns nullopt for invalid
/// text. Sets `*is_too_deep`, if given, to whether the depth was the reason.
std::optional<Json> try_parse_json(std::string_view text, bool* is_too_deep = nullptr);

/// Returns dump_json(), but with whole numbers below 1e78 written as integers: most servers reject
/// 1e+18 in an integer field. Fingerprints depend on dump_json(), so that must not change.
std::string dump_request_json(const Json& value);

}  // namespace runbook
