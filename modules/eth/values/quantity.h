#pragma once
// Whole numbers as recipes give them: a number up to 2^53, decimal or hex digits, "0.5 ether", or
// the digits of a bigint.

#include <optional>

#include "engine/base/json.h"
#include "engine/base/numbers/bigint.h"

namespace runbook::eth {

/// Returns the number. Throws Error(Code::bigint_invalid) if it is none, and as Bigint::parse().
Bigint parse_quantity(const Json& value);
/// Returns an option, or nullopt if it is absent. Throws as parse_quantity(), and
/// Error(Code::option_invalid) if it is negative. Both name the option.
std::optional<Bigint> quantity_option(const Json& options, std::string_view name);
/// Does the same, and throws Error(Code::option_invalid) for a number above 2^63 - 1 too.
std::optional<std::uint64_t> count_option(const Json& options, std::string_view name);
/// Returns the number in the form that becomes a bigint in Lua: {"$bigint": "5"}.
Json stored(const Bigint& number);

}  // namespace runbook::eth
