#pragma once
// Writes an HTTP request and its result to the debug log. Headers and bodies are never logged.

#include <cstdint>
#include <string_view>

namespace runbook {

struct HttpRequest;
struct HttpResponse;

/// The lines of one request share a number, because concurrent requests interleave.
class RequestLog {
 public:
  /// Logs the method and the URL, which must be valid.
  explicit RequestLog(const HttpRequest& request);
  /// Logs the status, the size of the body and the duration.
  void write(const HttpResponse& response) const;
  void write(std::string_view text) const;

 private:
  std::uint64_t number_ = 0;
};

}  // namespace runbook
