#include "engine/io/http/http.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "engine/base/session_masking.h"
#include "engine/io/http/ca_bundle.h"
#include "engine/io/http/http_curl.h"
#include "engine/io/http/http_multi.h"
#include "engine/io/http/http_transfer.h"
#include "engine/io/http/http_url.h"
#include "engine/io/http/request_log.h"

namespace runbook {

namespace {

constexpr int kMaxRedirects = 10;

/// At level interrupt a stop lets what is under way come to its end, except for a stream, which
/// may take hours.
bool ends_request(const Cancel& cancel, const HttpRequest& request) {
  const StopLevel level = request.sink != nullptr ? StopLevel::interrupt : StopLevel::terminate;
  return cancel.requested() && (cancel.reason() != CancelReason::stop || cancel.level() >= level);
}

/// Holds a transfer for one request; keeps the sockets alive for as long as a coroutine uses them.
class BorrowedTransfer {
 public:
  explicit BorrowedTransfer(std::shared_ptr<HttpMulti> multi)
      : multi_(std::move(multi)), transfer_(multi_->acquire()) {}
  ~BorrowedTransfer() {
    multi_->abort(transfer_);  // still in flight if a sink has thrown
    multi_->release(transfer_);
  }
  BorrowedTransfer(const BorrowedTransfer&) = delete;
  BorrowedTransfer& operator=(const BorrowedTransfer&) = delete;
  HttpMulti& multi() { return *multi_; }
  HttpTransfer& transfer() { return transfer_; }

 private:
  std::shared_ptr<HttpMulti> multi_;
  HttpTransfer& transfer_;
};

/// `target` as seen from `base`, or nothing if a redirect may not go there.
std::optional<std::string> resolve_redirect(const std::string& base, const std::string& target) {
  const CurlApi& api = curl_api();
  const std::unique_ptr<CURLU, decltype(&::curl_url_cleanup)> url(api.url(), api.url_cleanup);
  if (api.url_set(url.get(), CURLUPART_URL, base.c_str(), 0) != CURLUE_OK ||
      api.url_set(url.get(), CURLUPART_URL, target.c_str(), CURLU_URLENCODE) != CURLUE_OK) {
    return std::nullopt;
  }
  char* text = nullptr;
  if (api.url_get(url.get(), CURLUPART_URL, &text, 0) != CURLUE_OK) {
    return std::nullopt;
  }
  std::string resolved(text);
  api.free(text);
  const bool allowed = resolved.starts_with("https://") ||
                       (resolved.starts_with("http://") && !parse_origin(base).is_tls());
  return allowed ? std::optional(std::move(resolved)) : std::nullopt;
}

std::optional<std::string> redirect_target(const HttpRequest& request,
                                           const HttpResponse& response) {
  const int status = response.status;
  const bool is_redirect = (status >= 301 && status <= 303) || status == 307 || status == 308;
  const bool only_looks = request.method == "GET" || request.method == "HEAD";
  const std::string* location = response.header("location");
  if (!request.follow_redirects || !is_redirect || !only_looks || location == nullptr) {
    return std::nullopt;
  }
  return resolve_redirect(request.url, *location);
}

/// Other hosts get nothing that could be a credential, whatever its name is.
void drop_credentials(HttpRequest& request) {
  std::erase_if(request.headers, [&request](const auto& header) {
    std::string name = header.first;
    std::transform(name.begin(), name.end(), name.begin(),
                   [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
    if (request.sink != nullptr &&
        (name == "range" || name == "if-range" || name == "accept-encoding")) {
      return false;
    }
    return name != "accept" && name != "accept-language" && name != "user-agent";
  });
  request.body.clear();
  request.client_certificate.clear();
  request.client_key.clear();
}

std::chrono::milliseconds since(Clock& clock, std::chrono::steady_clock::time_point started) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(clock.steady() - started);
}

/// One request on its way, as its Cancel node sees it.
struct Abortable {
  BorrowedTransfer& lease;
  const Cancel& cancel;
  const HttpRequest& request;
  bool is_aborted = false;

  void look() {
    if (lease.transfer().in_flight && ends_request(cancel, request)) {
      is_aborted = true;
      lease.multi().abort(lease.transfer());
    }
  }
};

/// Runs a prepared transfer to its end. The sink also gets the data that precedes a failure.
Task<void> stream_to_sink(BorrowedTransfer& lease, const HttpRequest& request) {
  HttpTransfer& transfer = lease.transfer();
  lease.multi().start_stream(transfer);
  co_await lease.multi().await_data(transfer, request.stall_timeout);
  if (!transfer.has_data() && (transfer.result != CURLE_OK || !transfer.is_streamed())) {
    co_return;
  }
  const HttpResponse head = transfer.head();
  co_await request.sink->begin(head);
  std::string buffer;
  while (transfer.has_data()) {
    transfer.take_data(buffer);
    co_await request.sink->write(buffer);
    co_await lease.multi().await_data(transfer, request.stall_timeout);
  }
}

}  // namespace

EffectDone status_effect(int status) {
  if (status >= 200 && status < 300) {
    return EffectDone::done;
  }
  const bool took_too_long = status == 408 || status == 460 || status == 499;
  const bool refused = (status >= 400 && status < 500 && !took_too_long) || status == 501 ||
                       status == 505 || status == 307 || status == 308;
  return refused ? EffectDone::none : EffectDone::unknown;
}

bool is_transient_status(int status) {
  return status == 408 || status == 429 || (status >= 502 && status <= 504) ||
         (status >= 520 && status <= 524);
}

std::string body_excerpt(std::string_view body) {
  constexpr std::size_t kLimit = 1000;
  const std::string masked = mask_session_secrets(body);
  const Json checked(masked.substr(0, kLimit));
  std::string text = Json::parse(checked.dump(-1, ' ', false, Json::error_handler_t::ignore));
  return masked.size() > kLimit ? text + "…" : text;
}

const std::string* HttpResponse::header(std::string_view lower_case_name) const {
  const auto found = std::find_if(headers.begin(), headers.end(), [&](const auto& header) {
    return header.first == lower_case_name;
  });
  return found == headers.end() ? nullptr : &found->second;
}

struct HttpClient::Impl {
  Loop& loop;
  std::shared_ptr<HttpMulti> multi;       // opened on first use; shared with what is in flight
  std::unique_ptr<CaBundle> ca_bundle{};  // read on first use

