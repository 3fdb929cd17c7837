#pragma once
// Hides the values in configuration text that look like credentials. All diffs use it, because live
// content has passwords that are not secrets of the run. It is a heuristic (docs/dry-runs.md).

#include <string>
#include <string_view>

namespace runbook {

/// Returns the text with `marker` in place of each credential. The number of lines stays the same.
/// Mask the run's secrets first: the redactor does not find one that is partly hidden.
std::string mask_credentials(std::string_view text, std::string_view marker);

/// Returns the text with `replacement` in place of the "user:password@" of each URL.
std::string replace_url_logins(std::string text, std::string_view replacement);

/// Returns whether the value of a field or variable with this name looks like a credential.
bool is_credential_field(std::string_view name, std::string_view value);

/// Returns whether `argument` is the value of a preceding flag such as "--api-token".
bool is_credential_argument(std::string_view previous, std::string_view argument);

/// Returns whether the text contains a private key. No part of such a text should be shown.
bool has_private_key(std::string_view text);

}  // namespace runbook
