#include "engine/store/postgres/run_logs.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/identity.h"
#include "engine/store/postgres/run_directory.h"

namespace runbook::postgres {
namespace {

constexpr std::uint64_t kLogBatchBytes = std::uint64_t{512} << 10;  // a renewal waits for it
constexpr std::uint64_t kMostLogBytes = std::uint64_t{256} << 20;

/// Returns up to `size` bytes; none if the file cannot be read now.
std::string read_log_range(const std::filesystem::path& path, std::uint64_t start,
                           std::uint64_t size) {
  const FileDescriptor file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  std::string bytes(size, '\0');
  const ssize_t count = pread(file.get(), bytes.data(), bytes.size(), static_cast<off_t>(start));
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  return bytes;
}

std::uint64_t local_size(const std::filesystem::path& path) {
  std::error_code absent;
  const std::uintmax_t size = std::filesystem::file_size(path, absent);
  return absent ? 0 : size;
}

void write_log_parts(Connection& connection, const std::filesystem::path& folder,
                     const std::string& run, const Array& ids) {
  mark_shared_directory(folder);
  make_private_directory(folder / "logs");
  Result parts = connection.query(
      "SELECT name, start, data FROM runbook.log_part WHERE run = $1 AND id = ANY ($2) ORDER BY id",
      run, ids);
  while (parts.next()) {
    const std::filesystem::path path =
        folder / "logs" / std::filesystem::path(parts.text(0)).filename();
    const FileDescriptor file(open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    const std::string_view data = parts.view(2);
    if (!file.valid() || pwrite(file.get(), data.data(), data.size(), parts.integer(1)) !=
                             static_cast<ssize_t>(data.size())) {
      throw Error(Code::file_unwritable,
                  fmt::format("cannot write {}: {}", path.string(), std::strerror(errno)));
    }
  }
}

}  // namespace

void LogUpload::load(Connection& connection, const std::string& run) {
  Result rows = connection.query(
      "SELECT name, max(start + length(data)) FROM runbook.log_part WHERE run = $1 GROUP BY name",
      run);
  while (rows.next()) {
    sizes_[rows.text(0)] = static_cast<std::uint64_t>(rows.integer(1));
  }
}

bool LogUpload::collect(Changes& changes) {
  std::uint64_t budget = kLogBatchBytes;
  std::error_code absent;  // no step has printed anything
  for (std::filesystem::directory_iterator log(logs_, absent), end; log != end;
       log.increment(absent)) {
    const std::string name = log->path().filename();
    std::uint64_t& stored = sizes_[name];
    const std::uint64_t size = std::min(local_size(log->path()), kMostLogBytes);
    if (size <= stored) {
      continue;
    }
    std::string data = read_log_range(log->path(), stored, std::min(size - stored, budget));
    if (data.empty()) {
      continue;
    }
    budget -= data.size();
    if (stored + data.size() == kMostLogBytes) {
      data += fmt::format("\nrunbook: the database keeps 256 MiB of a log; the rest is in {}:{}\n",
                          host_name(), log->path().string());
    }
    changes.add_record("logs", {{"name", changes.add_content(name)},
                                {"start", stored},
                                {"data", changes.add_content(data)}});
    stored += data.size();
    if (budget == 0) {
      return true;
    }
  }
  return false;
}

std::int64_t download_logs(Connection& connection, const std::filesystem::path& folder,
                           const std::string& run, std::int64_t after) {
  Result parts = connection.query(
      "SELECT id, name, start, length(data) FROM runbook.log_part WHERE run = $1 AND id > $2"
      " ORDER BY id",
      run, after);
  Array ids = Array::of_integers();
  std::uint64_t bytes = 0;
  while (parts.next()) {
    after = parts.integer(0);
    const auto end = static_cast<std::uint64_t>(parts.integer(2) + parts.integer(3));
    if (end <= local_size(folder / "logs" / parts.text(1))) {
      continue;
    }
    ids.add(after);
    bytes += static_cast<std::uint64_t>(parts.integer(3));
    if (bytes >= kLogBatchBytes) {
      write_log_parts(connection, folder, run, std::exchange(ids, Array::of_integers()));
      bytes = 0;
    }
  }
  if (bytes > 0) {
    write_log_parts(connection, folder, run, ids);
  }
  return after;
}

std::uint64_t stored_log_size(Connection& connection, const std::string& run,
                              const std::string& name) {
  Result last = connection.query(
      "SELECT start + length(data) FROM runbook.log_part WHERE run = $1 AND name = $2"
      " ORDER BY start DESC LIMIT 1",
      run, Bytea{name});
  return last.next() ? static_cast<std::uint64_t>(last.integer(0)) : 0;
}

std::string read_stored_log(Connection& connection, const std::string& run, const std::string& name,
                            std::uint64_t from, std::uint64_t to) {
  // substr() clips a range that starts before a part's first byte.
  Result parts = connection.query(
      "SELECT substr(data, ($3 - start + 1)::integer, ($4 - $3)::integer) FROM runbook.log_part"
      " WHERE run = $1 AND name = $2 AND start < $4 AND start >= (SELECT max(start)"
      "  FROM runbook.log_part WHERE run = $1 AND name = $2 AND start <= $3) ORDER BY start",
      run, Bytea{name}, from, to);
  std::string bytes;
  while (parts.next()) {
    bytes += parts.view(0);
  }
  if (bytes.size() != to - from) {
    throw Error(Code::file_unreadable,
                fmt::format("the database lacks a part of the log {} of run {}", name, run));
  }
  return bytes;
}

}  // namespace runbook::postgres
