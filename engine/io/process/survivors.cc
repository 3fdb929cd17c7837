#include "engine/io/process/survivors.h"

#include <errno.h>
#include <fmt/core.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <tuple>

#include "engine/base/fs/file_lock.h"
#include "engine/io/process/program.h"

namespace runbook {

using std::chrono::milliseconds;

namespace {

constexpr std::size_t kNobody = static_cast<std::size_t>(-1);

/// Returns whether an unrelated, later process has the ID of the command's group.
bool is_group_id_reused(const WatchedCommand& command) {
  const std::optional<ProcessEntry> leader = find_process(command.group);
  return leader && leader->start_time > command.announced;
}

bool is_of_group(const WatchedCommand& command, const ProcessEntry& entry) {
  return command.group != 0 && command.group == entry.group && !is_group_id_reused(command);
}

// Services live on; the commands of a run that was started within this one are that run's.
bool is_of_others(const ProcessEntry& entry, const std::string& run_id) {
  const std::vector<std::string> arguments = arguments_of(entry.pid);
  return environment_of(entry.pid, "RUNBOOK_SERVICE") ||
         (arguments.size() > 1 && arguments[1] == "__service") ||
         environment_of(entry.pid, "RUNBOOK_RUN_ID").value_or(run_id) != run_id;
}

/// As its environment describes it; nullopt if that names no command of this run.
std::optional<WatchedCommand> described_command(int pid, const std::string& run_id) {
  if (environment_of(pid, "RUNBOOK_RUN_ID") != run_id) {
    return std::nullopt;
  }
  try {
    return WatchedCommand::from_json(Json::parse(environment_of(pid, "RUNBOOK_CALL").value_or("")));
  } catch (const Json::exception&) {
    return WatchedCommand{.program = "a command"};
  }
}

using Pipes = std::vector<unsigned long long>;

// Its stdout and stderr, or what else is asked for, where these are pipes.
Pipes pipes_of(int pid, std::initializer_list<int> descriptors = {STDOUT_FILENO, STDERR_FILENO}) {
  Pipes pipes;
  for (const int descriptor : descriptors) {
    struct stat status = {};
    if (stat(fmt::format("/proc/{}/fd/{}", pid, descriptor).c_str(), &status) == 0 &&
        S_ISFIFO(status.st_mode)) {
      pipes.push_back(status.st_ino);
    }
  }
  return pipes;
}

/// Those from which this process was started. A command may have left a tmux running, and in that
/// somebody types resume: it is never ended.
std::set<int> own_ancestors(const std::vector<ProcessEntry>& entries) {
  std::map<int, int> parents;
  for (const ProcessEntry& entry : entries) {
    parents[entry.pid] = entry.parent;
  }
  std::set<int> ancestors;
  for (int pid = getpid(); parents.contains(pid) && ancestors.insert(pid).second;) {
    pid = parents.at(pid);
  }
  return ancestors;
}

/// Gives each process to its command.
class Search {
 public:
  Search(std::vector<WatchedCommand>& commands, const std::string& run_id)
      : commands_(commands),
        run_id_(run_id),
        entries_(list_processes()),
        ancestors_(own_ancestors(entries_)) {
    std::ranges::sort(entries_, {}, [](const ProcessEntry& entry) {  // parents first
      return std::pair(entry.start_time, entry.pid);
    });
  }
  /// Reads the environment of every process.
  void look_at_environments(std::optional<Ticks> unknown_since) {
    reads_environments_ = true;
    unknown_since_ = unknown_since;
  }

  std::vector<Survivor> find() {
    std::vector<Survivor> found;
    for (const ProcessEntry& entry : entries_) {
      groups_.insert(entry.group);
      if (!entry.is_alive() || ancestors_.contains(entry.pid)) {
        continue;
      }
      const std::size_t index = command_of(entry);
      if (index != kNobody) {
        owners_[entry.pid] = index;
        found.push_back({.command = index,
                         .pid = entry.pid,
                         .in_group = commands_[index].group == entry.group});
      }
    }
    for (std::size_t i = 0; i < commands_.size(); ++i) {
      // A group that was created after the processes were listed also looks hidden.
      if (is_hidden(commands_[i].group) && !is_group_id_reused(commands_[i])) {
        found.push_back({.command = i, .in_group = true});
      }
    }
    return found;
  }

