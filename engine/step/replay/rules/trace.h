#pragma once
// A step's trace: the calls of all its attempts, in order, and their effects on the files and keys
// that it used. Member names and enum values are stored, and must not change.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/journal/stops/conflict.h"

namespace runbook::replay {

/// `failed_step` is a nested step whose error reached the traced step.
enum class CallClass : std::uint8_t { read, idempotent, once, failed_step };
enum class CallStatus : std::uint8_t { open, ok, failed, interrupted };

struct CallEnd {
  CallStatus status = CallStatus::open;
  std::uint64_t sequence = 0;           ///< the journal's last event
  std::string digest{};                 ///< of the result or error
  bool has_value = false;               ///< false if only the digest could be kept
  Json value = Json::value_t::null;     ///< the result or error, with placeholders for secrets
  Json counters = Json::value_t::null;  ///< of a primitive written in Lua: see ReplayedCall
  /// As a successful fs.write or fs.copy left its target, or of conversion_stamp().
  std::string target_stamp{};
};

struct TracedCall {
  CallClass type = CallClass::read;
  std::string key{};  ///< equal for the same call in different attempts
  std::string primitive{};
  std::string site{};    ///< "file:line"
  std::string text{};    ///< a description with the arguments
  std::string target{};  ///< see targets.h; empty if the call may use anything
  std::string source{};  ///< of a copy
  std::string source_stamp{};
  std::int64_t time = 0;
  std::uint64_t sequence = 0;  ///< the journal's last event when the call began
  bool reverts_nothing = false;
  bool is_skipped = false;    ///< the attempt reached the call, but did not execute it
  bool keeps_record = false;  ///< later attempts are still compared with the earlier result

  // A side effect of a nested step:
  std::string step{};           ///< its path, relative to the traced step
  bool follows_read = false;    ///< that step has made a call that a new attempt repeats
  bool needs_operator = false;  ///< that step has no option that resolves an interrupted call

  CallEnd end{};
  std::size_t attempt = 0;  ///< index into Trace::attempts; not stored

  bool is_own() const { return step.empty(); }
  bool is_effect() const {
    return !is_skipped && (type == CallClass::idempotent || type == CallClass::once);
  }
  /// Returns "fs.read at deploy.lua:12", which may be stored in the journal.
  std::string name() const { return site.empty() ? primitive : primitive + " at " + site; }
};

/// `none`: the attempt's first observation of the target. `unknown`: a change between two calls.
enum class Cause : std::uint8_t { none, call, unknown };

struct Observation {
  std::string target{};
  std::string stamp{};
  Cause cause = Cause::none;
  std::size_t call = 0;        ///< the call that made the change, or that was about to begin
  bool is_concurrent = false;  ///< a step outside the traced one wrote the target during that call
};

/// Default for an attempt that was interrupted.
struct AttemptOutcome {
  bool has_ended = false;               ///< with a result or an error
  bool called_fail = false;             ///< the error came from `fail`, `error` or `assert`
  std::vector<std::string> rethrown{};  ///< the keys of the calls whose error ended the attempt
};

/// A subject is the key of a read, or a constant in engine/step/replay/replay_conflicts.h.
struct Answers {
  std::string question{};  ///< the subject of the open question
  std::map<std::string, OnReplay> by_subject{};
  std::uint64_t sequence = 0;  ///< the journal's last event at the latest answer
};

struct Trace {
  std::vector<TracedCall> calls;
  std::vector<Observation> observations;
  std::vector<AttemptOutcome> attempts;
  Answers answers;

  /// Adds a record that one of the functions below has made. Throws std::exception if it is
  /// malformed.
  void apply(const Json& record);
};

Json attempt_record();
Json outcome_record(const AttemptOutcome& outcome);
Json call_record(const TracedCall& call);
Json end_record(std::size_t call, const CallEnd& end);
Json observation_record(const Observation& observation);
Json answers_record(const Answers& answers);

}  // namespace runbook::replay
