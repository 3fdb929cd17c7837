#include "modules/http/download_attempt.h"

#include <fmt/format.h>

#include <exception>
#include <optional>
#include <string_view>
#include <utility>

#include "engine/base/hash.h"
#include "engine/base/url.h"
#include "engine/io/http/http_text.h"
#include "modules/http/content_range.h"

namespace runbook::http {

namespace {

/// Ends a request whose response does not continue the partial file.
struct RangeRejected : std::exception {};

std::string header_or_empty(const HttpResponse& response, std::string_view name) {
  const std::string* value = response.header(name);
  return value != nullptr ? *value : std::string();
}

class DownloadSink final : public HttpBodySink {
 public:
  explicit DownloadSink(Download& download) : download_(download), url_(download.request.url) {}

  void redirect(const std::string& url) {
    download_.call.check_net(url);
    url_ = url;
  }

  Task<void> begin(const HttpResponse& head) override {
    PartialFile& part = download_.part;
    const bool continues = head.status == 206 && part.size() > 0;
    RemoteVersion version = version_of(head);
    if (continues && !is_continuation(head, version)) {
      throw RangeRejected();
    }
    if (!continues) {
      require_usable(head);
    }
    total_ = version.size;
    co_await download_.call.host().loop.blocking([&] {
      if (!continues) {
        part.restart(version);
      }
      part.require_space(total_ > part.size() ? total_ - part.size() : 0);
    });
    download_.is_joined = continues;
    download_.progress.total = total_;
    if (!continues) {
      download_.progress.kept = 0;
    }
    report();
  }

  Task<void> write(std::string_view bytes) override {
    PartialFile& part = download_.part;
    if (range_end_ && part.size() + bytes.size() > *range_end_) {
      throw RangeRejected();
    }
    co_await download_.call.host().loop.blocking([&part, &bytes] { part.append(bytes); });
    download_.has_received = true;
    report();
  }

  /// REQUIRES: the response has ended normally.
  AttemptEnd end() const {
    const std::uint64_t size = download_.part.size();
    if (range_end_ && size != *range_end_) {
      return AttemptEnd::rejected;
    }
    return size < total_ ? AttemptEnd::incomplete : AttemptEnd::complete;
  }

 private:
  RemoteVersion version_of(const HttpResponse& head) const {
    RemoteVersion version;
    version.request = download_.identity;
    if (download_.sha256.empty()) {
      version.location = to_hex(runbook::sha256(split_url(url_).path));
    }
    version.validator = strong_validator(head);
    version.size = content_length(head).value_or(0);
    version.is_resumable = !download_.sha256.empty() || !version.validator.empty();
    return version;
  }

  /// Some servers ignore If-Range, so the validator is compared here too. Sets the version's size.
  bool is_continuation(const HttpResponse& head, RemoteVersion& version) {
    const RemoteVersion& stored = download_.part.version();
    const std::optional<ContentRange> range =
        parse_content_range(header_or_empty(head, "content-range"));
    if (!range || range->first != download_.part.size() || is_encoded(head) ||
        (stored.size != 0 && stored.size != range->total) || stored.location != version.location) {
      return false;
    }
    range_end_ = range->last + 1;
    version.size = range->total;
    return stored.validator.empty() || stored.validator == version.validator;
  }

  /// Returns whether the body may differ from the file, with no checksum to tell.
  bool is_encoded(const HttpResponse& head) const {
    const std::string encoding = header_or_empty(head, "content-encoding");
    return download_.sha256.empty() && !encoding.empty() && encoding != "identity";
  }

  void require_usable(const HttpResponse& head) const {
    if (head.status == 206) {
      reject(head, "sent only a part of the file, although all of it was requested",
             "check the server and any proxy, then runbook resume");
    }
    if (is_encoded(head)) {
      reject(head,
             "sent a Content-Encoding that was not requested, so the body may not be the file",
             "to store the body as it is sent, set the sha256 option");
    }
    const bool is_chunked = header_or_empty(head, "transfer-encoding").ends_with("hunked");
    if (download_.sha256.empty() && !is_chunked && !content_length(head)) {
      reject(head, "sent no Content-Length, so a truncated file would not be noticed",
             "set the sha256 option");
    }
  }

  [[noreturn]] void reject(const HttpResponse& head, std::string_view reason,
                           std::string hint) const {
    refuse(Code::http_status,
           fmt::format("GET {}: the server {}", shown_url(download_.request.url), reason),
           std::move(hint), {{"status", head.status}});
  }

  void report() {
    download_.progress.done = download_.part.size();
    download_.call.report_progress(download_.progress);
  }

  Download& download_;
  std::string url_;
  std::uint64_t total_ = 0;
  std::optional<std::uint64_t> range_end_;
};

[[noreturn]] void throw_download_status(const Download& download, const HttpResponse& response) {
  std::string hint = "fix the cause, then runbook resume";
  if (response.header("location") != nullptr) {
    hint =
        "use the final URL. A redirect is not followed from https to http, after ten others, "
        "or with follow_redirects = false";
  }
  Error error(Code::http_status,
              fmt::format("GET {} returned status {}{}", shown_url(download.request.url),
                          response.status, said_in(response.body)),
              hint, {{"status", response.status}});
  throw error.with_transient(is_transient_status(response.status)).with_effect(EffectDone::none);
}

}  // namespace

Task<AttemptEnd> attempt_download(Download& download) {
  const PartialFile& part = download.part;
  DownloadSink sink(download);
  HttpRequest request = download.request;
  request.sink = &sink;
  request.may_go_to = [&sink](const std::string& url) { sink.redirect(url); };
  const bool continues = part.size() > 0;
  if (continues) {
    request.headers.emplace_back("Range", fmt::format("bytes={}-", part.size()));
    if (!part.version().validator.empty()) {
      request.headers.emplace_back("If-Range", part.version().validator);
    }
  }
  HttpResponse response;
  try {
    response = co_await download.call.host().http.send(std::move(request), download.call.cancel());
  } catch (const RangeRejected&) {
    co_return AttemptEnd::rejected;
  }
  if (continues && (response.status == 416 || response.status == 412)) {
    co_return AttemptEnd::rejected;
  }
  if (response.status != 200 && response.status != 206) {
    throw_download_status(download, response);
  }
  co_return sink.end();
}

}  // namespace runbook::http
