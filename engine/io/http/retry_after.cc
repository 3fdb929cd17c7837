#include "engine/io/http/retry_after.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <ctime>
#include <limits>
#include <string>

#include "engine/base/clock.h"
#include "engine/io/http/http.h"
#include "engine/io/http/http_curl.h"

namespace runbook {
namespace {

std::chrono::seconds bounded_delay(double seconds) {
  constexpr double kLongestDelay = std::numeric_limits<int>::max();
  return std::chrono::seconds(static_cast<int>(std::clamp(std::ceil(seconds), 0.0, kLongestDelay)));
}

/// Returns -1 if the header is absent or is not a date.
std::time_t date_in_header(const std::string* header) {
  return header == nullptr ? -1 : curl_api().getdate(header->c_str(), nullptr);
}

/// Also accepts "7s", and the "7, 7" of a repeated header.
bool is_delay_in_seconds(const std::string& header) {
  const auto end = header.find_first_not_of("0123456789.");
  return end == std::string::npos || header[end] == ',' || header.substr(end) == "s";
}

std::chrono::seconds time_until_retry_date(const HttpResponse& response) {
  const std::string* header = response.header("retry-after");
  if (header == nullptr || is_delay_in_seconds(*header)) {
    return {};
  }
  const std::time_t sent = date_in_header(response.header("date"));  // the clocks may differ
  return bounded_delay(
      std::difftime(date_in_header(header), sent < 0 ? SystemClock().now() / 1000 : sent));
}

std::chrono::seconds delay_in_detail(const Error& error, const char* name) {
  const auto found = error.detail.find(name);
  return bounded_delay(found != error.detail.end() && found->is_number() ? found->get<double>()
                                                                         : 0);
}

}  // namespace

std::chrono::seconds retry_after_of(const HttpResponse& response) {
  const std::string* header = response.header("retry-after");
  double seconds = 0;
  if (header != nullptr && is_delay_in_seconds(*header)) {
    std::from_chars(header->data(), header->data() + header->size(), seconds);
  }
  return bounded_delay(seconds);
}

void add_retry_after(Error& error, const HttpResponse& response) {
  if (const auto seconds = retry_after_of(response).count(); seconds > 0) {
    error.detail["retry_after"] = seconds;
  }
  if (const auto seconds = time_until_retry_date(response).count(); seconds > 0) {
    error.detail["retry_date_in"] = seconds;
  }
}

std::chrono::seconds retry_after_of(const Error& error) {
  return delay_in_detail(error, "retry_after");
}

std::chrono::seconds requested_backoff(const Error& error) {
  return std::max(retry_after_of(error), delay_in_detail(error, "retry_date_in"));
}

}  // namespace runbook
