#pragma once
// HTTP/1.1 on one socket, with limits on size and time. The only user of Boost.Beast.

#include <functional>

#include "engine/web/http/message.h"

namespace runbook::web {

/// Called on many threads at once.
using Handler = std::function<Response(const Request&)>;

/// Answers requests until the client leaves or exceeds a limit. REQUIRES: a non-blocking socket.
void serve_connection(int socket, const Handler& handler);
/// Answers 503 without reading the request.
void reject_connection(int socket);

}  // namespace runbook::web
