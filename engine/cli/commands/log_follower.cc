#include "engine/cli/commands/log_follower.h"

#include <fmt/format.h>

#include <cerrno>
#include <fstream>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/journal/fold.h"
#include "engine/journal/shown_step.h"
#include "engine/step/step_log.h"
#include "engine/view/text_width.h"

namespace runbook {

namespace {

void write_log(TextStream& out, const std::string& lines) {
  out.write(out.is_terminal() ? screen_lines(lines) : lines);
}

/// Returns the next whole lines of the file, about 64 KiB of them; an empty string at its end. A
/// last line without a newline is left in `rest`.
std::string read_lines(std::istream& file, std::string& rest) {
  constexpr std::size_t kBlock = std::size_t{64} << 10;
  while (file) {
    const std::size_t known = rest.size();
    rest.resize(known + kBlock);
    file.read(rest.data() + known, kBlock);
    rest.resize(known + static_cast<std::size_t>(file.gcount()));
    const std::size_t newline = std::string_view(rest).substr(known).rfind('\n');
    if (newline != std::string_view::npos) {
      std::string lines = std::exchange(rest, rest.substr(known + newline + 1));
      lines.resize(known + newline + 1);
      return lines;
    }
  }
  return {};
}

}  // namespace

void print_log(TextStream& out, const std::filesystem::path& log) {
  std::ifstream file(log, std::ios::binary);
  const bool is_open = file.is_open();
  std::string rest;
  for (std::string lines = read_lines(file, rest); !lines.empty(); lines = read_lines(file, rest)) {
    write_log(out, lines);
    if (out.failure() != 0) {
      return;
    }
  }
  if (!is_open || file.bad()) {
    refuse(Code::file_unreadable,
           fmt::format("reading {}: {}", log.string(), std::generic_category().message(errno)));
  }
  write_log(out, rest);
}

LogFollower::LogFollower(Store& store, std::string run, std::filesystem::path logs,
                         std::string path, TextStream& out)
    : store_(store),
      run_(std::move(run)),
      logs_(std::move(logs)),
      path_(std::move(path)),
      out_(out) {}

void LogFollower::look() {
  read_events();
  for (const StepState& step : state_.steps) {
    if (is_wanted(step)) {
      begun_ = true;
      print_new(step);
    }
  }
}

// The chain is checked by whoever drives the run; a look that folds only what is new stays cheap.
void LogFollower::read_events() {
  store_.read_events(run_, state_.last,
                     [this](StoredEvent& stored) { apply(state_, decode(std::move(stored))); });
}

bool LogFollower::is_wanted(const StepState& step) const {
  return path_.empty() || step.path == path_ || step.path.starts_with(path_ + "/");
}

// In a shared store, the end of an attempt's log can arrive after the next attempt has started.
void LogFollower::print_new(const StepState& step) {
  std::vector<Log>& logs = printed_[step.index];
  const std::size_t first = store_.shared() != nullptr || logs.empty() ? 0 : logs.size() - 1;
  while (logs.size() < step.attempts) {
    logs.push_back({static_cast<std::uint32_t>(logs.size() + 1), 0});
  }
  for (std::size_t index = first; index < logs.size(); ++index) {
    print_rest(step, logs[index]);
  }
}

void LogFollower::print_rest(const StepState& step, Log& log) {
  std::ifstream file(logs_ / step_log_name(step.index + 1, step.path, log.attempt),
                     std::ios::binary);
  if (!file.seekg(static_cast<std::streamoff>(log.printed))) {
    return;
  }
  std::string rest;  // a line without a newline is still being written
  for (std::string lines = read_lines(file, rest); !lines.empty(); lines = read_lines(file, rest)) {
    log.printed += lines.size();
    std::string heading =
        fmt::format("== {} (attempt {})\n", shown_step(state_, step.path), log.attempt);
    if (heading != last_heading_) {
      out_.write(heading);
      last_heading_ = std::move(heading);
    }
    write_log(out_, lines);
  }
}

}  // namespace runbook
