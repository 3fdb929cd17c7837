#include "modules/http/download_attempt.h"

#include <fmt/format.h>

#include <exception>
#include <optional>
#include <string_view>
#include <utility>

#include "engine/base/numbers/hash.h"
#include "engine/base/url.h"
#include "engine/io/http/http_text.h"
#include "engine/io/http/retry_after.h"
#include "modules/http/content_encoding.h"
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
    download_.compression = compression_of(head);
    RemoteVersion version = version_of(head);
    if (continues && !is_continuation(head, version)) {
      throw RangeRejected();
    }
    if (!continues) {
      require_usable(head);
    }
    if (decompresses()) {
      decompressor_.emplace();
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
    if (range_end_ && download_.part.size() + bytes.size() > *range_end_) {
      throw RangeRejected();
    }
    co_await download_.call.host().loop.blocking([this, &bytes] { store(bytes); });
    if (is_corrupt_) {
      reject_corrupt_body();
    }
    download_.has_received = true;
    report();
  }

  /// REQUIRES: the response has ended normally.
  AttemptEnd end() const {
    if (decompressor_ && !decompressor_->is_complete()) {
      reject_corrupt_body();
    }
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
    version.size = decompresses() ? 0 : content_length(head).value_or(0);
    version.is_resumable =
        is_encoding_resumable() && (!download_.sha256.empty() || !version.validator.empty());
    return version;
  }

  /// Some servers ignore If-Range, so the validator is compared here too. Sets the version's size.
  bool is_continuation(const HttpResponse& head, RemoteVersion& version) {
    const RemoteVersion& stored = download_.part.version();
    const std::optional<ContentRange> range =
        parse_content_range(header_or_empty(head, "content-range"));
    if (!range || range->first != download_.part.size() || !is_encoding_resumable() ||
        (stored.size != 0 && stored.size != range->total) || stored.location != version.location) {
      return false;
    }
    range_end_ = range->last + 1;
    version.size = range->total;
    return stored.validator.empty() || stored.validator == version.validator;
  }

  bool decompresses() const {
    return !download_.compression.empty() && download_.call.flag("decompress");
  }

  /// A compressed body is continued only if it is stored as it is sent, and verified.
  bool is_encoding_resumable() const {
    return download_.compression.empty() || (!download_.sha256.empty() && !decompresses());
  }

  void store(std::string_view bytes) {
    const auto append = [this](std::string_view data) { download_.part.append(data); };
    if (!decompressor_) {
      append(bytes);
    } else if (!decompressor_->write(bytes, append)) {
      is_corrupt_ = true;
    }
  }

  [[noreturn]] void reject_corrupt_body() const {
    reject(200, fmt::format("sent invalid or truncated {} data", download_.compression),
           "to store the body as it is sent, set decompress = false");
  }

  void require_usable(const HttpResponse& head) const {
    if (head.status == 206) {
      reject(head.status, "sent only a part of the file, although all of it was requested",
             "check the server and any proxy, then runbook resume");
    }
    const std::string& compression = download_.compression;
    if (!compression.empty() && download_.sha256.empty() && !download_.call.has("decompress")) {
      reject(head.status,
             fmt::format("sent Content-Encoding: {}, so the body may not be the file", compression),
             "set decompress = true, or decompress = false to store the body as it is sent");
    }
    if (decompresses() && compression != "gzip" && compression != "deflate") {
      reject(head.status,
             fmt::format("sent Content-Encoding: {}, which is not supported", compression),
             "set decompress = false, and decompress the file with a command");
    }
    const bool is_chunked = header_or_empty(head, "transfer-encoding").ends_with("hunked");
    if (download_.sha256.empty() && !is_chunked && !content_length(head)) {
      reject(head.status, "sent no Content-Length, so a truncated file would not be noticed",
             "set the sha256 option");
    }
  }

  [[noreturn]] void reject(int status, std::string_view reason, std::string hint) const {
    refuse(Code::http_status,
           fmt::format("GET {}: the server {}", shown_url(download_.request.url), reason),
           std::move(hint), {{"status", status}});
  }

  void report() {
    download_.progress.done = download_.part.size();
    download_.call.report_progress(download_.progress);
  }

  Download& download_;
  std::string url_;
  std::uint64_t total_ = 0;
  std::optional<std::uint64_t> range_end_;
  std::optional<Decompressor> decompressor_;
  bool is_corrupt_ = false;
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
  add_retry_after(error, response);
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
