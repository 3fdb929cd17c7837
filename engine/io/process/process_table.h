#pragma once
// What /proc says about processes: group, session, start time, environment.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

struct ProcessEntry {
  int pid = 0;
  char state = '?';  ///< Z and X are dead
  int parent = 0;
  int group = 0;
  int session = 0;
  unsigned long long start_time = 0;  ///< clock ticks since boot: tells a reused pid
  bool is_alive() const { return state != 'Z' && state != 'X'; }
};

/// Returns what /proc says of a process, also of a dead one that nobody has waited for; nothing if
/// there is none, or /proc hides it.
std::optional<ProcessEntry> find_process(int pid);
/// Returns all processes that /proc shows, also dead ones that nobody has waited for.
std::vector<ProcessEntry> list_processes();
/// Returns whether a process of the group lives. Where /proc hides the processes of others, dead
/// ones count, too, until somebody has waited for them.
bool is_group_alive(int group);
/// Returns a variable of the environment that a process began with. Returns nothing if it has none,
/// or may not be looked at.
std::optional<std::string> environment_of(int pid, std::string_view variable);
/// Returns the arguments that a process began with, its program first; none if it may not be looked
/// at.
std::vector<std::string> arguments_of(int pid);
/// Returns an id that the machine gets anew each time it starts; empty if it cannot be read.
const std::string& boot_id();
/// Returns the time since the machine started, in the unit of start_time.
unsigned long long ticks_since_boot();

}  // namespace runbook
