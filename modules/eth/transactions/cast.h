#pragma once
// Runs Foundry's cast, which signs with cloud keys and hardware wallets. It needs no node.

#include <string>
#include <vector>

#include "modules/eth/transactions/signer_option.h"
#include "modules/eth/transactions/transaction.h"

namespace runbook::eth {

/// A command of cast, without the arguments that select the wallet.
struct CastRequest {
  std::vector<std::string> subcommand{};
  std::vector<std::string> arguments{};
  std::string input{};
};

/// Returns the command that prints the signed transaction. REQUIRES: it has no access list.
CastRequest cast_transaction(const Transaction& transaction, const std::string& sender);
/// Returns the command that prints the signature of typed data.
CastRequest cast_typed_data(const Json& typed_data);
/// Returns the last line of the command's output, which is not logged. Throws as tool::run().
/// REQUIRES: signer.cast.
Task<std::string> run_cast(Call& call, Signer signer, CastRequest request, CancelPtr cancel);

}  // namespace runbook::eth
