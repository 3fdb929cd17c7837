#pragma once
// Resolves the conflicts of one attempt: by an operator's answer, by `on_replay`, or by stopping
// with a question.

#include <functional>
#include <set>
#include <string>

#include "engine/step/replay/call_tracer.h"

namespace runbook {

// The subjects of answers, besides the keys of reads.
inline constexpr const char* kAllConflicts = "all";
inline constexpr const char* kAllChanges = "changes";
inline constexpr const char* kRollbackSubject = "rollback";
/// Covers all calls with `stdout_file`. Repeating one can lose data, so it is never the default.
inline constexpr const char* kOverwrittenExport = "export";
/// Followed by the hash of a path that was edited outside the step.
inline constexpr const char* kOverwrittenEdit = "overwrite ";
/// Followed by the key of a call that an edit has changed or inserted.
inline constexpr const char* kEditedCall = "edited ";

/// Returns the fields of the conflict that the detail of its error has.
Json conflict_fields_json(const ReplayConflict& conflict);

class ReplayConflicts {
 public:
  /// All must outlive this.
  ReplayConflicts(Session& session, const Attempt& attempt, CallTracer& tracer)
      : session_(session), attempt_(attempt), tracer_(tracer) {}

  /// Takes the answers in the trace that are still valid, and the one on the command line.
  void load_answers(const replay::Trace& trace);

  /// Returns the operator's answer, or `unset`.
  OnReplay answer_for(const std::string& subject) const;
  /// Returns `reuse`, `repeat` or `ask`.
  OnReplay policy_for(const std::string& subject, bool can_reuse) const;
  /// Returns true to reuse the earlier result and false to repeat the call, or throws SessionStop.
  /// `details` is called only if the conflict is shown.
  bool resolve(ReplayConflict conflict, const std::string& subject,
               const std::function<std::string()>& details);
  /// Does the same for a call that would repeat or destroy external work. If nothing can be reused
  /// and the recipe has chosen 'reuse' or 'repeat' over a question, it warns and returns false.
  bool resolve_external(const ReplayConflict& conflict, const std::string& subject);

  /// Returns whether an operator has chosen to continue with this once call, although the step now
  /// makes it with other arguments. `on_replay` never chooses that.
  bool keeps_call(const CallState& recorded) const;
  /// Returns whether the attempt has yet to reach such a call. Until then all reads are reused.
  bool awaits_kept_call() const;
  /// Records the question for keeps_call(), and returns the error to stop with.
  Error ask_about_call(ReplayConflict conflict, const CallState& recorded);

  /// Returns whether an operator has answered the question about a rollback with --reuse.
  bool denies_rollback() const;
  /// Records that question, and throws SessionStop.
  [[noreturn]] void ask_about_rollback(ReplayConflict conflict);

  /// Returns whether `on_replay` is 'reuse' or 'repeat'.
  bool is_decided_by_recipe() const;
  bool has_asked() const { return has_asked_; }
  bool has_reused() const { return has_reused_; }
  bool has_repeated() const { return has_repeated_; }

 private:
  OnReplay take_flag();
  Error ask(ReplayConflict conflict, const std::string& subject, Code code);

  Session& session_;
  const Attempt& attempt_;
  CallTracer& tracer_;
  replay::Answers answers_;
  Sequence kept_call_ = 0;  ///< the last call for which keeps_call() is true
  std::set<std::string> reported_;
  bool has_asked_ = false;
  bool has_reused_ = false;
  bool has_repeated_ = false;
};

}  // namespace runbook