 private:
  std::size_t command_of(const ProcessEntry& entry) {
    for (std::size_t i = 0; i < commands_.size(); ++i) {
      if (is_of_group(commands_[i], entry)) {
        return i;
      }
    }
    const std::pair<int, Ticks> identity{entry.pid, entry.start_time};
    for (std::size_t i = 0; i < commands_.size(); ++i) {
      if (std::ranges::find(commands_[i].apart, identity) != commands_[i].apart.end()) {
        return i;
      }
    }
    const auto parent = owners_.find(entry.parent);
    const std::size_t index = parent != owners_.end() ? parent->second : by_environment(entry);
    if (index == kNobody || is_of_others(entry, run_id_)) {
      return kNobody;
    }
    commands_[index].apart.push_back(identity);
    return index;
  }

  std::size_t by_environment(const ProcessEntry& entry) {
    std::optional<WatchedCommand> described =
        reads_environments_ ? described_command(entry.pid, run_id_) : std::nullopt;
    if (!described) {
      return kNobody;
    }
    for (std::size_t i = 0; i < commands_.size(); ++i) {
      if (commands_[i].origin.call == described->origin.call) {
        return i;
      }
    }
    if (!unknown_since_ || entry.start_time < *unknown_since_) {
      return kNobody;
    }
    if (entry.pid == entry.group) {
      described->group = entry.group;
      described->announced = entry.start_time;
      described->pipes = pipes_of(entry.pid);
    }
    commands_.push_back(std::move(*described));
    return commands_.size() - 1;
  }

  // /proc may hide the processes of other users. Where it shows a member, dead or alive, that
  // decides.
  bool is_hidden(int group) const {
    return group != 0 && !groups_.contains(group) && (kill(-group, 0) == 0 || errno == EPERM);
  }

