#pragma once
// Stands between a session and its observer: masks secrets, and holds back what is said until the
// events before it are durable.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/journal/journal.h"
#include "engine/journal/run_observer.h"

namespace runbook {

/// One for all sessions of a command. Loop thread only.
class RunReporter {
 public:
  explicit RunReporter(RunObserver& the_observer) : observer(the_observer) {}
  RunReporter(const RunReporter&) = delete;
  RunReporter& operator=(const RunReporter&) = delete;

  /// Passes the journal's events on from now on, as they become durable. REQUIRES: the journal is
  /// closed before this dies.
  void follow(Journal& journal);

  /// Passes a sentence for the operator on, at once.
  void notice(const Sentence& sentence);
  /// Passes a notice on at once, for the output formats that its kind asks for.
  void report(Notice notice);
  /// Passes a line of the recipe on, after the events that were appended before it. REQUIRES:
  /// follow() was called.
  void log(const std::string& step, const std::string& line);
  /// Like log(), but does not wait long for a slow store. REQUIRES: the text is masked.
  void output(CommandOutput output);
  /// Keeps the counts of a loop or download until the next tick(). Cheap enough for every item.
  void progress(const WorkProgress& progress);
  /// Tells the observer the time and the progress.
  void tick(Timestamp now);
  /// Asks the observer, with secrets masked. Returns the key or the line that was typed; nullopt if
  /// the question is left open, or `cancel` is requested. REQUIRES: observer.can_ask().
  Task<std::optional<std::string>> ask(Loop& loop, Prompt prompt, CancelPtr cancel);

  RunObserver& observer;

 private:
  struct Line {
    Sequence after;
    CommandOutput content;
    bool is_output = false;  ///< otherwise a line of the recipe
  };

  struct ProgressReport {
    Sequence after;
    Timestamp time;
    std::vector<ActiveWork> active;
  };

  void pass_lines(Sequence durable);
  void pass_waiting_output();
  void collect_progress(Timestamp now);
  void pass_progress();

  const Journal* journal_ = nullptr;
  Sequence told_ = 0;  ///< the last event that was passed on
  std::deque<Line> waiting_;
  std::size_t waiting_bytes_ = 0;                          ///< of the output in `waiting_`
  int waiting_ticks_ = 0;                                  ///< since there was none
  std::map<std::string, ActiveWork, std::less<>> active_;  ///< by path
  std::uint64_t last_work_id_ = 0;
  std::optional<ProgressReport> report_;  ///< waits for its events to become durable
};

/// Masks the secrets in a sentence and its commands.
Sentence redacted(const Redactor& redactor, const Sentence& sentence);

/// Asks before the session's own loop runs. A signal leaves the question open.
std::optional<std::string> ask_before_session(RunReporter& reporter, Prompt prompt);

}  // namespace runbook
