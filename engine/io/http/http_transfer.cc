#include "engine/io/http/http_transfer.h"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>

#include "engine/base/duration.h"
#include "engine/base/text/utf8.h"
#include "engine/io/http/http_sockets.h"
#include "engine/io/http/http_text.h"

namespace runbook {

namespace {

constexpr std::size_t kMaxHeaderBytes = std::size_t{256} << 10;
constexpr std::size_t kMaxStreamBuffer = std::size_t{1} << 20;
constexpr std::size_t kUsualHeaders = 8;
// From this size on curl would first ask "Expect: 100-continue" and wait a second for the answer.
constexpr std::size_t kExpectThreshold = std::size_t{64} << 10;

// CURLOPT_PROTOCOLS, which libcurl before 7.85 needs, and later headers deprecate.
constexpr auto kProtocolMask = static_cast<CURLoption>(CURLOPTTYPE_LONG + 181);

bool is_token(std::string_view text) {
  const auto is_token_byte = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
           std::string_view("!#$%&'*+-.^_`|~").find(c) != std::string_view::npos;
  };
  return !text.empty() && std::all_of(text.begin(), text.end(), is_token_byte);
}

void check_header(std::string_view name, std::string_view value) {
  if (!is_token(name)) {
    refuse(Code::option_invalid, "a request header has an invalid name");
  }
  if (value.find_first_of(std::string_view("\r\n\0", 3)) != std::string_view::npos) {
    refuse(Code::option_invalid,
           fmt::format("the request header {} has a line break in its value", name));
  }
}

using SlistPtr = std::unique_ptr<curl_slist, decltype(&::curl_slist_free_all)>;

bool equals_ignoring_case(std::string_view text, std::string_view lower_case) {
  return std::equal(
      text.begin(), text.end(), lower_case.begin(), lower_case.end(),
      [](char a, char b) { return (a >= 'A' && a <= 'Z' ? a + ('a' - 'A') : a) == b; });
}

int status_of(const CurlApi& api, CURL* easy) {
  long status = 0;
  api.easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
  return static_cast<int>(status);
}

}  // namespace

template <typename Value>
void HttpTransfer::set(CURLoption option, Value value) {
  RB_CHECK(api_.easy_setopt(easy_, option, value) == CURLE_OK);
}

HttpTransfer::HttpTransfer(const CurlApi& api, HttpSockets& sockets)
    : api_(api), sockets_(sockets), easy_(api.easy_init()) {
  RB_CHECK(easy_ != nullptr);
  set_constants();
}

HttpTransfer::~HttpTransfer() {
  api_.easy_cleanup(easy_);
  api_.slist_free_all(header_list_);
}

void HttpTransfer::set_constants() {
  set(CURLOPT_NOSIGNAL, 1L);
  if (api_.easy_setopt(easy_, CURLOPT_PROTOCOLS_STR, "http,https") != CURLE_OK) {
    set(kProtocolMask, long{CURLPROTO_HTTP | CURLPROTO_HTTPS});
  }
  set(CURLOPT_USERAGENT, "runbook");
  set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  set(CURLOPT_ERRORBUFFER, &error_text_[0]);
  set(CURLOPT_PRIVATE, static_cast<void*>(this));
  set(CURLOPT_HEADERFUNCTION, &HttpTransfer::on_header);
  set(CURLOPT_HEADERDATA, static_cast<void*>(this));
  set(CURLOPT_WRITEFUNCTION, &HttpTransfer::on_body);
  set(CURLOPT_WRITEDATA, static_cast<void*>(this));
  counts_attempts_ =
      api_.easy_setopt(easy_, CURLOPT_PREREQFUNCTION, &HttpTransfer::before_request) == CURLE_OK;
  if (counts_attempts_) {
    set(CURLOPT_PREREQDATA, static_cast<void*>(this));
  }
  set(CURLOPT_OPENSOCKETFUNCTION, &HttpSockets::open);
  set(CURLOPT_OPENSOCKETDATA, static_cast<void*>(&sockets_));
  set(CURLOPT_CLOSESOCKETFUNCTION, &HttpSockets::close);
  set(CURLOPT_CLOSESOCKETDATA, static_cast<void*>(&sockets_));
  // Without it an abort while a name is being looked up blocks the loop until the resolver's thread
  // has ended. Not checked: libcurl before 7.87 does not know it.
  api_.easy_setopt(easy_, CURLOPT_QUICK_EXIT, 1L);
  set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  told_ = LastSettings{};
  api_.slist_free_all(std::exchange(header_list_, nullptr));
}

