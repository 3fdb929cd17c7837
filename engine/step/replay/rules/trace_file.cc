#include "engine/step/replay/rules/trace_file.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/valid_text.h"

namespace runbook::replay {
namespace {

constexpr const char* kTraceFolder = "attempts";
constexpr std::size_t kTraceFileBytes = std::size_t{128} << 10;
constexpr std::size_t kLargestTraceFile = std::size_t{1} << 30;

[[noreturn]] void reject_write(const std::filesystem::path& path) {
  refuse(Code::file_unwritable,
         fmt::format("cannot write {}: {}", path.string(), std::strerror(errno)));
}

/// Returns false if the file does not exist.
bool remove_trace_file(const std::filesystem::path& path) {
  const bool is_removed = ::unlink(path.c_str()) == 0;
  if (!is_removed && errno != ENOENT) {
    reject_write(path);
  }
  return is_removed;
}

}  // namespace

TraceFile::TraceFile(const std::filesystem::path& run_folder, std::string id, const StateKeys* keys)
    : folder_(run_folder / kTraceFolder), id_(std::move(id)), keys_(keys) {}

std::filesystem::path TraceFile::path_of(std::size_t file) const {
  return folder_ / fmt::format("{}.{}", id_, file);
}

std::string TraceFile::decrypted(std::string_view line) const {
  if (keys_ == nullptr) {
    return std::string(line);
  }
  const std::string bytes = from_base64(line);
  std::optional<std::string> plain = keys_->decrypt(bytes, fmt::format("trace {} {}", id_, lines_));
  if (!plain) {
    keys_->reject(bytes, "the record");
  }
  return *std::move(plain);
}

Trace TraceFile::load(std::size_t least_lines) {
  Trace trace;
  lines_ = 0;
  room_ = 0;
  std::error_code absent;
  for (files_ = 0; std::filesystem::exists(path_of(files_), absent); ++files_) {
    const std::string content = read_file(path_of(files_), kLargestTraceFile);
    // After a power failure, data that was not synced can read as zeros.
    std::string_view rest = std::string_view(content).substr(0, content.find('\0'));
    for (std::size_t end = rest.find('\n'); end != std::string_view::npos; end = rest.find('\n')) {
      const std::string line = decrypted(rest.substr(0, end));
      try {
        for (const Json& record : Json::parse(line)) {
          trace.apply(record);
        }
      } catch (const std::exception&) {  // its message may quote the content
        refuse(Code::file_unreadable, fmt::format("{} is damaged", path_of(files_).string()));
      }
      ++lines_;
      rest.remove_prefix(end + 1);
    }
  }
  if (lines_ < least_lines) {
    refuse(Code::file_not_found, fmt::format("{} is missing or incomplete", path_of(0).string()));
  }
  return trace;
}

void TraceFile::append(const Json& records) {
  std::string line = valid_json(records).text();
  if (keys_ != nullptr) {
    line = to_base64(keys_->encrypt(line, fmt::format("trace {} {}", id_, lines_)));
  }
  line += '\n';
  const bool is_new = room_ == 0;
  if (is_new) {
    make_private_directory(folder_);
  }
  const std::filesystem::path path = path_of(is_new ? files_ : files_ - 1);
  const FileDescriptor file(::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600));
  if (!file.valid()) {
    reject_write(path);
  }
  if (is_new) {
    ++files_;
    room_ = kTraceFileBytes;
  }
  for (std::string_view rest = line; !rest.empty();) {
    const ssize_t written = ::write(file.get(), rest.data(), rest.size());
    if (written < 0) {
      room_ = 0;
      reject_write(path);
    }
    rest.remove_prefix(static_cast<std::size_t>(written));
  }
  room_ -= std::min(room_, line.size());
  ++lines_;
}

std::vector<std::filesystem::path> TraceFile::unsynced_paths(std::size_t synced_files) const {
  std::vector<std::filesystem::path> paths;
  for (std::size_t file = std::max<std::size_t>(synced_files, 1) - 1; file < files_; ++file) {
    paths.push_back(path_of(file));
  }
  if (synced_files < files_) {
    paths.push_back(folder_);
  }
  if (synced_files == 0) {
    paths.push_back(folder_.parent_path());
  }
  return paths;
}

void sync_paths(const std::vector<std::filesystem::path>& paths) {
  for (const std::filesystem::path& path : paths) {
    const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.valid() || ::fdatasync(file.get()) != 0) {
      reject_write(path);
    }
  }
}

bool has_traces(const std::filesystem::path& run_folder) {
  return !run_folder.empty() && ::access((run_folder / kTraceFolder).c_str(), F_OK) == 0;
}

void remove_trace(const std::filesystem::path& run_folder, const std::string& id) {
  std::size_t file = 0;
  while (remove_trace_file(run_folder / kTraceFolder / fmt::format("{}.{}", id, file))) {
    ++file;
  }
}

void remove_traces(const std::filesystem::path& run_folder,
                   const std::function<bool(const std::string& id)>& is_needed) {
  for (const std::string& name : glob_files(run_folder / kTraceFolder, "*")) {
    if (!is_needed(name.substr(0, name.find('.')))) {
      remove_trace_file(run_folder / kTraceFolder / name);
    }
  }
}

}  // namespace runbook::replay
