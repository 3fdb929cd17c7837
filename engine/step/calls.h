#pragma once
// Calls of primitives. A call with an effect waits until all earlier events are durable; a once
// call until its own intent is, too.

#include <functional>
#include <string>
#include <vector>

#include "engine/step/replay/rules/traits.h"
#include "engine/step/session.h"

namespace runbook {

/// The facts about a call that the replay rules need (replayed_call.h).
struct TracedSpec {
  const ReplayTraits* traits = nullptr;  ///< null: the call is not traced
  bool reverts_nothing = false;
  /// Only the result tells whether the call has changed anything, in `changed` or `outcome`.
  bool reports_change = false;
  std::string site{};  ///< "file:line"
  /// Describes the call for the operator. The options have placeholders in place of secrets.
  std::function<std::string(const Json& options)> describe{};
  /// Predicts the result's field `changed` or `removed`. May be empty.
  std::function<bool()> will_change{};
  /// With ReplayTraits::is_temporary: passes the directory of an earlier attempt to the call.
  std::function<void(const std::string& path)> use_directory{};
  /// With ReplayTraits::previews_repeat: returns whether the preview finds no change.
  std::function<Task<bool>()> changes_nothing{};
};

/// One call of a primitive. The functions are the adapter's (engine/lua/calls/effect_calls.h).
struct CallSpec {
  std::string primitive;  ///< "kubectl.apply"
  Effect effect = Effect::once;
  Json arguments;  ///< in stored form: secrets are references
  Json identity;   ///< tells it from other calls of the primitive; null: its arguments do
  /// If set, the result of fingerprint(). After a project has moved, it is the fingerprint that the
  /// call had before (relocated_calls.h).
  std::string recorded_fingerprint{};

  /// Finds out what the intent has to say. Empty: the intent is empty. `occurrence` counts the
  /// equal calls of one attempt.
  std::function<Task<Intent>(CancelPtr cancel, std::uint32_t occurrence)> prepare;
  /// Makes another intent of the call durable.
  using Amend = std::function<Task<void>(Json intent)>;
  /// Does it. `intents` has the intent of a once call; for others it is empty, and so is `amend`.
  std::function<Task<Json>(CancelPtr cancel, std::vector<Json> intents, Amend amend)> run;

  /// In a dry run: replaces `prepare` and `run`, and returns the predicted result. Empty: the call
  /// is made.
  std::function<Task<Json>()> skip;

  /// With --step: asks the operator before the call is prepared. Not called if the result is
  /// recorded. Empty: nobody is asked.
  std::function<Task<void>()> confirm;

  bool is_handled = false;  ///< the recipe catches its error, so it is not repeated
  /// After an end that proves nothing its probe is asked at once, and the body goes on with what
  /// that says.
  bool asks_at_once = false;
  TracedSpec traced{};
  std::string description{};  ///< for call.begun

  /// Returns the hash by which the journal finds an equal call.
  std::string fingerprint() const;
};

/// Returns the recorded result of an equal once call; without one makes the call, and again if the
/// step's `retry` says so. The result is in stored form, but with placeholders for secrets. Throws
/// Error if it failed or must not be made here; Cancelled; CutShort if nobody knows whether it
/// happened; SessionStop if a person has to decide; RecordEnds as replay_call() does.
/// `spec` must outlive the task.
Task<Json> make_call(Session& session, Scope& scope, CallSpec&& spec);

}  // namespace runbook
