#pragma once
// Which `fees` limit what a call signs. A probe has the options that its call recorded, but must
// obey the fees that the call's handle has in this session.

#include "engine/module/module.h"
#include "modules/eth/transactions/intent.h"

namespace runbook::eth {

/// Notes the options of a handle that the recipe creates. Called by eth.connect.
void note_handle(Call& call);
/// Notes the options of a handle of an earlier session. Called by eth.verify, which precedes all
/// probes unless the interrupted step itself creates the handle.
void note_resumed_handle(Call& call);

/// Records in the intent which of the call's fees come from its handle. REQUIRES: in prepare.
void record_fee_source(Call& call, TransactionIntent& intent);
/// Returns the sentence that follows a report of a limit: how to raise it, if a plain resume would
/// not apply an edit. Otherwise empty.
std::string recorded_limit_note(Call& call);
/// Returns the limits for all that the call signs now. Throws as read_fee_limits().
FeeLimits fee_limits_of(Call& call);

/// Warns, once in a session, if the transaction offers more than the limits now allow.
void warn_if_above_limits(Call& call, const TransactionIntent& intent);
/// Warns, once in a session, that the limits prevent a higher fee for an empty transfer.
void warn_of_limited_transfer(Call& call, const TransactionIntent& empty);

}  // namespace runbook::eth
