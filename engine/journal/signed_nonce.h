#pragma once
// What a call has signed with a nonce, as the store keeps it beyond the call's end.

#include <optional>
#include <string>

#include "engine/journal/run_state.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns what the newest intent of a call has signed. Nothing if the call uses up no resource, or
/// the intent has no `nonce`, or no `alternatives`: the transactions that were signed with it.
std::optional<SignedNonce> signed_nonce(const std::string& run, const CallState& call,
                                        SignedNonce::State state);

/// Returns whether the call has signed a transaction.
bool is_payment(const CallState& call);

/// Returns whether the intent of a payment has all transactions of another one, as after an
/// adoption.
bool includes_transactions(const Json& intent, const Json& other);

/// Returns the nonce of a call that is done and is made again, as State::paid, and without its
/// transactions: nobody sends them any more. Nothing if signed_nonce() finds none.
std::optional<SignedNonce> made_again(const std::string& run, const CallState& call);

}  // namespace runbook
