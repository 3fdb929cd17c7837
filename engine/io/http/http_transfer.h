#pragma once
// One HTTP request on a libcurl easy handle that is kept and used again: how the request is put
// into curl's terms, what came back so far, and what its failure means for the outside world.

#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/io/http/http.h"
#include "engine/io/http/http_curl.h"
#include "engine/io/http/http_url.h"

namespace runbook {

class HttpSockets;

/// A suspended coroutine: resumed once, or destroyed with this. (The any_completion_handler of
/// Boost 1.81 constructs itself from itself for ever when a lambda holds it.)
struct Waiter {
  virtual ~Waiter() = default;
  virtual void resume() = 0;
};

class HttpTransfer {
 public:
  /// Makes a transfer whose connections `sockets` opens and closes. `sockets` must outlive it.
  HttpTransfer(const CurlApi& api, HttpSockets& sockets);
  ~HttpTransfer();
  HttpTransfer(const HttpTransfer&) = delete;
  HttpTransfer& operator=(const HttpTransfer&) = delete;

  /// Tells libcurl of the request, which must stay where it is until the transfer has ended;
  /// `timeout` replaces its own. Throws Error(url_invalid), and Error(option_invalid) for a method
  /// or header that HTTP cannot have. REQUIRES: not in flight.
  void prepare(const HttpRequest& request, std::chrono::milliseconds timeout);
  bool is_tls() const { return origin_.is_tls(); }
  /// Replaces the system's CA bundle until the next prepare(). Its CA directory still applies.
  void set_ca_bundle(const std::string& file);
  /// Returns the response without `duration`; throws as HttpClient::send(). REQUIRES: it has ended.
  HttpResponse finish(const HttpRequest& request);

  // For a request with a sink.
  /// Returns whether the response's body is for the sink.
  bool is_streamed() const;
  bool has_data() const { return !streamed_.empty(); }
  /// Returns the status and the headers.
  HttpResponse head() const;
  /// Replaces `buffer` with the data that has arrived since the last call.
  void take_data(std::string& buffer);
  /// Continues a transfer that paused because its data was not taken.
  void unpause();
  bool has_stalled = false;

  // For HttpMulti, which drives it.
  CURL* easy() const { return easy_; }
  bool in_flight = false;
  CURLcode result = CURLE_OK;
  std::unique_ptr<Waiter> waiter;

 private:
  static std::size_t on_header(char* data, std::size_t size, std::size_t count, void* self);
  static std::size_t on_body(char* data, std::size_t size, std::size_t count, void* self);
  static int before_request(void* self, char* remote_ip, char* local_ip, int remote_port,
                            int local_port);

  template <typename Value>
  void set(CURLoption option, Value value);
  void set_constants();
  void set_url(const HttpRequest& request);
  void set_method(const HttpRequest& request);
  void set_limits(const HttpRequest& request);
  void set_headers(const HttpRequest& request);
  bool has_connected() const;
  bool was_sent() const;
  Code code_of_failure() const;
  std::string reason_of_failure(const HttpRequest& request) const;

  /// What the handle was told last: clients of one server say the same again and again.
  struct LastSettings {
    std::string url;
    std::string method;
    bool has_body = false;
    std::chrono::milliseconds timeout{0};
    std::chrono::milliseconds connect_timeout{0};
    bool http2 = false;
    std::vector<std::pair<std::string, std::string>> headers;
    bool without_expect = false;
  };

  const CurlApi& api_;
  HttpSockets& sockets_;
  CURL* easy_;
  LastSettings told_;
  HttpOrigin origin_;  ///< of told_.url
  curl_slist* header_list_ = nullptr;
  char error_text_[CURL_ERROR_SIZE] = {};
  HttpResponse response_;
  std::size_t header_bytes_ = 0;
  std::size_t max_bytes_ = 0;
  std::chrono::milliseconds timeout_{0};
  int attempts_ = 0;      ///< times a connection was ready and the request about to be sent
  long sent_before_ = 0;  ///< what curl had sent by then: CONNECT to a proxy, not the request
  std::string streamed_;
  bool has_sink_ = false;
  bool is_paused_ = false;
  bool may_resend_ = false;
  bool resend_refused_ = false;
  bool too_large_ = false;
  bool worn_ = false;             ///< holds options or counters that only a reset clears
  bool counts_attempts_ = false;  ///< libcurl calls before_request(), as it does from 7.80 on
};

}  // namespace runbook
