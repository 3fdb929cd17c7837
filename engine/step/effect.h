#pragma once
// What a call does to the outside world, and the two things that make a call safe that must not
// happen twice: its intent, and the outcome that a probe finds.

#include <optional>
#include <string>
#include <utility>

#include "engine/base/error.h"

namespace runbook {

/// Decides how a call is guarded, and what happens after it was cut off (engine/DESIGN.md).
enum class Effect {
  pure,        ///< uses nothing outside the program
  read,        ///< looks at the world and changes nothing
  idempotent,  ///< changes the world; making it again is the same as making it once
  once,        ///< must not happen twice: its intent is recorded first, and a probe asks after it
};
/// Returns the word that declarations and messages use: "idempotent".
std::string_view effect_name(Effect effect);

/// What is recorded before a once call acts, so that a later session can find out whether it
/// happened: signed bytes, a revision.
struct Intent {
  Json data;
  /// What the call uses up, "eth/<genesis>/<chain id>/<sender>" for a payment; empty if nothing.
  std::string resource;
};

/// Where a probe looks. Local evidence (files, processes, the local Docker daemon) belongs to one
/// working directory, so its absence in another one proves nothing.
enum class Evidence { local, remote };
/// Returns "local" or "remote".
std::string_view evidence_name(Evidence evidence);
/// Parses the value of an `evidence` option. Throws Error(option_invalid).
Evidence read_evidence(const Json& value);

/// What a probe found out about a call that was cut off.
struct Outcome {
  enum class Kind { done, failed, not_done, in_progress, cannot_tell };
  Kind kind = Kind::cannot_tell;
  Json value;  ///< done: the call's result
  /// in_progress: why it takes longer. cannot_tell: what was seen. not_done: what may still happen
  /// unless another call takes its place; mostly empty.
  std::string text;
  Json error;  ///< failed: the call's error. cannot_tell: an error to show instead of text
  bool is_over = false;  ///< cannot_tell: it cannot happen any more, so a person may settle it
  /// Overrides the declaration of the probe, for one whose evidence depends on the call.
  std::optional<Evidence> evidence{};
  /// not_done: what the call did or may have done before it stopped. Empty: it had no effect.
  std::string progress{};

  // Each returns an outcome of its kind.
  static Outcome done(Json value) { return {Kind::done, std::move(value), {}, {}}; }
  static Outcome failed(const Error& error) { return {Kind::failed, {}, {}, error.to_json()}; }
  static Outcome not_done() { return {Kind::not_done, {}, {}, {}}; }
  /// The call did not finish, and is safe to make again although it may have changed something.
  static Outcome partly_done(std::string progress) {
    Outcome outcome = not_done();
    outcome.progress = std::move(progress);
    return outcome;
  }
  static Outcome in_progress(std::string why) {
    return {Kind::in_progress, {}, std::move(why), {}};
  }
  static Outcome cannot_tell(std::string evidence) {
    return {Kind::cannot_tell, {}, std::move(evidence), {}};
  }
};

/// Returns the kind of the outcome in words, such as "not done".
std::string_view verdict_of(const Outcome& outcome);

}  // namespace runbook
