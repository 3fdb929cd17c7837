#pragma once
// What is told of a run while a session drives it. Views draw it, tests look at it.

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/secrets/secret.h"
#include "engine/io/loop.h"
#include "engine/journal/command_output.h"
#include "engine/journal/notices/notice.h"
#include "engine/journal/progress.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// How a session ended.
struct RunReport {
  RunPhase phase = RunPhase::running;  ///< `running` if it never began: the run is locked …
  int exit = 0;                        ///< exit code of the command
  std::optional<Error> error;          ///< why it ended, if not well
  std::string run{};                   ///< the run's id; empty if there is none
  bool is_remote = false;  ///< a cluster job executes the session, and sends its notifications
};

/// What a resumed session keeps, and what has changed since.
struct KeptSteps {
  std::vector<std::string> kept, changed_files;
  std::string next;                     ///< what is attempted now
  std::vector<std::string> open = {};   ///< calls whose end is not recorded
  std::vector<std::string> notes = {};  ///< NextSession::definite_notes
  std::uint32_t attempt = 0;            ///< of `next`; 0 if it is not worth showing
};

/// A loop or download that has not ended. The counts are those of WorkProgress.
struct ActiveWork {
  std::string path;
  std::uint64_t id = 0;  ///< from 1; distinguishes it from earlier work at the same path
  WorkProgress::Unit unit = WorkProgress::Unit::items;
  std::uint64_t done = 0, total = 0, failed = 0, kept = 0;
};

/// A question for whoever sits at the terminal.
struct Prompt {
  struct Choice {
    char key;
    std::string word;     ///< "[a]pprove"
    std::string meaning;  ///< what it does, one line; may be empty
    bool is_yes = false;  ///< "y" and "yes" also select it
    std::string log{};    ///< a step's log file: the view prints it, and asks again
  };
  std::string step;                ///< whose question it is; empty: the run's
  std::vector<std::string> lines;  ///< shown above it
  std::vector<Choice> choices;     ///< empty: a line of text is asked for
  std::string label;               ///< of the line: "region (eu-west, us-east) [eu-west]"
  bool secret = false;             ///< what is typed is not shown
  bool stays = false;              ///< it and its answer remain in the scrollback
  /// The commands among `lines`, to which the view adds --state and -v.
  std::vector<CommandLine> commands{};

  void add_command(CommandLine command) {
    lines.push_back("  " + line_text(command));
    commands.push_back(std::move(command));
  }
  /// Adds a choice for each answer with a key, and the commands of the others.
  void add_answers(const std::vector<Answer>& answers);
};

/// `word` replaces the key's label with one that suits the question.
inline Prompt::Choice choice_of(PromptKey key, std::string meaning, std::string_view word = {}) {
  return {static_cast<char>(key), std::string(word.empty() ? key_label(key) : word),
          std::move(meaning)};
}

inline void Prompt::add_answers(const std::vector<Answer>& answers) {
  for (const Answer& answer : answers) {
    if (answer.key) {
      choices.push_back(choice_of(*answer.key, answer.meaning));
    } else if (answer.command) {
      lines.push_back("Or leave, and run this command; " + answer.meaning + ":");
      add_command(*answer.command);
    }
  }
}

/// Told on the loop thread. Secrets are masked in all texts. Whoever drives the run keeps it alive
/// longer. Each function does nothing here.
class RunObserver {
 public:
  RunObserver() = default;
  virtual ~RunObserver() = default;
  RunObserver(const RunObserver&) = delete;
  RunObserver& operator=(const RunObserver&) = delete;

  /// Receives the run's id, once, before its first event.
  virtual void begun(const std::string& /*run*/) {}
  /// Receives each event in order, once it is durable. `state` may be ahead of it.
  virtual void event(const Event& /*event*/, const RunState& /*state*/) {}
  /// Receives a sentence for the operator.
  virtual void notice(const Sentence& /*sentence*/) {}
  /// Receives a notice that has a kind. Quiet and JSON output show it only if it `is_essential`.
  /// Passes its text to notice() by default.
  virtual void report(const Notice& reported, bool /*is_essential*/) {
    notice(reported.label() + reported.text + reported.details);
  }
  /// Receives a line that the recipe says with log() or print(). `step` is empty outside steps.
  virtual void log(const std::string& /*step*/, const std::string& /*line*/) {}
  /// Receives what a resumed session keeps, once, before it acts.
  virtual void resume(const KeptSteps& /*kept*/) {}

  /// Returns whether output() and tick() are wanted.
  virtual bool is_live() const { return false; }
  /// Receives the output of commands, normally after the events that precede it.
  virtual void output(const CommandOutput& /*output*/) {}
  /// Receives the time, every 100 ms.
  virtual void tick(Timestamp /*now*/) {}
  /// Learns that a child gets the terminal to itself (true), or has given it back.
  virtual void lend_terminal(bool /*lent*/) {}

  /// Returns whether progress() is wanted.
  virtual bool shows_progress() const { return false; }
  /// Receives all work that was active at `now`, after the events that its counts include. Called
  /// every 100 ms if is_live(), otherwise every second.
  virtual void progress(const std::vector<ActiveWork>& /*active*/, Timestamp /*now*/) {}

  /// Returns whether there is somebody to ask.
  virtual bool can_ask() const { return false; }
  /// Asks, and returns the key of the choice, or the line. nullopt if the person leaves it open, or
  /// if `cancel` is requested. A second question waits until the first is over.
  virtual Task<std::optional<std::string>> ask(Loop& /*loop*/, Prompt /*prompt*/,
                                               CancelPtr /*cancel*/) {
    co_return std::nullopt;
  }

  /// Learns the secrets of the run. Whoever writes text about the run masks it with this.
  const std::shared_ptr<Redactor> redactor = std::make_shared<Redactor>();
};

}  // namespace runbook
