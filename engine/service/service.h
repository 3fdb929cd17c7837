#pragma once
// Services: background processes that a run starts, watches and can stop, and that outlive the
// engine. Each has a supervisor, this program again, which takes the lock
// runs/<id>/services/<name>.lock before it executes the service. It writes the log and how the
// service ended, and talks to the engine through files only.

#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/io/loop.h"

namespace runbook {

/// A service that is to run. The journal has it as JSON ({argv, cwd, env, port, restart, grace_ms,
/// pid, start_time, boot}), with secrets as references.
struct ServiceSpec {
  std::string name;
  std::vector<std::string> argv;  ///< never empty
  std::string cwd;                ///< absolute
  std::vector<std::pair<std::string, std::string>> env;
  int port = 0;                   ///< chosen; 0 = it has none
  std::string restart = "never";  ///< "never" | "on-resume" (restarted at resume if gone) |
                                  ///< "always" (also by its supervisor: after 1 s, growing to 30 s)
  std::chrono::milliseconds grace{10'000};
  std::vector<std::string> unset{};  ///< inherited environment variables to remove
};

/// A grace for Services::stop(): the one with which the service was started, but at least
/// `shortest`, which must be positive.
constexpr std::chrono::milliseconds own_grace(
    std::chrono::milliseconds shortest = std::chrono::seconds{10}) {
  return -shortest;
}

struct ServiceStatus {
  bool running = false;
  bool supervised = false;  ///< its supervisor lives: it runs, is about to, or will be restarted
  int pid = 0;              ///< of the service itself; stays after its end
  std::string start_time;   ///< /proc/<pid>/stat field 22, with boot id: tells a reused pid
  std::string boot;
  std::optional<int> exit, signal;  ///< if it ended, unless its supervisor was killed
  Timestamp since = 0;              ///< started, or ended
};

/// The services of one run. What takes a name throws Error(option_invalid) if it cannot be that of
/// a service, but for choose_port(). The functions that the run sets may be empty.
class Services {
 public:
  /// Keeps the files of its services in `run_folder`/services. `program` is an executable whose
  /// main() knows the command `__service`.
  Services(Loop& loop, std::filesystem::path run_folder, std::string run_id,
           std::filesystem::path program = "/proc/self/exe");
  ~Services();
  Services(const Services&) = delete;
  Services& operator=(const Services&) = delete;

  /// Starts a service, and returns its status once it executes. What an earlier one of its name has
  /// left behind is killed first. Throws Error(program_not_found | spawn_failed | option_invalid |
  /// file_unwritable), and Error(service_running) if that one runs in another container. REQUIRES:
  /// none of its name is running (make_room()).
  Task<ServiceStatus> start(ServiceSpec spec);
  /// Called by start(): returns the name and value of every secret of the run, for the service's
  /// log.
  std::function<std::vector<std::pair<std::string, std::string>>()> secrets;
  /// Awaited by stop() before it acts: the run records that it needs the service no more. Else a
  /// resume after a crash would ask for it.
  std::function<Task<void>(std::string name)> on_stopping;
  /// Called by start() and stop() when it happened: the run records service.started and
  /// service.ended.
  std::function<void(const ServiceSpec& spec, const ServiceStatus& status)> on_started;
  std::function<void(const std::string& name, const ServiceStatus& status)> on_ended;

  /// Set by a dry run, whose services must not outlive it even if it is killed.
  bool end_with_this_process = false;

  /// Returns whether the run still needs the service: its start was not forgotten by a rewind or
  /// --rerun.
  std::function<bool(const std::string& name)> is_needed;
  /// Returns the port that a service of this name had; 0 if it had none.
  std::function<int(const std::string& name)> last_port;
  /// Called if another program has that port. Throws if steps were done that know it.
  std::function<void(const std::string& name, int port)> on_port_taken;

  /// Ends what a forgotten service of this name has left running, before a new one starts. Throws
  /// Error(service_running) if the run rests on it.
  Task<void> make_room(std::string name);
  /// Returns a port for port = "auto": the one that a service of this name had, if it is free, else
  /// another. Throws what on_port_taken does, and Error(spawn_failed) if no port is free.
  int choose_port(const std::string& name) const;

  /// Tells on_started of a service that a dead session started unrecorded. REQUIRES: it runs.
  void adopt(const ServiceSpec& spec);

  /// Returns what is true of a service now, also if the engine that started it is dead. All fields
  /// are empty for one that never ran. Throws Error if its files cannot be read.
  ServiceStatus status(const std::string& name);
  /// Ends a service, and waits until it is gone: INT, a grace later TERM, and after another KILL.
  /// What it has left behind is killed, also if it is gone itself. Throws Error(service_running) if
  /// it runs in another container.
  Task<void> stop(std::string name, std::chrono::milliseconds grace);
  /// Returns the path of the file with all that the service has printed. It may not be there.
  std::filesystem::path log_path(const std::string& name) const;
  /// Returns the last lines of its log, at most `count` and 256 KiB; none if there is no log.
  std::vector<std::string> last_lines(const std::string& name, std::size_t count) const;
  /// Returns the names of all services that the run ever had, sorted.
  std::vector<std::string> names() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

/// Returns a TCP port on 127.0.0.1 on which nobody listens. Throws Error(spawn_failed) if there is
/// none.
int free_port();
/// Returns false if somebody listens on this port of 127.0.0.1; true also if that cannot be told.
bool is_free_port(int port);
}  // namespace runbook
