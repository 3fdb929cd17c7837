#pragma once
// The Retry-After header (RFC 9110, 10.2.3).

#include <chrono>

#include "engine/base/error.h"

namespace runbook {

struct HttpResponse;

/// Returns the header's seconds; zero if it is absent, invalid or a date. Clients give up instead
/// of waiting long, so only requested_backoff() reads a date.
std::chrono::seconds retry_after_of(const HttpResponse& response);

/// If the server asks to wait, sets `detail.retry_after`, or for a date `detail.retry_date_in`.
void add_retry_after(Error& error, const HttpResponse& response);

/// Returns `detail.retry_after`, or zero.
std::chrono::seconds retry_after_of(const Error& error);

/// Returns the delay of either form.
std::chrono::seconds requested_backoff(const Error& error);

}  // namespace runbook
