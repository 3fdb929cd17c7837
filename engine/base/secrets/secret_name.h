#pragma once
// What a variable or a field is called when its value is a secret.

#include <string_view>

namespace runbook {

/// Returns true for names such as DEPLOYER_KEY, apiToken and node-password: their values are not
/// shown, and recipes ask for them by secret(). KEY counts alone, in API_KEY, and as a last _KEY.
bool names_secret(std::string_view name);

/// Returns true for the same names and for others, such as "pin", "db_pass" and "accessKey". It is
/// the wider test for fields of data that is known to hold secrets.
bool field_suggests_secret(std::string_view name);
/// Returns the same for a field that holds a number, but false for quantities: "token_ttl".
bool field_suggests_secret_number(std::string_view name);

}  // namespace runbook
