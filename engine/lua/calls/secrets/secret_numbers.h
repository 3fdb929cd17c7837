#pragma once
// Numbers that are secrets, such as a PIN read from Vault. Lua has a placeholder for them, which is
// a string; where it is written as JSON or YAML, it becomes a number again.

#include <functional>
#include <string_view>

#include "engine/base/secrets/secret.h"
#include "engine/module/module.h"

namespace runbook::lua {

/// Prefixes of the vault names of secrets that are named after their value.
inline constexpr std::string_view kDerivedPrefix = "derived-";
inline constexpr std::string_view kNumberPrefix = "derived-number-";

/// Returns those options of Type::data that contain secret numbers, revealed and with these as
/// numbers; an empty object if there are none. Throws as SecretVault::reveal() does.
Json options_with_numbers(const SecretVault& vault, const Function& function, const Json& options);
/// Turns each number in `value` that is a masked secret into a string, which can be concealed.
void quote_secret_numbers(const SecretVault& vault, Json& value);
/// Returns the result of `compute`, a pure function that writes text. Secret numbers in options of
/// Type::data appear in it as placeholders without quotes. Calls it up to twice.
Json compute_around_numbers(const SecretVault& vault, const Function& function, const Json& options,
                            const std::function<Json(const Json& options)>& compute);

}  // namespace runbook::lua
