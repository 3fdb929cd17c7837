#pragma once
// Where code of a recipe runs: the prefix of the names that it gives, the attempt that its calls
// belong to, and whether it may act.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "engine/io/cancel.h"
#include "engine/journal/requested_paths.h"
#include "engine/journal/stops/conflict.h"
#include "engine/store/store.h"

namespace runbook {

class AttemptReplay;
struct StepOptions;
/// What a function of the recipe was called for, where its arguments do not say it. Defined in
/// engine/lua/globals/situation.h.
struct Situation;

/// The failed attempts of a step in this session. A call that was repeated alone counts as one.
struct Retries {
  const StepOptions& options;
  int failed = 0;
  std::string refused;  ///< message of the error after which the call could not be repeated
  std::string why;      ///< why it could not
};

/// Keeps the search for an equal once call from visiting all calls of the step (once_matching.h).
struct OnceCallIndex {
  std::size_t passed = 0;   ///< leading calls of the step that cannot be claimed any more
  std::size_t indexed = 0;  ///< leading calls that are in `begun`
  std::unordered_set<std::string> begun;
};

/// A field of a result whose use is a conflict.
struct WatchedField {
  const char* name = nullptr;
  bool* is_used = nullptr;
};

/// One attempt of one step in this session. The recipe's top level is one too, with an empty path
/// and number 0.
struct Attempt {
  std::string path;
  std::uint32_t number = 0;
  RequestedPaths names;                  ///< paths requested in it, each once
  std::unordered_set<Sequence> claimed;  ///< once calls that it made, or got from the record
  /// How often it has made each call, by primitive and fingerprint.
  std::map<std::pair<std::string, std::string>, std::uint32_t> occurrences;
  /// How many unnamed values it has recorded, by scope and function.
  std::map<std::string, std::uint32_t> ordinals;
  Retries* retries = nullptr;  ///< of the step; null at the top level
  OnceCallIndex once_index;
  std::vector<Sequence>
      substituted;  ///< once calls that --reuse gave to a call with other arguments

  Attempt* parent = nullptr;
  OnReplay on_replay = OnReplay::ask;
  bool has_probe = false;                 ///< the step has one
  bool is_retry = false;                  ///< the previous attempt was made in this session
  bool only_reads = false;                ///< its commands count as reads
  bool has_recorded_values = false;       ///< it has received a value from an earlier attempt
  bool has_new_values = false;            ///< it has executed a call
  std::size_t nested_steps = 0;           ///< steps and groups that it has requested
  WatchedField watched_field;             ///< of the result that is being returned
  std::shared_ptr<AttemptReplay> replay;  ///< null until it is needed
};

/// `look` is for code that may only read: setup, target, probe, why, wait_until. It records no
/// values.
enum class Mode { act, look };

struct Scope {
  std::string path;  ///< prefix of the names inside
  Attempt* attempt;  ///< the innermost one; never null
  CancelPtr cancel;
  Mode mode = Mode::act;
  std::shared_ptr<const Situation> situation;  ///< null in the recipe's own steps
  bool is_preview = false;  ///< in a dry run: the code is a module's preview, not the recipe
  OnReplay on_replay = OnReplay::ask;  ///< the default of the steps inside

  bool in_step() const { return attempt->number != 0; }
  /// Returns the same place for code that may only read.
  Scope looking() const {
    Scope scope = *this;
    scope.mode = Mode::look;
    return scope;
  }
};

}  // namespace runbook