void HttpTransfer::prepare(const HttpRequest& request, std::chrono::milliseconds timeout) {
  if (worn_) {
    api_.easy_reset(easy_);
    set_constants();
    worn_ = false;
  }
  response_ = HttpResponse{};
  response_.headers.reserve(kUsualHeaders);
  error_text_[0] = '\0';
  header_bytes_ = 0;
  max_bytes_ = request.max_bytes;
  timeout_ = std::max(timeout, std::chrono::milliseconds(1));  // 0 would mean for ever
  attempts_ = 0;
  sent_before_ = 0;
  may_resend_ = request.may_resend || request.method == "GET" || request.method == "HEAD";
  if (!counts_attempts_) {  // libcurl resends a request only if its connection was reused
    set(CURLOPT_FRESH_CONNECT, may_resend_ ? 0L : 1L);
    set(CURLOPT_FORBID_REUSE, may_resend_ ? 0L : 1L);
    worn_ = true;  // it may have counted such a resend
  }
  resend_refused_ = false;
  too_large_ = false;
  has_sink_ = request.sink != nullptr;
  has_stalled = false;
  is_paused_ = false;
  streamed_ = std::string();
  set_url(request);
  set_method(request);
  set_limits(request);
  set_headers(request);
}

void HttpTransfer::set_ca_bundle(const std::string& file) {
  set(CURLOPT_CAINFO, file.c_str());
  worn_ = true;
}

void HttpTransfer::set_url(const HttpRequest& request) {
  if (!request.ca_file.empty()) {
    set_ca_bundle(request.ca_file);
    set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));  // else the system's are good as well
  }
  if (!request.client_certificate.empty()) {
    set(CURLOPT_SSLCERT, request.client_certificate.c_str());
    if (!request.client_key.empty()) {  // else it is in the same file
      set(CURLOPT_SSLKEY, request.client_key.c_str());
    }
    worn_ = true;
  }
  if (told_.url == request.url) {
    return;
  }
  told_.url.clear();
  origin_ = parse_origin(request.url);
  set(CURLOPT_URL, request.url.c_str());
  // Null: what the environment says.
  set(CURLOPT_PROXY, origin_.is_loopback() ? "" : static_cast<const char*>(nullptr));
  told_.url = request.url;
}

void HttpTransfer::set_method(const HttpRequest& request) {
  const bool has_body = !request.body.empty() || request.method == "POST" ||
                        request.method == "PUT" || request.method == "PATCH";
  if (request.method != told_.method || has_body != told_.has_body) {
    if (!is_token(request.method)) {
      refuse(Code::option_invalid, "the request method is not a valid HTTP token");
    }
    const bool is_head = request.method == "HEAD";
    set(CURLOPT_HTTPGET, 1L);  // undoes what was set before
    if (is_head) {
      set(CURLOPT_NOBODY, 1L);
    } else if (has_body) {
      set(CURLOPT_POST, 1L);
    }
    const bool is_implied = is_head || request.method == (has_body ? "POST" : "GET");
    set(CURLOPT_CUSTOMREQUEST, is_implied ? nullptr : request.method.c_str());
    told_.method = request.method;
    told_.has_body = has_body;
  }
  if (has_body && request.method != "HEAD") {
    set(CURLOPT_POSTFIELDS, request.body.c_str());  // curl keeps the pointer
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
  }
}

