#pragma once
// The hash of block 0, which tells a chain from others with the same id.

#include <functional>
#include <string>

#include "engine/io/rpc/jsonrpc.h"

namespace runbook {

/// Asks a node, and returns what it answers, errors too.
using AskNode = std::function<Task<JsonRpcAnswer>(std::string method, Json params)>;

/// Returns the hash of block 0 as the node writes it: "0x…". It is empty if the node lacks that
/// block, or refuses to tell: then the id alone tells the chain. Throws Error(jsonrpc_error) if the
/// node does not say now, and what `ask` throws.
Task<std::string> genesis_hash(AskNode ask);

/// Returns false if both hashes are known, so not empty, and differ; else true.
bool may_be_same_genesis(const std::string& one, const std::string& other);

}  // namespace runbook
