#pragma once
// The option `signer`: { cast, env, timeout } or { url, headers, timeout }.

#include <chrono>
#include <optional>

#include "engine/io/rpc/jsonrpc.h"
#include "modules/tool.h"

namespace runbook::eth {

/// How long a signature may take by default. A person may have to confirm it.
constexpr std::chrono::milliseconds kSignerTimeout{std::chrono::minutes(5)};

/// A program or server that holds the sender's key.
struct Signer {
  std::optional<tool::Command> cast{};  ///< the wallet's arguments and environment
  JsonRpcEndpoint endpoint{};           ///< used without `cast`
  std::chrono::milliseconds timeout = kSignerTimeout;
};

/// Returns the declaration of the option.
Option signer_option();
/// Reads the option without contacting the signer. Throws Error(Code::option_invalid) and
/// Error(Code::secret_in_arguments). REQUIRES: the call has the option.
Signer read_signer(const Call& call);

}  // namespace runbook::eth
