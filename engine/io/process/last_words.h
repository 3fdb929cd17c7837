#pragma once
// What commands print when their engine is gone: into the logs of their steps, line by line as the
// engine writes it, secrets masked. A log that cannot be written stops nobody: its text is dropped.

#include <chrono>
#include <filesystem>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/fs/file.h"
#include "engine/base/secrets/secret.h"
#include "engine/io/process/line_splitter.h"
#include "engine/io/process/process.h"

namespace runbook {

/// Reads the pipes of commands and writes what they print into logs.
class LastWords {
 public:
  /// Masks a secret from now on; not one shorter than kShortestSecret.
  void mask(std::string_view name, std::string_view value);
  /// Reads a pipe from now on. Without a `log`, what comes is dropped.
  void take(FileDescriptor pipe, Stream stream, std::filesystem::path log);
  /// Writes a line of ours into a log, as the stream "end". Masks nothing in it.
  void say(const std::filesystem::path& log, std::string_view line);
  /// Reads for this time, or until `other` can be read; -1: there is no other.
  void read_for(std::chrono::milliseconds duration, int other = -1);
  /// Reads until all processes that could write have closed their ends.
  void read_to_end();

 private:
  struct Pipe {
    explicit Pipe(const Redactor& redactor) : masked(redactor) {}
    FileDescriptor end;
    std::string_view name;
    std::filesystem::path log;
    FileDescriptor file;
    std::string beginning;  // what waits until it is known whether it is the end of a secret
    bool is_begun = false;
    Redactor::Stream masked;
    LineSplitter lines;
  };
  /// Reads what comes next. Returns whether `other` can be read.
  bool read_once(std::chrono::milliseconds longest, int other);
  /// Reads what is there. Returns false at the end of the pipe.
  bool read(Pipe& pipe);
  /// Logs what was read; nothing more will come after an empty text.
  void hear(Pipe& pipe, std::string_view text);
  void write(Pipe& pipe, std::string_view line);
  /// The dead engine may have read what came before this text, and with it half a secret: the text
  /// with the other half masked. nullopt if more of that may follow.
  std::optional<std::string> without_tail(std::string_view text, bool is_end) const;

  SystemClock clock_;
  Redactor redactor_;
  std::vector<std::pair<std::string, std::string>> secrets_;
  std::list<Pipe> pipes_;
};

}  // namespace runbook
