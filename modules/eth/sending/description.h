#pragma once
// How a plan shows transactions.

#include "engine/module/module.h"
#include "modules/eth/sending/request.h"

namespace runbook::eth {

// Each of these is the Function::describe of a primitive.
std::string describe_send(Call& call);
std::string describe_transfer(Call& call);
std::string describe_deploy(Call& call);
std::string describe_top_up(Call& call);

/// Returns "0.5 ether".
std::string ether_text(const Bigint& wei);
/// Returns "transfer(to = 0x…, amount = 5)" if the call has the option `data` and its ABI has the
/// function; otherwise an empty string. Leaves out the arguments if the data contains a secret.
std::string decoded_data(const Call& call, const TransactionRequest& request);

}  // namespace runbook::eth