  /// Gives the prepared transfer the environment's bundle, if one applies.
  void add_certificates(HttpTransfer& transfer, const HttpRequest& request) {
    if (!transfer.is_tls() || !request.ca_file.empty()) {
      return;
    }
    if (!ca_bundle) {
      ca_bundle = std::make_unique<CaBundle>();
    }
    if (!ca_bundle->path().empty()) {
      transfer.set_ca_bundle(ca_bundle->path());
    }
  }

  /// Names the user's files, because libcurl knows only the joined bundle.
  void explain_tls_failure(Error& error, CURLcode result, const HttpRequest& request) const {
    if (error.code != Code::http_tls || !request.ca_file.empty() || !ca_bundle) {
      return;
    }
    if (result == CURLE_SSL_CACERT_BADFILE && !ca_bundle->sources().empty()) {
      error.message += fmt::format("; a certificate in {} is malformed",
                                   fmt::join(ca_bundle->sources(), " or "));
      error.hint = "correct the file, or unset the variable";
    }
    error.message += ca_bundle->ignored();
  }
};

HttpClient::HttpClient(Loop& loop) : impl_(std::make_unique<Impl>(Impl{loop, nullptr})) {}

HttpClient::~HttpClient() {
  if (impl_->multi) {
    impl_->multi->close();
  }
}

Task<HttpResponse> HttpClient::send(HttpRequest request, CancelPtr cancel) {
  if (!impl_->multi) {
    impl_->multi = std::make_shared<HttpMulti>(impl_->loop, curl_api());
  }
  if (!cancel) {
    cancel = Cancel::root();
  }
  BorrowedTransfer lease(impl_->multi);
  Clock& clock = impl_->loop.clock();
  const auto started = clock.steady();
  for (int redirects = 0;;) {
    lease.transfer().prepare(request, request.timeout - since(clock, started));
    impl_->add_certificates(lease.transfer(), request);
    if (ends_request(*cancel, request)) {
      throw Cancelled(cancel->reason());
    }
    const RequestLog log(request);
    Abortable abortable{lease, *cancel, request};
    const Cancel::Registration registration = cancel->on_change([&abortable] { abortable.look(); });
    if (request.sink != nullptr) {
      co_await stream_to_sink(lease, request);
    } else {
      co_await lease.multi().perform(lease.transfer());
    }
    if (abortable.is_aborted) {
      log.write("cancelled");
      throw Cancelled(cancel->reason());
    }
    HttpResponse response;
    try {
      response = lease.transfer().finish(request);
    } catch (Error& error) {
      impl_->explain_tls_failure(error, lease.transfer().result, request);
      log.write("failed: " + error.message);
      throw;
    }
    response.duration = since(clock, started);
    log.write(response);
    std::optional<std::string> target = redirect_target(request, response);
    if (!target || redirects == kMaxRedirects) {
      co_return response;
    }
    if (request.may_go_to) {
      request.may_go_to(*target);
    }
    if (parse_origin(*target) != parse_origin(request.url)) {
      drop_credentials(request);
    }
    request.url = std::move(*target);
    ++redirects;
  }
}

std::string libcurl_version() {
  return std::string("libcurl ") + curl_api().version_info(CURLVERSION_NOW)->version;
}

}  // namespace runbook