void HttpTransfer::set_limits(const HttpRequest& request) {
  if (timeout_ != told_.timeout) {
    set(CURLOPT_TIMEOUT_MS, static_cast<long>(timeout_.count()));
    told_.timeout = timeout_;
  }
  const auto connect_timeout =
      std::clamp(request.connect_timeout, std::chrono::milliseconds(1), timeout_);
  if (connect_timeout != told_.connect_timeout) {
    set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(connect_timeout.count()));
    told_.connect_timeout = connect_timeout;
  }
  if (request.http2 != told_.http2) {
    set(CURLOPT_HTTP_VERSION,
        request.http2 ? long{CURL_HTTP_VERSION_2TLS} : long{CURL_HTTP_VERSION_1_1});
    told_.http2 = request.http2;
  }
}

void HttpTransfer::set_headers(const HttpRequest& request) {
  const bool is_long = request.body.size() >= kExpectThreshold;
  if (header_list_ != nullptr && request.headers == told_.headers &&
      is_long == told_.without_expect) {
    return;
  }
  SlistPtr list(nullptr, api_.slist_free_all);
  const auto append = [this, &list](const std::string& line) {
    curl_slist* longer = api_.slist_append(list.get(), line.c_str());
    RB_CHECK(longer != nullptr);
    static_cast<void>(list.release());
    list.reset(longer);
  };
  bool has_content_type = false;
  for (const auto& [name, value] : request.headers) {
    check_header(name, value);
    // "Name:" would take a header of curl's own away; "Name;" is one that is empty.
    append(value.empty() ? name + ";" : fmt::format("{}: {}", name, value));
    has_content_type = has_content_type || equals_ignoring_case(name, "content-type");
  }
  if (!has_content_type) {
    append("Content-Type:");  // not that of a form
  }
  if (is_long) {
    append("Expect:");
  }
  set(CURLOPT_HTTPHEADER, list.get());
  api_.slist_free_all(header_list_);
  header_list_ = list.release();
  told_.headers = request.headers;
  told_.without_expect = is_long;
}

