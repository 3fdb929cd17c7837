#pragma once
// The state with which one attempt compares its calls with those of the step's earlier attempts.
// replayed_call.h applies it to each call.

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/step/replay/call_tracer.h"
#include "engine/step/replay/replay_conflicts.h"
#include "engine/step/replay/rules/rules.h"
#include "engine/step/replay/trace_history.h"

namespace runbook {

class ConcurrentWrites;
class ReplayedCall;

class AttemptReplay {
 public:
  /// Both must outlive this.
  AttemptReplay(Session& the_session, Attempt& the_attempt);
  ~AttemptReplay();

  /// Returns the attempt's object, which is created at the first use.
  static AttemptReplay& of(Session& session, Attempt& attempt);
  /// Returns whether an earlier attempt has left a trace. Then await begin() before the body.
  static bool has_trace(const Session& session, const Attempt& attempt);

  /// Loads the trace, and resolves the interrupted calls of nested steps, whose evidence the body
  /// could destroy. Throws SessionStop.
  Task<void> begin(const Scope& scope);
  /// Resolves the conflicts of the fields that the recipe has used. Call it before the attempt does
  /// anything else. Throws SessionStop.
  void check_used_fields();
  /// Returns whether one of the next two functions has work to do.
  bool must_end(bool has_succeeded) const;
  /// Saves the trace when the body has ended. `error` is null unless it failed, and receives the
  /// changes that a resume would repeat.
  Task<void> end(bool has_succeeded, Error* error);
  /// Deletes the trace of a step without nested steps, once its result is recorded.
  Task<void> clean_up();

  bool has_earlier_calls() const { return !earlier_.empty(); }
  /// Returns the facts about the same call; null if no earlier attempt made it.
  const replay::EarlierCall* match(const std::string& key);
  bool has_reached(const replay::TracedCall& call) const { return matched_.contains(call.key); }
  /// Returns an earlier change with other arguments that this one takes the place of, or null.
  const replay::EarlierCall* match_by_position(const MadeCall& call);
  /// Returns the repeated changes that the attempt is expected to meet after this one.
  std::vector<const replay::TracedCall*> conflicting_changes_after(
      const replay::TracedCall& current) const;
  /// Returns whether the recipe was edited after this event.
  bool is_edited_since(Sequence sequence) const;
  /// Returns whether the same version of the recipe made this once call at another "file:line".
  bool was_made_elsewhere(const CallState& recorded, const std::string& site) const;
  replay::PresentCall present(const replay::TracedCall& call);

  Session& session;
  Attempt& attempt;
  CallTracer tracer;
  ReplayConflicts conflicts;
  replay::Trace trace;  ///< of the earlier attempts

  // See replay::PresentCall.
  replay::Targets rewritten, touched, reused, misread;
  replay::Targets reread;  ///< files whose present content this attempt has read or copied
  bool has_new_input = false;
  bool has_change = false;  ///< an idempotent call has finished
  bool has_reader =
      false;  ///< it has made a call that a new attempt repeats, and that may read any file
  std::string failed_script;  ///< the error message of the last failed once script

  /// The outermost primitive written in Lua that is running. Its inner calls are not compared.
  std::unique_ptr<ReplayedCall> running_body;

  /// A result field whose use is a conflict. The flag belongs to the session.
  std::list<std::pair<const bool*, std::function<void()>>> doubtful_fields;
  std::map<std::string, std::uint32_t> change_counts;

  /// Only the recipe's top level has one: see ConcurrentWrites::of().
  std::unique_ptr<ConcurrentWrites> concurrent_writes;

 private:
  Task<void> examine_nested_calls(const Scope& scope);
  bool has_passed(const replay::TracedCall& follower) const;
  void review_failure(Error& error);
  void list_repeated_changes(const replay::Trace& whole, Error& error) const;

  replay::EarlierCalls earlier_;
  std::set<std::string> matched_;
  /// Changes that a new attempt cannot simply repeat, in order, by primitive and target.
  std::map<std::string, std::list<const replay::EarlierCall*>> followed_;
  bool is_trace_lost_ = false;
};

/// Returns the call as the trace of an enclosing step has it.
replay::TracedCall nested_form(const replay::TracedCall& call, const Attempt& maker,
                               const Attempt& enclosing);
/// Saves the calls of the enclosing steps, which `undo` replays to reach a nested step.
Task<void> save_enclosing_calls(const Scope& outer);
/// Traces the error of a step or loop, which may cause the enclosing step to roll its work back.
void trace_nested_failure(Session& session, const Scope& outer, const std::string& path,
                          const Error& error);
/// Adds the facts that an operator needs before resuming to the error of a failed attempt.
void explain_next_attempt(const Attempt& attempt, Error& error);

}  // namespace runbook
