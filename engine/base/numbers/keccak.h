#pragma once
// The hash of Ethereum. OpenSSL 3.0 has only its successor, SHA-3.

#include <string_view>

#include "engine/base/numbers/hash.h"

namespace runbook {

/// Returns KECCAK-256 of the bytes, with the original padding.
Digest keccak256(std::string_view bytes);

}  // namespace runbook
