#pragma once
// The records about the secrets that a run stores.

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

/// `true`: crypto.random or a once call has kept a secret, of which the run may have the only copy.
inline constexpr records::RunRecord<bool> kGeneratedSecret{"later sources", "generated secret"};

/// Of a step whose calls have kept secrets: `true` if all were read, and `false` if one was
/// generated.
inline constexpr records::ScopedRecord<bool> kSecretsWereRead{"later sources", "secrets read"};

/// Of a step: its command has read the state directory. `true` after --reuse.
inline constexpr records::ScopedRecord<bool> kStoreRead{"later sources", "store read"};

}  // namespace runbook
