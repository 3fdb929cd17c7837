#pragma once
// A loopback HTTP server that forwards read-only JSON-RPC calls to a node. A program that is given
// its URL learns neither the node's URL nor its credentials, and cannot send a transaction.

#include <string>

#include "engine/io/rpc/jsonrpc.h"

namespace runbook {

/// Starts a relay to `node` that serves until the loop is destroyed, and returns its URL. `http`
/// must live as long as the loop runs. Throws Error(spawn_failed) if it cannot listen.
std::string start_read_relay(Loop& loop, HttpClient& http, JsonRpcEndpoint node);

}  // namespace runbook
