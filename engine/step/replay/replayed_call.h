#pragma once
// One call of a step, as the replay rules see it: it is compared with the earlier attempts, and
// added to the traces of its step and of the steps around it.
//
// Call replay(). If that returns nothing, make the call, with begin_effect() before a side effect,
// and end it with finish(), fail() or interrupt(). All but the last may throw SessionStop.
// replayed_call_end.cc implements the end of a call.

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/step/calls.h"
#include "engine/step/replay/attempt_replay.h"
#include "engine/step/replay/call_counters.h"
#include "engine/step/replay/changed_field.h"

namespace runbook {

class ReplayedCall {
 public:
  /// REQUIRES: is_traced(). Moves from `spec.traced`, and from the arguments of other calls than
  /// once calls.
  ReplayedCall(Session& session, Attempt& attempt, CallSpec& spec);
  /// A nested step or loop that has failed, in this attempt or an earlier one.
  ReplayedCall(Session& session, Attempt& attempt, const std::string& failed_path);

  static bool is_traced(const Session& session, const Scope& scope);

  /// Returns the earlier result, or throws the earlier Error, if the call must not be made. While
  /// the session only replays, throws RecordEnds if the call has no record.
  std::optional<Json> replay();
  /// Returns whether replay() has left a conflict open that a preview may remove.
  bool needs_preview() const { return conflicting_ != nullptr; }
  /// Completes replay() in that case.
  std::optional<Json> replay_after_preview(bool is_unchanged);
  const std::string& site() const { return call_.site; }
  std::string name() const { return call_.name(); }
  /// Returns whether this very call has failed before, and may be retried. If the step caught the
  /// failure, a fallback may have replaced the call, so only an operator can allow that.
  bool retries_failure() const;
  /// Returns the directory that fs.temp returned in an earlier attempt; else an empty string.
  std::string earlier_directory() const;
  /// Returns whether save() must be awaited before the side effect. Does nothing the second time.
  bool begin_effect();
  Task<void> save();
  /// Returns whether the call's effect is a journal event, which must be durable before finish().
  bool ends_in_journal() const;

  /// Returns true if it has replaced the result. Throws the earlier Error if that is reused.
  /// `is_data` is false for a result that cannot be kept.
  bool finish(Json& result, bool is_data = true);
  /// Returns the earlier result if that is reused. Throws the earlier Error if that is.
  std::optional<Json> fail(const Error& error);
  void interrupt();

  /// For a primitive written in Lua: notes a call of its body.
  void add_inner_call(const CallSpec& spec);
  /// One of these follows, unless that call is interrupted.
  void finish_inner_call(const CallSpec& spec, Json& result);
  void fail_inner_call(const Error& error);

 private:
  std::optional<Json> replay_for_undo();
  std::optional<Json> replay_change();
  const replay::TracedCall* compare_read();
  std::optional<Json> resolve_repeated_change(const replay::EarlierCall& earlier);
  std::optional<Json> resolve_overwritten_edit();
  void note_file_content();
  void note_created_path(const Json& result);
  void note_deployments(const Json& result);
  /// `problem` has `{}` for this call, and may have another for `follower`.
  bool resolve(StopKind kind, const std::string& subject, const replay::TracedCall& earlier,
               const std::string& problem, bool can_reuse,
               const replay::TracedCall* follower = nullptr);
  Json reuse(const replay::TracedCall& earlier);
  void set_end(replay::CallStatus status, std::optional<Json> value);
  void record();

  AttemptReplay& replay_;
  MadeCall call_;
  bool in_lua_ = false;
  bool can_preview_ = false;
  bool reports_change_ = false;
  std::optional<ChangedField> change_;  ///< of an idempotent call
  MadeCall inner_call_;
  std::optional<ChangedField> inner_change_;
  const replay::EarlierCall* earlier_ = nullptr;
  const replay::EarlierCall* conflicting_ = nullptr;  ///< see needs_preview()
  std::vector<std::pair<AttemptReplay*, CallTracer::OpenEffect>> open_;
  OnceCalls once_calls_;
  std::size_t nested_steps_ = 0;
  bool has_inner_effect_ = false;
  bool has_finished_inner_effect_ = false;
  bool has_conflict_ = false;  ///< resolve() was called
  bool has_begun_ = false;
  bool has_ended_ = false;
};

}  // namespace runbook
