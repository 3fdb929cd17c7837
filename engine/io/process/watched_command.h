#pragma once
// What a reaper knows of a command, and how an engine tells it: one message each, the first of a
// command sent by the launcher's child itself, so that nothing is ever executed unannounced.

#include <sys/socket.h>

#include <array>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/fs/file.h"
#include "engine/base/json.h"
#include "engine/io/cancel.h"
#include "engine/io/process/launcher.h"
#include "engine/io/process/process.h"

namespace runbook {

/// Since boot, in the unit of ProcessEntry::start_time.
using Ticks = unsigned long long;

struct WatchedCommand {
  int group = 0;        ///< also the pid of its first process; 0: none is left of the group
  Ticks announced = 0;  ///< a leader that began later is a stranger with a reused number
  std::string program;  ///< for people
  CommandOrigin origin;
  std::chrono::milliseconds grace{0};
  bool one_signal = false;
  StopLevel had = StopLevel::none;  ///< the signal that it got last, and when
  Ticks signalled = 0;
  std::vector<unsigned long long> pipes;     ///< inodes of its stdout and stderr
  std::vector<std::pair<int, Ticks>> apart;  ///< descendants seen outside its group: pid and start

  /// Returns what is known of a command before its launch: no `group`, `announced` or `pipes` yet.
  static WatchedCommand of(const ProcessSpec& spec);
  /// Returns it as children.lock has it: one line of JSON.
  std::string to_text() const;
  /// Reads what to_text() returns, once that is parsed. Throws nlohmann's exceptions.
  static WatchedCommand from_json(const Json& json);
};

struct ReaperMessage {
  enum class Kind : int { started, ended, released, signalled, secret, lease };
  struct Head {
    Kind kind = Kind::started;
    int group = 0;
    int detail = 0;  ///< ended: 1 = somebody still holds its pipes; signalled: the stop level
  };
  Head head;
  std::string text;  ///< started: the command
  std::vector<FileDescriptor>
      sent;  ///< started: its pipes' read ends; secret: the name, a zero
             ///< byte and the value in a file of memory; lease: a SharedLease
};

/// Sends a message without text, with a descriptor unless it is -1. Returns false if that fails.
bool send_message(int socket, ReaperMessage::Head head, int descriptor = -1);

/// Returns the next message, or nothing if there is none now: it does not wait. Sets `is_over` to
/// whether there will be none any more.
std::optional<ReaperMessage> receive_message(int socket, bool& is_over);

/// Announces a command, as to_text() says it, while it is launched. Not to be moved: it points into
/// itself.
class Announcement {
 public:
  Announcement(int socket, std::string command);
  Announcement(const Announcement&) = delete;
  Announcement& operator=(const Announcement&) = delete;
  /// Sends the read ends of its stdout and stderr, too. They must stay open until it is launched.
  void add_pipes(int out, int err);
  /// Returns what the launcher is to send, valid as long as this lives.
  LaunchReport report();

 private:
  static constexpr std::size_t kPipes = 2;
  int socket_;
  ReaperMessage::Head head_;
  std::string text_;
  std::array<iovec, 2> parts_{};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(kPipes * sizeof(int))> control_{};
  msghdr message_{};
};

}  // namespace runbook
