#pragma once
// The records by which a run deletes the secrets that it no longer needs.

#include <set>
#include <string>

#include "engine/journal/records/record.h"

namespace runbook {

/// The saved edits that contain a secret.
/// The key is the number of a set. The value has hashes of the names, which may be any bytes.
inline constexpr records::RunRecord<std::set<std::string>> kSecretCopies{"later sources",
                                                                         "secret copies "};

/// The key is the name of a secret that no other record or file names. Displays need it to replace
/// the secret's placeholder.
inline constexpr records::RunRecord<bool> kUnstoredSecret{"later sources", "unstored secret "};

}  // namespace runbook
