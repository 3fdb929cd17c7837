#pragma once
// What send, transfer, deploy and top_up have in common: how one transaction is prepared, run and,
// after an interruption, probed.

#include "modules/eth/chain/known_chain.h"
#include "modules/eth/nonces/sender_queue.h"
#include "modules/eth/sending/request.h"

namespace runbook::eth {

/// Returns how long the call waits for a transaction.
std::chrono::milliseconds transaction_timeout(const Call& call);
/// Returns the Error(transaction_open) of a transaction whose outcome is unknown.
Error open_error(const TransactionIntent& intent, const std::string& text);
/// Returns the Error(transaction_refused) of a transaction that no node accepts.
Error refused_error(const std::string& subject, const std::string& why);

/// Returns { to, value, data, sender, chain }: two calls with the same are the same call. `chain`
/// is the name of the handle. Throws as sender_of().
Json transaction_identity(Call& call, const TransactionRequest& request);

/// Signs the transaction, does not send it, and returns its intent; or that of an equal payment
/// that it replaces and that was mined (replaced_payments.h). `ticket` is the call's place in the
/// sender's queue since its first line. Throws as account_of(), gas_for(), first_fees() and
/// take_nonce().
Task<Intent> prepare_transaction(Call& call, KnownChain chain, SenderQueue::Ticket& ticket,
                                 TransactionRequest request);
/// Does the same with a new ticket and the chain of the call's URL. Throws also as chain_of().
Task<Intent> prepare_transaction(Call& call, TransactionRequest request);

/// Sends the transaction of the call's intent and waits until it is deep enough in the chain. Signs
/// it anew if somebody else has used up its nonce. Returns receipt_result() and { nonce }. Throws
/// as prepare_transaction(), and Error: transaction_reverted and transaction_refused, effect none;
/// transaction_reverted, effect done, if the new contract has no code; transaction_open, effect
/// unknown, if it may still happen, if somebody has cancelled it, or if nobody can tell what used
/// up its nonce.
Task<Json> run_transaction(Call& call, TransactionRequest request);
/// Returns the outcome of a call that was cut off. Sends its transaction again if that waits: it is
/// in_progress, and cannot_tell after `timeout`, or if it was cancelled, lost or replaced. If
/// it was abandoned, an empty transfer voids it; until that is mined, it is not_done with a text.
/// If it was marked as done, it is never sent again, and is voided only if the node has lost it.
Task<Outcome> probe_transaction(Call& call, TransactionRequest request);

/// Returns the identity of a primitive whose options say all that it wants. `request_of` reads
/// them.
template <TransactionRequest (*request_of)(Call&)>
Json request_identity(Call& call) {
  return transaction_identity(call, request_of(call));
}

/// Prepares such a primitive as prepare_transaction() does.
template <TransactionRequest (*request_of)(Call&)>
Task<Intent> prepare_request(Call& call) {
  TransactionRequest request = request_of(call);
  co_return co_await prepare_transaction(call, std::move(request));
}

/// Runs such a primitive as run_transaction() does.
template <TransactionRequest (*request_of)(Call&)>
Task<Json> run_request(Call& call) {
  TransactionRequest request = request_of(call);
  co_return co_await run_transaction(call, std::move(request));
}

/// Returns the intent of a request before its nonce, gas and fees are chosen.
TransactionIntent intent_of_request(const TransactionRequest& request, const KnownChain& chain,
                                    const std::string& sender);

}  // namespace runbook::eth
