// The reaper itself (reaper.h): watches while its engine lives, then takes its place.

#include "engine/io/process/reaper_process.h"

#include <errno.h>
#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/file_lock.h"
#include "engine/io/process/children_record.h"
#include "engine/io/process/last_words.h"
#include "engine/io/process/survivors.h"

namespace runbook {

using std::chrono::milliseconds;

namespace {

// A busy engine must not pay for waking us at every child: after some news we rest, so many times
// as long as we worked. What is not written down yet is not known if we are killed too.
constexpr int kRestPerWork = 9;
constexpr milliseconds kShortestRest{10};
constexpr milliseconds kLongestRest{100};
constexpr milliseconds kFirstLook{500};  // for descendants of commands, then ever more rarely
constexpr milliseconds kRarestLook{10'000};

class ReaperProcess {
 public:
  ReaperProcess(std::string run_id, milliseconds grace, AdoptLease adopt)
      : run_id_(std::move(run_id)), grace_(grace), lease_(std::move(adopt)) {}

  /// False if somebody else holds the lock. Throws Error(file_unwritable).
  bool begin(const std::string& lock_path);
  /// Returns when the engine is gone, or its lease is overdue.
  void watch(int socket);
  /// Ends what it has left, and says so in the lock's file.
  void end_commands();
  /// What those still print who may run on.
  void read_the_rest() { words_.read_to_end(); }

 private:
  void hear(ReaperMessage message);
  void begin_command(ReaperMessage message);
  void read_pipes(const WatchedCommand& command, bool is_logged);
  void find_pipes(const std::vector<Survivor>& survivors,
                  const std::vector<WatchedCommand>& commands);
  void log_descendants(const Survivors& survivors);
  WatchedCommand* command_of(int group);
  void record();

  std::string run_id_;
  milliseconds grace_;
  LeaseWatch lease_;
  ChildrenRecord record_;
  std::vector<WatchedCommand> commands_;
  std::map<int, std::vector<FileDescriptor>> pipes_;  // by group
  std::set<unsigned long long> read_pipes_;           // inodes of those that words_ reads
  std::optional<Ticks> unknown_since_;
  LastWords words_;
};

bool ReaperProcess::begin(const std::string& lock_path) {
  if (!record_.acquire(lock_path)) {
    return false;
  }
  if (std::optional<ChildrenRecord::PreviousCommands> left = record_.left()) {
    commands_ = std::move(left->commands);
    unknown_since_ = left->written;
  }
  record();
  return true;
}

void ReaperProcess::record() {
  lease_.request_grace(commands_);
  record_.write(fmt::format("watching the processes of run {}: pid {}", run_id_, getpid()),
                commands_);
}

void ReaperProcess::watch(int socket) {
  SystemClock clock;
  milliseconds interval = kFirstLook;
  auto next_look = clock.steady() + interval;
  for (bool is_over = false; !is_over;) {
    const auto begun = clock.steady();
    if (lease_.is_overdue()) {
      shutdown(socket, SHUT_RD);  // no further command can be announced, and so none can start
    }
    bool has_news = false;
    while (std::optional<ReaperMessage> message = receive_message(socket, is_over)) {
      hear(std::move(*message));
      has_news = true;
    }
    if (has_news) {
      record();
      const auto rest = (clock.steady() - begun) * kRestPerWork;
      words_.read_for(
          std::clamp(std::chrono::ceil<milliseconds>(rest), kShortestRest, kLongestRest));
      interval = kFirstLook;
      next_look = std::min(next_look, clock.steady() + interval);
    } else if (!is_over) {
      words_.read_for(lease_.limit_pause(commands_.empty() ? kRarestLook : interval), socket);
    }
    if (!commands_.empty() && clock.steady() >= next_look) {
      note_descendants(commands_, run_id_);
      record();
      interval = std::min(interval * 2, kRarestLook);
      next_look = clock.steady() + interval;
    }
  }
}

WatchedCommand* ReaperProcess::command_of(int group) {
  const auto found = std::ranges::find(commands_, group, &WatchedCommand::group);
  return found == commands_.end() ? nullptr : &*found;
}

void ReaperProcess::hear(ReaperMessage message) {
  using Kind = ReaperMessage::Kind;
  const int group = message.head.group;
  WatchedCommand* const command = command_of(group);
  switch (message.head.kind) {
    case Kind::started:
      begin_command(std::move(message));
      break;
    case Kind::ended:
      if (command != nullptr) {
        if (message.head.detail != 0) {
          read_pipes(*command, false);
        }
        pipes_.erase(group);
        commands_.erase(commands_.begin() + (command - commands_.data()));
      }
      break;
    case Kind::released:
      if (command != nullptr) {
        read_pipes(*command, false);
        command->group = 0;
      }
      break;
    case Kind::signalled:
      if (command != nullptr) {
        command->had = static_cast<StopLevel>(message.head.detail);
        command->signalled = ticks_since_boot();
      }
      break;
    case Kind::lease:
      lease_.begin(std::move(message.sent.at(0)));
      break;
    case Kind::secret:
      if (!message.sent.empty()) {
        std::string text(static_cast<std::size_t>(lseek(message.sent[0].get(), 0, SEEK_END)), 0);
        text.resize(static_cast<std::size_t>(
            std::max<ssize_t>(pread(message.sent[0].get(), text.data(), text.size(), 0), 0)));
        const std::size_t name_end = std::min(text.find('\0'), text.size() - 1);
        words_.mask(text.substr(0, name_end), text.substr(name_end + 1));
      }
      break;
  }
}

void ReaperProcess::begin_command(ReaperMessage message) {
  WatchedCommand command;
  const Json json = Json::parse(message.text, nullptr, false);
  if (json.is_object()) {  // else its text was too long
    command = WatchedCommand::from_json(json);
  }
  command.group = message.head.group;
  command.announced = ticks_since_boot();
  for (const FileDescriptor& pipe : message.sent) {
    struct stat status = {};
    fstat(pipe.get(), &status);
    command.pipes.push_back(status.st_ino);
  }
  pipes_[command.group] = std::move(message.sent);
  commands_.push_back(std::move(command));
}

void ReaperProcess::read_pipes(const WatchedCommand& command, bool is_logged) {
  const auto found = pipes_.find(command.group);
  if (found == pipes_.end()) {
    return;
  }
  for (std::size_t i = 0; i < found->second.size(); ++i) {
    const Stream stream = i == 0 ? Stream::out : Stream::err;
    const bool has_log = is_logged && (stream == Stream::err || command.origin.logs_out);
    words_.take(std::move(found->second[i]), stream,
                has_log ? command.origin.log : std::filesystem::path());
  }
  pipes_.erase(found);
}

// Nobody reads what the commands of a dead engine and a dead reaper print, but they hold the pipes.
void ReaperProcess::find_pipes(const std::vector<Survivor>& survivors,
                               const std::vector<WatchedCommand>& commands) {
  for (const Survivor& survivor : survivors) {
    for (const Stream stream : {Stream::out, Stream::err}) {
      const std::string path =
          fmt::format("/proc/{}/fd/{}", survivor.pid, stream == Stream::out ? 1 : 2);
      const WatchedCommand& command = commands[survivor.command];
      struct stat status = {};
      if (stat(path.c_str(), &status) != 0 ||
          std::ranges::find(command.pipes, status.st_ino) == command.pipes.end() ||
          !read_pipes_.insert(status.st_ino).second) {
        continue;
      }
      const bool has_log = stream == Stream::err || command.origin.logs_out;
      FileDescriptor pipe(open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
      if (pipe.valid()) {
        words_.take(std::move(pipe), stream,
                    has_log ? command.origin.log : std::filesystem::path());
      }
    }
  }
}

// Each log names what its command had started and what ends with it now: it may be a server that
// somebody counts on.
void ReaperProcess::log_descendants(const Survivors& survivors) {
  std::map<std::filesystem::path, std::string> texts;
  for (const Survivor& survivor : survivors.found()) {
    const WatchedCommand& command = survivors.commands()[survivor.command];
    const bool is_descendant = survivor.pid != 0 && survivor.pid != command.group;
    if (is_descendant && !survivor.is_reaper && !command.origin.log.empty()) {
      std::string& text = texts[command.origin.log];
      text += (text.empty() ? "" : ", ") + pid_text(survivor.pid);
    }
  }
  for (const auto& [log, text] : texts) {
    words_.say(log, "pids " + text);
  }
}

void ReaperProcess::end_commands() {
  for (const WatchedCommand& command : commands_) {
    if (pipes_.contains(command.group)) {
      read_pipes_.insert(command.pipes.begin(), command.pipes.end());
      read_pipes(command, true);
    }
  }
  if (!commands_.empty() || unknown_since_) {
    constexpr milliseconds kLongest{50};
    milliseconds interval{2};
    std::string told;
    Survivors survivors(std::move(commands_), run_id_, grace_, unknown_since_);
    while (survivors.look()) {
      if (told.empty()) {
        log_descendants(survivors);
      }
      find_pipes(survivors.found(), survivors.commands());
      lease_.keep();
      if (lease_.must_kill()) {
        survivors.kill_all();
      }
      survivors.end();
      if (std::string text = survivors.description("the previous session"); text != told) {
        told = std::move(text);
        record_.write(told, survivors.commands());
      }
      words_.read_for(interval);
      interval = std::min(interval * 2, kLongest);
    }
  }
  words_.read_for(milliseconds{0});  // all that is in the pipes, and their ends
  words_.read_for(milliseconds{0});
  record_.close();
  lease_.finish();
}

void prepare_process() {
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE}) {
    ::signal(signal, SIG_IGN);
  }
  // It knows secrets. 1 and not 0: a program that takes core files (core(5)) gets none either.
  const rlimit no_core{.rlim_cur = 1, .rlim_max = 1};
  setrlimit(RLIMIT_CORE, &no_core);
  rlimit files{};
  if (getrlimit(RLIMIT_NOFILE, &files) == 0) {  // two for each command
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
  }
}

void answer(const std::string& line) {
  if (write(STDOUT_FILENO, line.data(), line.size()) < 0) {
    return;  // the engine is gone already, which its socket tells
  }
  close(STDOUT_FILENO);
}

/// Returns false if the lock stays taken, or the engine no longer waits for the answer. A session
/// that is killed while its reaper starts leaves one that takes the lock late, and only briefly.
bool begin_when_unlocked(ReaperProcess& reaper, const std::string& lock_path) {
  constexpr int kPauseMs = 20;
  constexpr int kAttempts = 150;
  for (int attempt = 1; !reaper.begin(lock_path); ++attempt) {
    pollfd engine{.fd = STDOUT_FILENO, .events = 0, .revents = 0};  // reports only a hang-up
    if (attempt == kAttempts || poll(&engine, 1, kPauseMs) > 0) {
      return false;
    }
  }
  return true;
}

}  // namespace

int reaper_main(const std::vector<std::string>& arguments, AdoptLease adopt) {
  long grace = 0;
  if (arguments.size() == 3) {
    std::from_chars(arguments[2].data(), arguments[2].data() + arguments[2].size(), grace);
  }
  if (grace <= 0) {
    return 2;
  }
  prepare_process();
  ReaperProcess reaper(arguments[1], milliseconds(grace), std::move(adopt));
  try {
    if (!begin_when_unlocked(reaper, arguments[0])) {
      answer(fmt::format("{} is held by {}\n", arguments[0],
                         process_text(FileLock::holder_pid(arguments[0]))));
      return 1;
    }
  } catch (const Error& error) {
    answer(error.message + "\n");
    return 1;
  }
  answer("ready\n");
  reaper.watch(STDIN_FILENO);
  reaper.end_commands();
  reaper.read_the_rest();
  return 0;
}

}  // namespace runbook