std::size_t HttpTransfer::on_header(char* data, std::size_t size, std::size_t count, void* self) {
  HttpTransfer& transfer = *static_cast<HttpTransfer*>(self);
  const std::string_view line(data, size * count);
  transfer.header_bytes_ += line.size();
  if (transfer.header_bytes_ > kMaxHeaderBytes) {
    transfer.too_large_ = true;
    return 0;
  }
  if (line.starts_with("HTTP/")) {
    transfer.response_.headers.clear();  // those of a 100 Continue, or of a first try
    return line.size();
  }
  if (const std::size_t colon = line.find(':'); colon != std::string_view::npos) {
    std::string name(trimmed(line.substr(0, colon)));
    for (char& c : name) {
      c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
    transfer.response_.headers.emplace_back(std::move(name), trimmed(line.substr(colon + 1)));
  }
  return line.size();
}

std::size_t HttpTransfer::on_body(char* data, std::size_t size, std::size_t count, void* self) {
  HttpTransfer& transfer = *static_cast<HttpTransfer*>(self);
  const std::size_t bytes = size * count;
  if (transfer.is_streamed()) {
    if (transfer.streamed_.size() >= kMaxStreamBuffer) {
      transfer.is_paused_ = true;
      return CURL_WRITEFUNC_PAUSE;
    }
    transfer.streamed_.append(data, bytes);
    return bytes;
  }
  std::string& body = transfer.response_.body;
  if (body.empty()) {
    curl_off_t announced = -1;
    transfer.api_.easy_getinfo(transfer.easy_, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &announced);
    if (announced > 0 && static_cast<std::size_t>(announced) <= transfer.max_bytes_) {
      body.reserve(static_cast<std::size_t>(announced));
    }
    transfer.too_large_ =
        announced > 0 && static_cast<std::size_t>(announced) > transfer.max_bytes_;
  }
  transfer.too_large_ = transfer.too_large_ || bytes > transfer.max_bytes_ - body.size();
  if (transfer.too_large_) {
    return 0;
  }
  body.append(data, bytes);
  return bytes;
}

bool HttpTransfer::is_streamed() const {
  const int status = has_sink_ ? status_of(api_, easy_) : 0;
  return status == 200 || status == 206;
}

HttpResponse HttpTransfer::head() const {
  HttpResponse response = response_;
  response.status = status_of(api_, easy_);
  return response;
}

void HttpTransfer::take_data(std::string& buffer) {
  buffer.clear();
  buffer.swap(streamed_);
}

void HttpTransfer::unpause() {
  if (!has_data() && std::exchange(is_paused_, false)) {
    // This only delivers buffered data to on_body(), which accepts it.
    RB_CHECK(api_.easy_pause(easy_, CURLPAUSE_CONT) == CURLE_OK);
  }
}

Code HttpTransfer::code_of_failure() const {
  if (too_large_) {
    return Code::http_too_large;
  }
  if (has_stalled) {
    return Code::http_timed_out;
  }
  switch (result) {
    case CURLE_URL_MALFORMAT:
      return Code::url_invalid;
    case CURLE_OPERATION_TIMEDOUT:
      return Code::http_timed_out;
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
    case CURLE_SSL_CERTPROBLEM:
    case CURLE_SSL_CIPHER:
    case CURLE_SSL_CRL_BADFILE:
    case CURLE_SSL_ISSUER_ERROR:
    case CURLE_SSL_INVALIDCERTSTATUS:
      return Code::http_tls;
    default:
      return was_sent() ? Code::http_request_lost : Code::http_connection;
  }
}

std::string HttpTransfer::reason_of_failure(const HttpRequest& request) const {
  if (too_large_) {
    return fmt::format("the response is larger than {} bytes", request.max_bytes);
  }
  if (has_stalled) {
    return "no data received for " + format_duration(request.stall_timeout);
  }
  if (resend_refused_) {
    return "the server closed the keep-alive connection before responding. The request may have "
           "been received, so it was not sent again";
  }
  if (result == CURLE_OPERATION_TIMEDOUT) {
    return !has_connected()
               ? "no connection within " +
                     format_duration(std::min(
                         std::max(request.connect_timeout, std::chrono::milliseconds(1)), timeout_))
               : "no complete response within " + format_duration(timeout_);
  }
  const std::string_view text = trimmed(&error_text_[0]);
  return text.empty() ? api_.easy_strerror(result) : std::string(text);
}

HttpResponse HttpTransfer::finish(const HttpRequest& request) {
  if (result == CURLE_OK) {
    response_.status = status_of(api_, easy_);
    return std::move(response_);
  }
  worn_ = true;
  response_ = HttpResponse{};
  const Code code = code_of_failure();
  const std::string shown = shown_url(request.url);
  Error error(code, fmt::format("{} {}: {}", request.method, shown, reason_of_failure(request)));
  error.detail = {{"method", request.method}, {"url", shown}, {"sent", was_sent()}};
  if (result == CURLE_COULDNT_RESOLVE_HOST) {
    error.detail["unknown_host"] = true;
  } else if (result == CURLE_SSL_CERTPROBLEM) {
    error.hint = "check that the client certificate and its key are readable PEM files, and match";
  } else if (code == Code::http_tls && request.ca_file.empty()) {
    error.hint =
        "check the host name and the clock. For a private certificate authority, name its CA "
        "bundle in SSL_CERT_FILE, or in ca_file if the call has that option; verification cannot "
        "be disabled";
  }
  error.with_effect(was_sent() ? EffectDone::unknown : EffectDone::none);
  error.with_transient(code != Code::url_invalid && code != Code::http_tls &&
                       code != Code::http_too_large);
  throw error;
}

}  // namespace runbook
