#include "engine/io/process/unstoppable.h"

#include <fmt/format.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/path.h"
#include "engine/io/process/process_table.h"
#include "engine/io/process/survivors.h"
#include "engine/io/process/watched_command.h"

namespace runbook {
namespace {

std::vector<WatchedCommand>& interrupted_groups() {
  thread_local std::vector<WatchedCommand> commands;
  std::erase_if(commands, [](const WatchedCommand& command) {
    return kill(-command.group, 0) != 0 && errno == ESRCH;
  });
  return commands;
}

}  // namespace

void note_interrupted_group(const ProcessSpec& spec, int group) {
  WatchedCommand& command = interrupted_groups().emplace_back(WatchedCommand::of(spec));
  command.group = group;
  command.announced = ticks_since_boot();
}

std::string unstoppable_processes(std::string_view step) {
  std::vector<WatchedCommand> commands = interrupted_groups();
  std::erase_if(commands, [step](const WatchedCommand& command) {
    const std::string_view call = command.origin.call;
    return !is_under(call.substr(call.find(' ') + 1), step);
  });
  if (commands.empty()) {
    return {};
  }
  Survivors survivors(std::move(commands), "", std::chrono::milliseconds(0), std::nullopt);
  survivors.look();
  std::vector<std::string> names;
  std::set<int> targets;
  for (const Survivor& survivor : survivors.found()) {
    const int group = survivors.commands()[survivor.command].group;
    const bool is_hidden = survivor.pid == 0;
    if (kill(is_hidden ? -group : survivor.pid, 0) != 0 && errno == EPERM) {
      names.push_back(pid_text(is_hidden ? group : survivor.pid));
      targets.insert(survivor.in_group ? -group : survivor.pid);
    }
  }
  if (names.empty()) {
    return {};
  }
  return fmt::format(
      "an interrupted command is still running as another user: pids {}. To end it: sudo kill -- "
      "{}",
      fmt::join(names, ", "), fmt::join(targets, " "));
}

}  // namespace runbook
