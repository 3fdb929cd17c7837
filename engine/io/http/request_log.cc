#include "engine/io/http/request_log.h"

#include <fmt/core.h>

#include <atomic>

#include "engine/base/log.h"
#include "engine/io/http/http.h"
#include "engine/io/http/http_text.h"

namespace runbook {

RequestLog::RequestLog(const HttpRequest& request) {
  static std::atomic<std::uint64_t> count = 0;
  if (!is_debug_logging()) {
    return;
  }
  number_ = ++count;
  std::string line = request.method + ' ' + shown_url(request.url);
  if (!request.label.empty()) {
    line += fmt::format(" ({})", request.label);
  }
  write(line);
}

void RequestLog::write(const HttpResponse& response) const {
  if (is_debug_logging()) {
    write(fmt::format("status {}, {} bytes ({} ms)", response.status, response.body.size(),
                      response.duration.count()));
  }
}

void RequestLog::write(std::string_view text) const {
  log_debug(fmt::format("request {}: {}", number_, text));
}

}  // namespace runbook
