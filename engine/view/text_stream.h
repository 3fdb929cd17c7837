#pragma once
// stdout and stderr as the program uses them. A stream that nobody reads any more is switched off,
// and never ends a run.

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace runbook {

class Redactor;
class WriteBehind;

struct ScreenSize {
  std::size_t columns = 80, rows = 24;
};

class TextStream {
 public:
  explicit TextStream(int fd);  ///< which stays open when this goes
  TextStream(const TextStream&) = delete;
  TextStream& operator=(const TextStream&) = delete;
  virtual ~TextStream();

  /// Writes all of `text`; nothing, once a write has failed. REQUIRES: SIGPIPE is ignored.
  void write(std::string_view text);
  /// Writes on a thread of its own from now on: a terminal that is slow, or was stopped with
  /// Ctrl-S, holds nobody up while less than 4 MiB wait for it.
  void write_behind();
  /// Like write(), for the output of commands. After write_behind() it never waits: the backlog of
  /// a slow reader is kept in a file in `directory`.
  void write_output(std::string_view lines, const std::string& directory);
  /// Replaces that backlog with a note, so that an interrupted session ends soon.
  void drop_backlog();
  /// Returns whether something waits to be written.
  bool is_behind() const;
  /// Waits until everything is written. To be called before somebody else writes to the same
  /// terminal.
  void flush();
  /// Writes `text` with the secrets in it, for a reader that masks them itself.
  void write_unmasked(std::string_view text) { pass_on(text); }
  /// Lets nothing that is written be a command for GitHub's runner, except by write_command() and
  /// write_unmasked().
  void guard_commands() { guards_commands_ = true; }
  /// Writes a command for GitHub's runner, with secrets masked.
  void write_command(std::string_view command);
  /// For people the placeholder of a secret becomes its name, too; programs can give placeholders
  /// back.
  enum class Reader { person, program };
  /// Masks secrets from now on. `redactor` null: masks none.
  void redact_with(std::shared_ptr<const Redactor> redactor, Reader reader = Reader::person);
  /// Masks the same secrets as `other`, in the same way.
  void mask_like(const TextStream& other) { redact_with(other.redactor_, other.reader_); }
  /// Returns whether a terminal is behind it.
  bool is_terminal() const;
  /// Returns whether a reader can delay a write, which is not so for a regular file.
  bool can_block() const;
  /// Returns the size of the terminal as it is now; 80 by 24 if there is none.
  virtual ScreenSize size() const;
  /// Returns the errno of the write that switched the stream off; 0 while it works.
  int failure() const { return failure_; }

 protected:
  virtual void pass_on(std::string_view text);

 private:
  std::string masked(std::string_view text) const;
  /// Returns the text as it may be written. The result may point into `buffer`.
  std::string_view filtered(std::string_view text, std::string& buffer) const;
  void write_all(std::string_view text);

  int fd_;
  std::shared_ptr<const Redactor> redactor_;
  Reader reader_ = Reader::person;
  bool guards_commands_ = false;
  std::atomic<int> failure_ = 0;
  std::unique_ptr<WriteBehind> behind_;
};

}  // namespace runbook
