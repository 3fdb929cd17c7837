#pragma once
// What people say to a session, at its terminal or from another one.

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "engine/journal/expected_steps.h"
#include "engine/operator/steering.h"
#include "engine/session/engine_parts.h"

namespace runbook {

/// The terminal belongs to one question at a time. Loop thread only; destroyed after the loop,
/// which may hold coroutines that refer to it.
class OperatorDialog {
 public:
  OperatorDialog(EngineParts& the_parts, RunReporter& the_reporter)
      : parts(the_parts), reporter(the_reporter), terminal_free_(parts.loop) {}
  OperatorDialog(const OperatorDialog&) = delete;
  OperatorDialog& operator=(const OperatorDialog&) = delete;

  /// Does what the instruction says; a cancel is only recorded: request_cancel() has to follow.
  /// Returns the sentence for whoever gave it. Throws Error if it cannot; then nothing has changed.
  std::string take(const Instruction& said);
  /// Does the same with what was said at the terminal. If it cannot be done, says so there and
  /// returns false.
  bool try_take(const Instruction& said);
  /// Returns an instruction of whoever runs the session.
  Instruction instruction(Instruction::Kind kind, const std::string& step) const;

  /// While one lives, somebody is being asked, or is about to be.
  class Asking {
   public:
    explicit Asking(OperatorDialog& dialog) : dialog_(dialog) { ++dialog_.asking_; }
    ~Asking() { --dialog_.asking_; }
    Asking(const Asking&) = delete;
    Asking& operator=(const Asking&) = delete;

   private:
    OperatorDialog& dialog_;
  };
  bool is_asking() const { return asking_ > 0; }

  /// While one lives, the terminal belongs to the questions of a step. Its node is cancelled when
  /// somebody says elsewhere what is to become of the step. REQUIRES: wait_for_turn() has just
  /// returned.
  class Turn {
   public:
    Turn(OperatorDialog& dialog, const std::string& step, const CancelPtr& cancel);
    ~Turn();
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;
    const CancelPtr& node() const { return node_; }

   private:
    OperatorDialog& dialog_;
    CancelPtr node_;
    std::multimap<std::string, CancelPtr>::iterator position_;
  };
  /// Waits until all events are durable, since what is asked rests on them, and the terminal is
  /// free. Throws Cancelled only while it is not, and as Journal::durable().
  Task<void> wait_for_turn(CancelPtr cancel);
  /// Returns the key or the line that was typed; nullopt if the question is left open. Throws
  /// Cancelled if `cancel` is requested. REQUIRES: a Turn lives, and reporter.observer.can_ask().
  Task<std::optional<std::string>> prompt(Prompt prompt, CancelPtr cancel);

  /// Stops the session, as hard as `level` says; it then ends with this report.
  void stop(RunReport report, StopLevel level);
  /// Returns that report; nullopt if stop() was not called.
  const std::optional<RunReport>& ending() const { return ending_; }
  /// Says that the recipe is over: no step acts any more.
  void end_recipe() { is_driven_ = false; }

  EngineParts& parts;
  RunReporter& reporter;
  std::function<RecipeOutline()> outline;  ///< as in RunOptions

 private:
  bool is_driven_ = true;  ///< steps may be acting
  int asking_ = 0;
  bool is_terminal_taken_ = false;
  Latch terminal_free_;
  std::multimap<std::string, CancelPtr> asked_;  ///< what is being asked at the terminal, by step
  std::optional<RunReport> ending_;
};

}  // namespace runbook
