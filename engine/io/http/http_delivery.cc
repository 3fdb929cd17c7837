// The part of HttpTransfer that tells whether a request may have reached the server.

#include "engine/io/http/http_transfer.h"

namespace runbook {

// Called each time a connection (TLS and proxy included) is ready and the request is about to be
// written. A second time means that a kept connection was closed before an answer, and that curl is
// sending the request once more: it does so whatever the method is. We let it only where nothing
// can have been received, or where a second time does no harm.
int HttpTransfer::before_request(void* self, char* /*remote_ip*/, char* /*local_ip*/,
                                 int /*remote_port*/, int /*local_port*/) {
  HttpTransfer& transfer = *static_cast<HttpTransfer*>(self);
  if (transfer.attempts_ > 0) {
    transfer.worn_ = true;  // curl counts such retries over the life of the handle, up to five
    if (transfer.was_sent() && !transfer.may_resend_) {
      transfer.resend_refused_ = true;
      return CURL_PREREQFUNC_ABORT;
    }
  }
  ++transfer.attempts_;
  transfer.api_.easy_getinfo(transfer.easy_, CURLINFO_REQUEST_SIZE, &transfer.sent_before_);
  return CURL_PREREQFUNC_OK;
}

bool HttpTransfer::has_connected() const {
  if (counts_attempts_) {
    return attempts_ > 0;
  }
  const auto has_passed = [this](CURLINFO stage) {
    curl_off_t microseconds = 0;
    return api_.easy_getinfo(easy_, stage, &microseconds) != CURLE_OK || microseconds > 0;
  };
  return has_passed(CURLINFO_PRETRANSFER_TIME_T) ||
         has_passed(origin_.is_tls() ? CURLINFO_APPCONNECT_TIME_T : CURLINFO_CONNECT_TIME_T);
}

/// Whether a byte of the request can have reached the server.
bool HttpTransfer::was_sent() const {
  if (!has_connected()) {
    return false;
  }
  // A failing SSL_write may have sent whole records of a long request, and curl counts none.
  if (origin_.is_tls() || attempts_ != 1) {
    return true;
  }
  long sent = 0;
  api_.easy_getinfo(easy_, CURLINFO_REQUEST_SIZE, &sent);
  return sent > sent_before_;
}

}  // namespace runbook