  std::vector<WatchedCommand>& commands_;
  const std::string& run_id_;
  std::vector<ProcessEntry> entries_;
  const std::set<int> ancestors_;
  std::set<int> groups_;
  std::map<int, std::size_t> owners_;  // by pid
  bool reads_environments_ = false;
  std::optional<Ticks> unknown_since_;
};

// A reaper that only reads what somebody left behind still prints has given its lock back.
bool is_working_reaper(int pid) {
  const std::vector<std::string> arguments = arguments_of(pid);
  return arguments.size() > 2 && FileLock::holder_pid(arguments[2]) == pid;
}

milliseconds since(Ticks then) {
  const auto per_second = static_cast<Ticks>(sysconf(_SC_CLK_TCK));
  return milliseconds((ticks_since_boot() - then) * 1'000 / per_second);
}

}  // namespace

std::string pid_text(int pid) {
  const std::vector<std::string> arguments = arguments_of(pid);
  return arguments.empty() ? std::to_string(pid)
                           : fmt::format("{} ({})", pid, program_name(arguments.front()));
}

void note_descendants(std::vector<WatchedCommand>& commands, const std::string& run_id) {
  Search(commands, run_id).find();
}

std::vector<WatchedCommand> earlier_attempts(const std::string& call, const std::string& run_id,
                                             const std::set<std::string>& cut_off) {
  // "7f3a….2 path of the step": the same but for the number of the attempt, and that is smaller.
  const auto parts = [](std::string_view name) {
    const std::size_t dot = std::min(name.find('.'), name.size());
    const std::size_t space = std::min(name.find(' ', dot), name.size());
    int attempt = 0;
    std::from_chars(name.data() + std::min(dot + 1, space), name.data() + space, attempt);
    return std::tuple(name.substr(0, dot), name.substr(space), attempt);
  };
  const auto [print, path, attempt] = parts(call);
  const std::vector<ProcessEntry> entries = list_processes();
  std::set<unsigned long long> between;  // programs: "server | logger &" prints nothing to us
  for (const ProcessEntry& entry : entries) {
    const Pipes read = pipes_of(entry.pid, {STDIN_FILENO});
    between.insert(read.begin(), read.end());
  }
  const auto prints = [&between](int pid) {
    return std::ranges::any_of(pipes_of(pid), [&](auto pipe) { return !between.contains(pipe); });
  };
  std::map<std::string, WatchedCommand> found;
  for (const ProcessEntry& entry : entries) {
    std::optional<WatchedCommand> other =
        entry.is_alive() ? described_command(entry.pid, run_id) : std::nullopt;
    if (!other) {
      continue;
    }
    const std::string name = other->origin.call;
    const auto [other_print, other_path, other_attempt] = parts(name);
    if (other_print != print || other_path != path || other_attempt >= attempt) {
      continue;
    }
    if (cut_off.contains(name)) {
      found.emplace(name, std::move(*other));
    } else if (prints(entry.pid)) {
      other->origin.call.clear();  // nothing else that has its name in the environment
      found.emplace(name, std::move(*other))
          .first->second.apart.emplace_back(entry.pid, entry.start_time);
    }
  }
  std::vector<WatchedCommand> commands;
  for (auto& [name, command] : found) {
    commands.push_back(std::move(command));
  }
  return commands;
}

Survivors::Survivors(std::vector<WatchedCommand> commands, std::string run_id, milliseconds grace,
                     std::optional<Ticks> unknown_since)
    : commands_(std::move(commands)),
      run_id_(std::move(run_id)),
      grace_(grace),
      unknown_since_(unknown_since) {}

std::optional<milliseconds> Survivors::saving_grace(std::size_t index) const {
  if (commands_[index].one_signal) {
    return commands_[index].grace;
  }
  const bool is_saving = std::ranges::any_of(found_, [index](const Survivor& survivor) {
    return survivor.command == index && survivor.pid != 0 && is_saving_program(survivor.pid);
  });
  return is_saving ? std::optional<milliseconds>(kSavingGrace) : std::nullopt;
}

bool Survivors::look() {
  Search search(commands_, run_id_);
  search.look_at_environments(unknown_since_);
  found_ = search.find();
  for (Survivor& survivor : found_) {
    survivor.is_reaper =
        survivor.pid != 0 && environment_of(survivor.pid, "RUNBOOK_REAPER").has_value();
  }
  std::erase_if(found_, [](const Survivor& survivor) {
    return survivor.is_reaper && !is_working_reaper(survivor.pid);
  });
  return !found_.empty();
}

void Survivors::kill_all() {
  for (const Survivor& survivor : found_) {
    signal(survivor.command, StopLevel::kill);
  }
}

void Survivors::end() {
  std::set<std::size_t> alive;
  for (const Survivor& survivor : found_) {
    alive.insert(survivor.command);
  }
  // What appears after a signal was started to clean up: it gets the next one, but none of this
  // kind. From SIGKILL nothing is spared.
  for (const std::size_t index : alive) {
    const WatchedCommand& command = commands_[index];
    const std::optional<milliseconds> saving = saving_grace(index);
    const bool is_due =
        command.had == StopLevel::none || since(command.signalled) >= saving.value_or(grace_);
    if (command.had == StopLevel::kill) {
      signal(index, StopLevel::kill);
    } else if (is_due) {
      const bool is_last = saving && command.had != StopLevel::none;
      signal(index,
             is_last ? StopLevel::kill : static_cast<StopLevel>(static_cast<int>(command.had) + 1));
    }
    if (saving && command.had == StopLevel::interrupt) {
      deadlines_.try_emplace(index, time_of_day(*saving - since(command.signalled)));
    }
  }
}

void Survivors::signal(std::size_t index, StopLevel level) {
  WatchedCommand& command = commands_[index];
  if (command.had != level) {
    command.had = level;
    command.signalled = ticks_since_boot();
  }
  const int number = level == StopLevel::interrupt   ? SIGINT
                     : level == StopLevel::terminate ? SIGTERM
                                                     : SIGKILL;
  bool is_group_told = false;
  for (const Survivor& survivor : found_) {
    if (survivor.command != index || survivor.is_reaper || (survivor.in_group && is_group_told)) {
      continue;
    }
    is_group_told |= survivor.in_group;
    const int target = survivor.in_group ? -command.group : survivor.pid;
    kill(target, number);
    kill(target, SIGCONT);  // a stopped one would never see it
  }
}

std::string Survivors::description(std::string_view whose) const {
  std::string text = fmt::format("stopping processes of {}: pids ", whose);
  std::string_view separator;
  std::set<std::size_t> patient;
  for (const Survivor& survivor : found_) {
    const WatchedCommand& command = commands_[survivor.command];
    text += separator;
    text += pid_text(survivor.pid == 0 ? command.group : survivor.pid);
    separator = ", ";
    if (command.had == StopLevel::interrupt && deadlines_.contains(survivor.command)) {
      patient.insert(survivor.command);
    }
  }
  for (const std::size_t index : patient) {
    text += fmt::format("; {} has until {} to save its work", commands_[index].program,
                        deadlines_.at(index));
  }
  return text;
}

}  // namespace runbook
