#pragma once
// The HTTP client. It always verifies certificates, and takes proxies and additional CA bundles
// from the environment. libcurl is loaded when the first request is made.

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/io/loop.h"

namespace runbook {

struct HttpResponse;

/// Receives the body of a 200 or 206 response in pieces. What it throws ends the request.
class HttpBodySink {
 public:
  virtual ~HttpBodySink() = default;
  /// Called once, before write(), with the status and the headers.
  virtual Task<void> begin(const HttpResponse& head) = 0;
  /// The transfer pauses if this is slower than the network. `bytes` is valid until it returns.
  virtual Task<void> write(std::string_view bytes) = 0;
};

struct HttpRequest {
  std::string method = "GET";
  std::string url;
  std::vector<std::pair<std::string, std::string>> headers;
  std::string body;
  std::chrono::milliseconds timeout{30'000};  ///< for all of it, redirects too
  std::chrono::milliseconds connect_timeout{10'000};
  std::size_t max_bytes = std::size_t{64} << 20;  ///< of the response body
  bool follow_redirects =
      false;  ///< GET and HEAD only; never carries Authorization to another host
  /// Asked before every hop after the first; what it throws leaves send(). Empty: anywhere.
  std::function<void(const std::string& url)> may_go_to;
  bool http2 = false;
  /// It only looks, or again is the same as once: sent a second time, by itself, if the server
  /// closes a kept connection before it answers. Always so for GET and HEAD; otherwise that is
  /// http_request_lost.
  bool may_resend = false;
  std::string ca_file;                         ///< PEM, instead of the system's
  std::string client_certificate, client_key;  ///< PEM, to say who asks; one file may have both
  std::string label;  ///< identifies the request in the debug log, such as a JSON-RPC method
  /// Streams a successful body instead of collecting it. Such a request keeps its Range, If-Range
  /// and Accept-Encoding headers in every redirect, and the first Ctrl-C ends it.
  HttpBodySink* sink = nullptr;
  std::chrono::milliseconds stall_timeout{60'000};  ///< with `sink`: the longest wait for data
};

struct HttpResponse {
  int status = 0;
  std::vector<std::pair<std::string, std::string>> headers;  ///< names in lower case, in order
  std::string body;
  std::chrono::milliseconds duration{0};
  /// Returns the value of the first header of this name; null if there is none.
  const std::string* header(std::string_view lower_case_name) const;
};

/// Returns whether the server has done what it was asked. 2xx: done. 4xx, 501, 505, 307 and 308: it
/// has not. All others prove nothing, nor do 408, 460 and 499: gateways say those of servers that
/// may still be at work.
EffectDone status_effect(int status);
/// Returns whether the same request may succeed later: 408, 429, 502 to 504, and 520 to 524 of
/// Cloudflare.
bool is_transient_status(int status);
/// Returns the first 1000 bytes of a body for a message, without what is not UTF-8, and "…" if it
/// has more.
std::string body_excerpt(std::string_view body);

/// Loads libcurl, and returns "libcurl 7.88.1". Throws Error(http_unavailable).
std::string libcurl_version();

class HttpClient {
 public:
  /// Makes a client that the loop must outlive. REQUIRES: SIGPIPE is ignored, as Signals does:
  /// OpenSSL writes to closed connections.
  explicit HttpClient(Loop& loop);
  ~HttpClient();  ///< drops what is under way, and the coroutines that wait for it

  /// Returns the response, whatever its status is. A redirect that is not followed is a response,
  /// too: the eleventh, and one from https to http, or to another protocol. Only Accept,
  /// Accept-Language and User-Agent go along to another scheme, host or port.
  ///
  /// Throws Error(url_invalid | option_invalid | http_unavailable | http_connection | http_tls) if
  /// the server has got nothing, and Error(http_timed_out | http_request_lost | http_too_large)
  /// with the effect `unknown` if it may have acted. http_connection, http_timed_out and
  /// http_request_lost are transient. Messages show the URL as shown_url() does. Throws Cancelled
  /// when `cancel`, which may be null, is requested; a stop of level interrupt lets the request go
  /// on.
  Task<HttpResponse> send(HttpRequest request, CancelPtr cancel);

  /// Set in a dry run. JsonRpcClient then rejects every method that sends or changes something.
  bool is_dry_run = false;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace runbook
