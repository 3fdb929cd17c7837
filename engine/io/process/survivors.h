#pragma once
// Who of the commands of a dead engine still runs, and their end: each gets the signals that it can
// bear, those it had before not again.

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/io/process/process_table.h"
#include "engine/io/process/watched_command.h"

namespace runbook {

struct Survivor {
  std::size_t command = 0;  ///< its index
  int pid = 0;              ///< 0: its whole group, which /proc does not show
  bool in_group = false;
  bool is_reaper = false;  ///< of a run started within this one: it ends by itself
};

/// Returns "4133 (python3)"; the number alone if the process is gone.
std::string pid_text(int pid);

/// Looks for descendants that left the group of their command, and remembers them there: their
/// parents may end before them, and nothing else tells whose they are.
void note_descendants(std::vector<WatchedCommand>& commands, const std::string& run_id);

/// Returns what earlier attempts of a call have left and must not run beside it: all processes of
/// those in `cut_off`; of others only what still writes to their pipes, as no daemon does.
std::vector<WatchedCommand> earlier_attempts(const std::string& call, const std::string& run_id,
                                             const std::set<std::string>& cut_off);

/// Finds what is left of commands, and ends it.
class Survivors {
 public:
  /// Takes `commands`, of which look() finds what is left. Processes that only their environment
  /// tells count if they are of a call in `commands`, or began after `unknown_since`, when nobody
  /// could write them down. `grace` lies between INT, TERM and KILL.
  Survivors(std::vector<WatchedCommand> commands, std::string run_id,
            std::chrono::milliseconds grace, std::optional<Ticks> unknown_since);

  /// Looks who still runs. Returns false if nobody does.
  bool look();
  /// Sends those that look() has found the signals that are due.
  void end();
  /// Sends SIGKILL to those that look() has found, whatever grace period is left.
  void kill_all();
  const std::vector<Survivor>& found() const { return found_; }
  const std::vector<WatchedCommand>& commands() const { return commands_; }
  /// Returns what is waited for, for people: "ends processes of the previous session: pids 4133
  /// (python3)". `whose`: "the previous session". REQUIRES: look() has found somebody.
  std::string description(std::string_view whose) const;

 private:
  void signal(std::size_t index, StopLevel level);
  /// How long it may take to save its work; nullopt if it bears more than one signal.
  std::optional<std::chrono::milliseconds> saving_grace(std::size_t index) const;

  std::vector<WatchedCommand> commands_;
  std::string run_id_;
  std::chrono::milliseconds grace_;
  std::optional<Ticks> unknown_since_;
  std::vector<Survivor> found_;
  std::map<std::size_t, std::string> deadlines_;  // of those that get one signal: a time of day
};

}  // namespace runbook
