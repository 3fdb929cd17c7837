#pragma once
// The client for JSON-RPC 2.0 over HTTP.

#include <string>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/io/http/http.h"

namespace runbook {

struct JsonRpcEndpoint {
  std::string url;
  std::vector<std::pair<std::string, std::string>> headers;  ///< Authorization …
  std::chrono::milliseconds timeout{30'000};
  std::size_t max_bytes = std::size_t{64} << 20;
  std::string ca_file;  ///< PEM, instead of the system's
};

struct JsonRpcCall {
  std::string method;
  Json params = Json::array();
};

/// An answer of a node. `error` is null, or has what the node gave of code, message and data; also
/// HTTP's `status` if that is not 200, and `retry_after` in seconds if the server asks to wait.
struct JsonRpcAnswer {
  Json result;
  Json error;
};

class JsonRpcClient {
 public:
  /// Makes a client that `http` must outlive.
  explicit JsonRpcClient(HttpClient& http) : http_(http) {}
  /// Returns the result of a call; null if the answer has none. Throws refusal_error() if the node
  /// answers with an error, and what HttpClient::send() throws. An answer that is no JSON-RPC is
  /// Error(http_status) if its status is not 200, else Error(jsonrpc_invalid), as is one for
  /// another call. A call that only reads is sent again if a kept connection closes before its
  /// answer. `endpoint` must outlive the call, `cancel` may be null, `params` must be UTF-8.
  Task<Json> call(const JsonRpcEndpoint& endpoint, JsonRpcCall call, CancelPtr cancel);
  /// Returns the answers in the order of the calls; one may be an error. Throws as call() does, if
  /// the batch fails as a whole or an answer is missing. REQUIRES: `calls` is not empty.
  Task<std::vector<JsonRpcAnswer>> batch(const JsonRpcEndpoint& endpoint,
                                         std::vector<JsonRpcCall> calls, CancelPtr cancel);

 private:
  HttpClient& http_;
  std::int64_t next_id_ = 1;
};

/// Returns Error(jsonrpc_error) for an answer's `error`, not null: "METHOD: what the node says".
/// node_answer.h decides whether it is transient, and whether it proves that nothing was done.
Error refusal_error(std::string_view method, const Json& error);

}  // namespace runbook
