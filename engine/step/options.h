#pragma once
// What a recipe says of a step: its name, its body and its options.

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/io/task.h"
#include "engine/journal/next_action.h"
#include "engine/journal/stops/conflict.h"
#include "engine/step/effect.h"

namespace runbook {

/// retry = 3 | { attempts=3, initial="1s", max="1m", factor=2, jitter=true, on={"RB0613"} }.
struct RetryPolicy {
  int attempts = 1;  ///< all of them, the first included
  std::chrono::milliseconds initial{1'000};
  std::chrono::milliseconds max{60'000};
  double factor = 2;
  bool jitter = true;
  std::vector<Code> on;  ///< retry these errors and no others; empty: those marked transient

  /// Returns whether `on` has the error's code or, if `on` is empty, the error is marked transient.
  bool covers(const Error& error) const;
  /// Returns how long to wait after the attempt that failed as number `failed` of this session,
  /// counted from 1. With jitter it is a random time from half of that to all of it.
  std::chrono::milliseconds delay(int failed) const;
};

/// on_unknown: what happens to a step when nobody can tell whether one of its calls happened.
enum class OnUnknown { ask, rerun, fail };

struct Scope;
/// Does the work of a step. Returns the result in stored form; throws Error if the step fails.
using Body = std::function<Task<Json>(Scope& scope)>;
/// probe = fn(intents): finds out what became of an attempt that was cut off. `intents` is a list
/// of {primitive, arguments, intent, result?}, one for each call, in order.
using StepProbe = std::function<Task<Outcome>(Scope& scope, Json intents)>;
/// undo = fn(result): takes back what the step did. Receives the recorded result.
using StepUndo = std::function<Task<Json>(Scope& scope, RawJson result)>;

struct StepOptions {
  RetryPolicy retry;
  std::optional<std::chrono::milliseconds> timeout;  ///< of one attempt
  bool idempotent = false;
  bool reads = false;
  OnUnknown on_unknown = OnUnknown::ask;
  std::string renamed_from;  ///< the old name in the same scope, or a whole path
  StepProbe probe;           ///< empty if none
  StepUndo undo;             ///< empty if none

  Evidence evidence = Evidence::local;  ///< of the probe
  OnReplay on_replay = OnReplay::unset;
  std::string on_change;  ///< "ask", "rerun" or "reuse"; empty if it is inherited
};

/// Parses the option on_replay; nullopt if the value is not "reuse", "repeat" or "ask".
std::optional<OnReplay> parse_on_replay(const Json& value);

/// Reads an option table whose functions were replaced by null: the caller sets those. Throws
/// Error(option_unknown) with the nearest option, Error(option_invalid | duration_invalid) for a
/// wrong value. `also` names options that are allowed here too, and not read: key, jobs … of each.
StepOptions read_step_options(const Json& options, const std::vector<std::string_view>& also = {});

/// A step as the recipe requests it.
struct StepSpec {
  std::string segment;  ///< its name, which name_segment() or key_segment() has checked
  Kind kind = Kind::step;
  std::int64_t body_hash = 0;
  std::string site;  ///< "file:line"
  StepOptions options;
  std::uint32_t items = 0;     ///< as in event::StepStarted
  bool is_restricted = false;  ///< a question that not everybody may answer

  /// Returns what next_action() asks about.
  StepRequest request(const std::string& path) const {
    return {.path = path,
            .kind = kind,
            .body = body_hash,
            .site = site,
            .renamed_from = options.renamed_from};
  }
};

}  // namespace runbook
