#include "engine/step/step_log.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "engine/base/log.h"
#include "engine/base/path.h"

namespace runbook {

std::string step_log_name(std::size_t ordinal, std::string_view path, std::uint32_t attempt) {
  return fmt::format("{:04}-{}.{}.log", ordinal, path_slug(path), attempt);
}

std::string ended_with_session(const std::filesystem::path& log) {
  constexpr std::string_view kStream = " end ";
  std::ifstream file(log);
  std::string ended;
  for (std::string line; std::getline(file, line);) {
    const std::size_t at = line.find(' ');
    if (at != std::string::npos && at == line.find(kStream)) {
      ended = line.substr(at + kStream.size());
    }
  }
  return ended;
}

StepLogs::StepLogs(std::filesystem::path folder, const Redactor& redactor, Clock& clock)
    : folder_(std::move(folder)), redactor_(redactor), clock_(clock) {}

void StepLogs::write(std::size_t ordinal, std::string_view path, std::uint32_t attempt,
                     std::string_view stream, std::string_view line) {
  write_masked(ordinal, path, attempt, stream, redactor_.redact(line) + '\n');
}

void StepLogs::write_masked(std::size_t ordinal, std::string_view path, std::uint32_t attempt,
                            std::string_view stream, std::string_view lines) {
  if (folder_.empty()) {
    return;
  }
  Open& log = open_[ordinal];
  if (!log.file.valid() || log.attempt != attempt) {
    make_private_directory(folder_);
    const std::filesystem::path name = file(ordinal, path, attempt);
    log = {attempt,
           FileDescriptor(::open(name.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600))};
  }
  const std::string prefix = fmt::format("{} {} ", format_timestamp(clock_.now()), stream);
  std::string text;
  text.reserve(2 * lines.size());
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    text.append(prefix).append(line).push_back('\n');
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
  }
  if (::write(log.file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size()) &&
      !complained_) {
    complained_ = true;
    log_warning(fmt::format("cannot write step logs in {}", folder_.string()));
  }
}

std::filesystem::path StepLogs::file(std::size_t ordinal, std::string_view path,
                                     std::uint32_t attempt) const {
  return folder_.empty() ? folder_ : folder_ / step_log_name(ordinal, path, attempt);
}

void StepLogs::close(std::size_t ordinal) {
  open_.erase(ordinal);
}

}  // namespace runbook
