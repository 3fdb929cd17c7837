#pragma once
// What an error answer of an Ethereum node, or of a gateway before one, means. They say most of it
// in words, each in its own: this is the only table of them. What it does not know proves nothing:
// a read is asked again, a transaction stays open.

#include <optional>
#include <string>

#include "engine/base/json.h"

namespace runbook {

/// What an answer means to whoever asked for something.
enum class ReadAnswer {
  result,    ///< no error
  later,     ///< not now: the same again
  unclear,   ///< it took too long, or nobody knows why: again, and for less if that is possible
  too_much,  ///< the same never; less of it at a time, perhaps
  behind,    ///< this node lacks the block, or its state: another has it, or the same one soon
  reverted,  ///< the contract did
  refused,   ///< the same is always answered so
};

/// What an answer means to whoever sent a transaction.
enum class SendAnswer {
  accepted,  ///< and has it now
  known,     ///< it had it
  occupied,  ///< other bytes have its nonce, and pay as much: wait for them, do not outbid at once
  too_low,   ///< its nonce is used up: look what used it
  too_high,  ///< it takes no transaction before those of lower nonces: again later
  underpriced,  ///< it wants more before it looks at it
  later,        ///< it takes none now (its pool is full, it syncs, too many requests): again later
  refused,      ///< not as it is, ever. Only the answer to the first sending of the first bytes
                ///< proves that it never happens: earlier bytes may have been mined by now
  open,         ///< nothing is known: it may have it, or take it still
};

/// Returns what the `error` of an answer means to whoever reads. It has { code, message, data,
/// status }, as in JsonRpcAnswer; null is no error.
ReadAnswer read_answer(const Json& error);
/// Returns what it means to whoever sends a transaction.
SendAnswer send_answer(const Json& error);
/// Does the same for eth_sendRawTransaction and eth_sendTransaction, which also have the error
/// codes of Ethereum's execution-apis. Other servers use those numbers for errors of their own.
SendAnswer transaction_answer(const Json& error);
/// Returns whether the error says that no block can contain the transaction, whatever its fees are.
/// Unlike other refusals, this also covers what was sent earlier, and to other nodes.
bool proves_invalid(const Json& error);
/// Returns whether the error says that the sender cannot afford the transaction.
bool reports_low_balance(const Json& error);
/// Returns the raw bytes with which a contract refused, perhaps none. Returns nothing if the error
/// says something else.
std::optional<std::string> revert_data(const Json& error);

}  // namespace runbook
