#pragma once
// Typed data (EIP-712): messages with fields, which a wallet shows before it signs them.

#include "engine/base/json.h"
#include "engine/base/numbers/hash.h"

namespace runbook::eth {

/// Returns the digest that is signed. `typed_data` is { types, primaryType, domain, message } as
/// eth_signTypedData_v4 takes it, or its JSON as text. Without EIP712Domain in `types`, the fields
/// of the domain declare it. Throws Error(Code::abi_value_invalid) for a field that is missing, and
/// for one that its type lacks, because it would only look signed; as word_of() for
/// a value that does not fit; Error(Code::abi_invalid) for an unknown type; and as parse_json().
Digest typed_data_hash(const Json& typed_data);
/// Returns the same data in the form that other programs expect: EIP712Domain is declared, and
/// integers are decimal strings. REQUIRES: typed_data_hash() accepts it.
Json portable_typed_data(const Json& option);

}  // namespace runbook::eth
