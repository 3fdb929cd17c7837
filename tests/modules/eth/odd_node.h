#pragma once
// A node that answers as its chain does, except for what a test changes: as other programs than
// anvil answer, and gateways.

#include <string>
#include <utility>

#include "engine/io/rpc/jsonrpc.h"
#include "tests/modules/eth/canned_node.h"
#include "tests/support/client.h"

namespace runbook::test {

/// What the node at `url` says: { "result": … } or { "error": … }.
inline Json answer_of(const std::string& url, const std::string& method, const Json& params) {
  Client client;
  JsonRpcClient rpc(client.http);
  JsonRpcEndpoint endpoint;
  endpoint.url = url;
  try {
    return {{"result", client.run(rpc.call(endpoint, {method, params}, client.cancel))}};
  } catch (const Error& error) {
    return {{"error", error.detail}};
  }
}

/// `change` returns null where the answer of the node at `url` stands.
inline CannedNode odd_node(std::string url, CannedNode::Answer change) {
  return CannedNode([url = std::move(url), change = std::move(change)](const std::string& method,
                                                                       const Json& params) {
    Json changed = change(method, params);
    return changed.is_null() ? answer_of(url, method, params) : changed;
  });
}

}  // namespace runbook::test
