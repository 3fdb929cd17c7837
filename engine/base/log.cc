#include "engine/base/log.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <spdlog/logger.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string>

#include <boost/algorithm/string/case_conv.hpp>
#include <spdlog/sinks/stdout_sinks.h>

#include "engine/base/text/shown_text.h"

namespace runbook {

namespace {

constexpr std::size_t kLongestLogMessage = 2'000;

spdlog::level::level_enum read_log_level() {
  const char* variable = std::getenv("RUNBOOK_LOG");
  if (variable == nullptr || *variable == '\0') {
    return spdlog::level::off;
  }
  const std::string name = boost::to_lower_copy(std::string(variable));
  const spdlog::level::level_enum level = spdlog::level::from_str(name);  // off if unknown
  if (level == spdlog::level::off && name != "off") {
    fmt::print(stderr, "warning: ignoring RUNBOOK_LOG={}: use debug, warning or off\n",
               one_line(variable));
  }
  return level;
}

spdlog::level::level_enum log_level() {
  static const spdlog::level::level_enum level = read_log_level();
  return level;
}

std::FILE* open_log_stream() {
  const char* path = std::getenv("RUNBOOK_LOG_FILE");
  if (path == nullptr || *path == '\0') {
    return stderr;
  }
  // spdlog's file sink would create a world-readable file that child processes inherit.
  const int descriptor = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  std::FILE* file = descriptor < 0 ? nullptr : fdopen(descriptor, "a");
  if (file == nullptr) {
    const char* reason = std::strerror(errno);
    fmt::print(stderr, "warning: cannot open RUNBOOK_LOG_FILE {}: {}; logging to stderr\n",
               one_line(path), reason);
    return stderr;
  }
  return file;
}

std::FILE* log_stream() {
  static std::FILE* const stream = open_log_stream();
  return stream;
}

spdlog::logger make_logger() {
  using Sink = spdlog::sinks::stdout_sink_base<spdlog::details::console_mutex>;
  spdlog::logger logger("runbook", std::make_shared<Sink>(log_stream()));
  logger.set_level(log_level());
  logger.set_pattern("%Y-%m-%dT%H:%M:%S.%eZ [%l] %v", spdlog::pattern_time_type::utc);
  return logger;
}

void write_log(spdlog::level::level_enum level, std::string_view message) {
  if (level < log_level()) {
    return;
  }
  static spdlog::logger logger = make_logger();
  logger.log(level, spdlog::string_view_t(one_line(message, kLongestLogMessage)));
}

}  // namespace

bool is_debug_logging() {
  return log_level() <= spdlog::level::debug;
}

bool is_debug_logging_to_stderr() {
  return is_debug_logging() && log_stream() == stderr;
}

void log_debug(std::string_view message) {
  write_log(spdlog::level::debug, message);
}

void log_warning(std::string_view message) {
  write_log(spdlog::level::warn, message);
}

}  // namespace runbook
