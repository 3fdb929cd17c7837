#pragma once
// Reads what a contract wrote.

#include "engine/base/json.h"
#include "modules/eth/abi/entry.h"

namespace runbook::eth {

constexpr std::size_t kMostAbiBytes = 8U << 20U;  ///< that abi_decode() takes

/// Returns the components of `tuple` as a list, in stored form; tuples in it are as named_values()
/// makes them. Throws Error(Code::abi_data_invalid), whose message begins with `subject`, if the
/// data is not exactly the encoding that a compiler writes. Each byte is read exactly once, so the
/// result is never larger than a multiple of the data.
Json abi_decode(const AbiType& tuple, std::string_view data, std::string_view subject);
/// Returns such a list as a table by name, in stored form, if tuple.by_name. Otherwise it stays a
/// list, which keeps any names so that reading one fails (engine/lua/named_list.h).
Json named_values(const AbiType& tuple, Json values);
/// Returns what a function returned, in stored form: null for a function that returns nothing, the
/// one value alone, or all of them as named_values() makes them. Throws as abi_decode().
Json returned_values(const AbiEntry& function, std::string_view data, std::string_view subject);

}  // namespace runbook::eth
