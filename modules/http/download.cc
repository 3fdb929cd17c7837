#include "modules/http/download.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <exception>
#include <filesystem>
#include <optional>
#include <utility>

#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/url.h"
#include "engine/io/http/http_headers.h"
#include "engine/io/http/http_text.h"
#include "engine/io/http/http_url.h"
#include "engine/io/http/retry_after.h"
#include "modules/fs/change.h"
#include "modules/fs/checksum.h"
#include "modules/fs/description.h"
#include "modules/fs/look.h"
#include "modules/fs/overlay.h"
#include "modules/fs/preview.h"
#include "modules/http/description.h"
#include "modules/http/download_attempt.h"
#include "modules/http/partial_file.h"
#include "modules/http/request.h"

namespace runbook::http {

namespace {

constexpr int kMostFailuresWithoutProgress = 3;
constexpr std::chrono::milliseconds kRetryDelay{500};
constexpr std::chrono::seconds kLongestRetryDelay{60};
constexpr std::chrono::milliseconds kLockInterval{100};

std::string read_sha256(const Call& call) {
  if (!call.has("sha256")) {
    return {};
  }
  std::string text = call.text("sha256");
  std::ranges::transform(text, text.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  if (text.starts_with("sha256:")) {
    text.erase(0, text.find(':') + 1);
  }
  text.erase(text.find_last_not_of(" \r\n") + 1);
  if (text.size() != 64 || !std::ranges::all_of(text, is_hex_digit)) {
    refuse(Code::option_invalid, "http.download: sha256 must be 64 hexadecimal digits",
           "use the first column of the output of sha256sum");
  }
  return text;
}

std::optional<int> read_mode(const Call& call) {
  if (!call.has("mode")) {
    return std::nullopt;
  }
  try {
    return files::parse_mode(call.text("mode"));
  } catch (const Error&) {  // its message names fs.write
    refuse(Code::option_invalid, "http.download: mode must be an octal string such as \"0644\"");
  }
}

HttpRequest read_download_request(Call& call) {
  HttpRequest request = read_request(call, "GET", call.host().root.string());
  parse_origin(request.url);
  for (const char* name : {"range", "if-range", "accept-encoding"}) {
    if (has_header(request.headers, name)) {
      refuse(Code::option_invalid, fmt::format("http.download sets the {} header itself", name),
             "remove it from the headers option");
    }
  }
  request.headers.emplace_back("Accept-Encoding", "identity");
  request.timeout = std::chrono::days(20);  // close to the most that libcurl accepts
  request.stall_timeout = call.duration_or("stall_timeout", request.stall_timeout);
  request.max_bytes = std::size_t{4} << 20;  // of an error page
  return request;
}

/// With a checksum, data from any URL may be continued, such as a signed URL that was renewed.
/// Without one, nothing would detect data lost in a power failure, so a reboot discards it.
std::string download_identity(const std::string& url, const std::string& sha256) {
  if (!sha256.empty()) {
    return sha256;
  }
  const UrlParts parts = split_url(url);
  return to_hex(runbook::sha256(fmt::format("{} {} {} {} {} {}", parts.scheme, parts.host,
                                            parts.port, parts.path, parts.query,
                                            read_file("/proc/sys/kernel/random/boot_id"))));
}

/// Returns the file's checksum if it is `sha256`. Replacing a file needs no permission to read it.
Task<std::optional<files::Checksum>> matching_file(Call& call, std::filesystem::path path,
                                                   std::string sha256) {
  if (sha256.empty()) {
    co_return std::nullopt;
  }
  try {
    const files::Checksum found = co_await files::current_checksum(call, path);
    if (found.sha256 == sha256) {
      co_return found;
    }
  } catch (const Error& error) {
    if (error.code != Code::file_not_found && error.code != Code::file_unreadable) {
      throw;
    }
  }
  co_return std::nullopt;
}

Json download_result(const Call& call, std::uint64_t size, const std::string& sha256,
                     bool changed) {
  return {{"path", call.text("path")}, {"size", size}, {"sha256", sha256}, {"changed", changed}};
}

/// Returns whether the mode had to be changed.
bool apply_mode(const std::filesystem::path& path, std::optional<int> mode) {
  struct stat status {};
  if (!mode ||
      (::stat(path.c_str(), &status) == 0 && static_cast<int>(status.st_mode & 07777U) == *mode)) {
    return false;
  }
  if (::chmod(path.c_str(), static_cast<mode_t>(*mode)) != 0) {
    files::fail(Code::file_unwritable, path, "setting the mode of", errno);
  }
  return true;
}

/// Returns the call's result if the destination already has this content, and otherwise null.
Task<Json> keep_if_current(Call& call, std::filesystem::path path, std::string sha256) {
  const std::optional<files::Checksum> found = co_await matching_file(call, path, sha256);
  if (!found) {
    co_return Json();
  }
  const std::optional<int> mode = read_mode(call);
  bool changed = false;
  co_await call.host().loop.blocking([&] { changed = apply_mode(path, mode); });
  call.log(Stream::err, files::described_path(call, "path") + " is up to date");
  co_return download_result(call, found->size.value_or(0), sha256, changed);
}

/// Returns whether it had to wait.
Task<bool> lock_partial_file(Call& call, PartialFile& part) {
  for (int tries = 0;; ++tries) {
    bool is_locked = false;
    co_await call.host().loop.blocking([&] { is_locked = part.try_lock(); });
    if (is_locked) {
      if (tries > 1) {
        call.waits({}, 0);
      }
      co_return tries > 0;
    }
    if (tries == 1) {
      call.waits("another download is writing " + files::described_path(call, "path"), 0);
    }
    co_await call.host().loop.sleep(kLockInterval, call.cancel());
  }
}

Task<void> discard_data(Download& download) {
  co_await download.call.host().loop.blocking([&download] { download.part.restart({}); });
  download.is_joined = false;
}

[[noreturn]] void throw_transfer_error(const Download& download, Error error) {
  if (error.code == Code::http_timed_out || error.code == Code::http_request_lost) {
    error.hint = download.part.size() > 0 && download.part.version().is_resumable
                     ? "to continue the download: runbook resume"
                     : "to start the download again: runbook resume";
  }
  if (error.code == Code::http_timed_out) {
    error.hint += "; for a slow server, raise the stall_timeout or connect_timeout option";
  }
  if (error.code == Code::http_too_large) {
    error.hint = "the server sent a large error page instead of the file; check the URL";
  }
  throw error.with_effect(EffectDone::none);
}

/// Makes requests until the partial file is complete. A transfer that has begun is retried for as
/// long as it gets further than before.
Task<void> receive_file(Download& download) {
  const PartialFile& part = download.part;
  std::uint64_t furthest = 0;
  for (int failures = 0;;) {
    if (part.size() > 0 && !part.version().is_resumable) {
      co_await discard_data(download);
    }
    std::optional<Error> failure;
    AttemptEnd end = AttemptEnd::incomplete;
    try {
      end = co_await attempt_download(download);
    } catch (const Error& error) {
      failure = error;
    }
    if (end == AttemptEnd::complete) {
      co_return;
    }
    if (end == AttemptEnd::rejected) {
      download.call.log(Stream::err, "the server cannot continue the partial file; starting again");
      co_await discard_data(download);
    }
    if (!failure) {
      continue;
    }
    failures = part.size() > furthest ? 0 : failures + 1;
    furthest = std::max(furthest, part.size());
    if (!failure->transient || !download.has_received || failures == kMostFailuresWithoutProgress) {
      throw_transfer_error(download, *failure);
    }
    download.call.log(Stream::err,
                      fmt::format("{}; retrying after {} bytes", failure->message, part.size()));
    const std::chrono::milliseconds requested =
        std::min(requested_backoff(*failure), kLongestRetryDelay);
    const std::chrono::milliseconds delay = std::max(kRetryDelay * failures, requested);
    co_await download.call.host().loop.sleep(delay, download.call.cancel());
  }
}

/// Returns an empty string for the default hint.
std::string checksum_hint(const Download& download) {
  if (download.compression.empty()) {
    return {};
  }
  const bool decompresses = download.call.flag("decompress");
  return fmt::format(
      "the server sent Content-Encoding: {}. If the checksum is that of the {} data, set "
      "decompress = {}",
      download.compression, decompresses ? "compressed" : "decompressed", !decompresses);
}

Task<void> receive_verified_file(Download& download) {
  const PartialFile& part = download.part;
  if (part.size() > 0 && part.sha256() == download.sha256) {
    co_return;
  }
  co_await receive_file(download);
  if (download.sha256.empty() || part.sha256() == download.sha256) {
    co_return;
  }
  if (download.is_joined) {
    download.call.log(Stream::err, "the continued file has a different checksum; starting again");
    co_await discard_data(download);
    co_await receive_file(download);
  }
  const std::string actual = part.sha256();
  const std::uint64_t size = part.size();
  if (actual != download.sha256) {
    co_await discard_data(download);
    const Json detail = {{"expected", download.sha256}, {"actual", actual}, {"size", size}};
    refuse(Code::checksum_mismatch,
           fmt::format("{} ({} bytes) has the SHA-256 {}, but {} was expected; {} was not changed",
                       shown_url(download.request.url), size, actual, download.sha256,
                       files::described_path(download.call, "path")),
           checksum_hint(download), detail);
  }
}

Task<void> receive_with_progress(Download& download) {
  download.progress.unit = WorkProgress::Unit::bytes;
  download.progress.kept = download.part.size();
  std::exception_ptr failure;
  try {
    co_await receive_verified_file(download);
  } catch (...) {
    failure = std::current_exception();
  }
  download.progress.kept = std::min(download.progress.kept, download.progress.done);
  download.progress.has_ended = true;
  download.call.report_progress(download.progress);
  if (failure) {
    std::rethrow_exception(failure);
  }
}

Task<Json> download_file(Call& call) {
  const std::string expected = read_sha256(call);
  const std::optional<int> mode = read_mode(call);
  const HttpRequest request = read_download_request(call);
  const bool parents = call.flag("parents");
  std::filesystem::path path = call.text("path");
  std::string identity;
  Loop& loop = call.host().loop;
  co_await loop.blocking([&] {
    path = download_destination(path);
    identity = download_identity(request.url, expected);
    if (parents) {
      files::make_directory(path.parent_path());
    }
  });
  Json result = co_await keep_if_current(call, path, expected);
  if (!result.is_null()) {
    co_return result;
  }
  PartialFile part(path);
  const bool has_waited = co_await lock_partial_file(call, part);
  if (has_waited) {
    result = co_await keep_if_current(call, path, expected);
    if (!result.is_null()) {
      co_return result;
    }
  }
  co_await part.load(call, identity);
  if (part.size() > 0) {
    call.log(Stream::err, fmt::format("continuing after {} bytes", part.size()));
  }
  Download state{call, part, request, expected, identity};
  co_await receive_with_progress(state);
  const std::string actual = part.sha256();
  call.log(Stream::err, fmt::format("GET {}: {} bytes, SHA-256 {}", shown_url(request.url),
                                    part.size(), actual));
  if (expected.empty()) {
    result = co_await keep_if_current(call, path, actual);
    if (!result.is_null()) {
      co_await discard_data(state);
      co_return result;
    }
  }
  co_await loop.blocking([&part, &mode] { part.commit(mode); });
  co_return download_result(call, part.size(), actual, true);
}

}  // namespace

Task<Json> download(Call& call) {
  Json result = co_await download_file(call);
  co_await call.record_file(call.text("path"));
  co_return result;
}

std::string describe_download(Call& call) {
  return fmt::format("{} to {}", describe_request(call, "download"),
                     files::described_path(call, "path"));
}

Task<Preview> preview_download(Call& call) {
  const std::string expected = read_sha256(call);
  const std::filesystem::path path = call.text("path");
  read_mode(call);
  read_download_request(call);
  files::Node file;
  co_await files::with_overlay(call, [&](files::Overlay& overlay) {
    file = overlay.resolve(path, files::Follow::yes).node;
  });
  const bool may_be_current = file.type == files::Node::Type::file &&
                              (expected.empty() || (file.is_download && file.sha256.empty()));
  std::optional<files::Checksum> current;
  if (!may_be_current) {
    current = co_await matching_file(call, path, expected);
  }
  if (!current) {
    file = {.type = files::Node::Type::file, .is_download = true, .sha256 = expected};
  }
  Preview preview = co_await files::preview_file(call, file);
  if (!expected.empty()) {
    preview.result["sha256"] = expected;
  }
  preview.is_complete = current && current->size;
  if (preview.is_complete) {
    preview.result["size"] = *current->size;
  }
  if (may_be_current) {
    preview.verdict = Preview::Verdict::unknown;
    preview.note = "the file exists, and only a checksum can tell whether it would change";
    preview.result.erase("changed");
  }
  co_return preview;
}

}  // namespace runbook::http
