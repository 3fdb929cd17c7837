#pragma once
// The Retry-After header (RFC 9110, 10.2.3).

#include <chrono>

#include "engine/base/error.h"

namespace runbook {

struct HttpResponse;

/// Returns how long the server asks to wait. Zero if the header is absent, invalid or in the past.
std::chrono::seconds retry_after_of(const HttpResponse& response);

/// Sets `detail.retry_after`, which a step's backoff reads, if the server asks to wait.
void add_retry_after(Error& error, const HttpResponse& response);

/// Returns `detail.retry_after`, or zero.
std::chrono::seconds retry_after_of(const Error& error);

}  // namespace runbook
