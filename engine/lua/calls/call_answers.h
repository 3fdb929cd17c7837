#pragma once
// In a run under test the test answers the calls that would reach outside.

#include <optional>
#include <string>

#include "engine/step/effect.h"

namespace runbook {

/// A call as the test hears of it: options in stored form, secrets masked.
struct ToldCall {
  std::string name;  ///< "kubectl.get"
  std::string step;  ///< empty: outside steps
  Json options;
  Effect effect = Effect::once;
  bool is_local = false;  ///< it reaches no further than the run's own files
  bool is_probe = false;  ///< its primitive is asked what became of it; the call is not made
  /// Names a once call that the test answers, so that settle() can ask about it; else empty.
  std::string token{};
  bool is_probed = true;   ///< where is_probe: its primitive has a probe
  bool is_body = false;    ///< a function in Lua that really runs: its calls are told, too
  bool is_within = false;  ///< made by such a function
};

/// The test. Its last four methods wait for it, and the whole run with them, so that the order of
/// calls is the same every time. They throw Error(internal) if the test is gone.
class CallAnswers {
 public:
  virtual ~CallAnswers() = default;

  /// Returns whether the test answers this primitive. Else the call is real, and the test hears of
  /// it by begins() and ends(), as of each call that changes local files.
  virtual bool answers(const std::string& name) const = 0;
  /// Returns whether the test wants this function in Lua to run for real: then it answers none of
  /// the calls that the body makes.
  virtual bool makes_real(const std::string& name) const = 0;
  /// Returns the result in stored form. Throws the Error that the test gives.
  virtual Json answer(const ToldCall& call) = 0;
  /// Returns what became of a call whose end is not recorded. nullopt: ask its primitive.
  virtual std::optional<Outcome> settle(const ToldCall& call) = 0;

  /// Says that a real call begins, a body that is made for real, or a probe.
  virtual void begins(const ToldCall& call) = 0;
  /// Says that a real call, or such a body, has succeeded, which is not recorded yet.
  virtual void ends(const ToldCall& call, const Json& result) = 0;
};

}  // namespace runbook
