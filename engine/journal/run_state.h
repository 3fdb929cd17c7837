#pragma once
// The state of a run, as it follows from its events. Only apply() changes it (fold.h).

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

#include "engine/journal/events/event.h"
#include "engine/journal/old_run_rules.h"
#include "engine/journal/step_list.h"
#include "engine/journal/submission_state.h"

namespace runbook {

/// A once call of a step. A rewind or --rerun of its step makes it `forgotten`; as long as it is
/// open, it counts all the same.
struct CallState {
  enum class End { open, ok, failed };
  Sequence begun = 0;
  Timestamp begun_time = 0;
  std::uint32_t attempt = 0;
  std::uint32_t occurrence = 0;
  End end = End::open;
  bool forgotten = false;
  /// A skip, a failed mark, --rerun or on_unknown has ended it, although its outcome is unknown.
  bool is_abandoned = false;
  Sequence forgotten_at = 0;  ///< the event that discarded it, with the other calls of its step
  /// What a person said: whether it happened. A call that uses up a resource stays open with that,
  /// until its primitive has looked.
  std::optional<bool> said_done;
  std::string step, primitive, fingerprint, resource;
  Json arguments;
  std::vector<Json> intents;  ///< the first, then each amendment
  RawJson result;             ///< if ok
  Json error;                 ///< if failed
  std::string description{};  ///< read it through call_description()
};

/// An answer, mark or skip that ended a question, and what the question showed at that time.
struct QuestionDecision {
  std::string verdict{}, actor{}, comment{};
  Timestamp time = 0;
  std::string text{};
  Json shown = Json::value_t::null;
};

/// What a gate, ask or manual step asked last, and what was answered.
struct Question {
  event::GateOpened asked;
  Sequence opened = 0;
  Timestamp opened_time = 0;
  std::optional<event::AnswerRecorded> answer;
  Sequence answered = 0;
  Timestamp answered_time = 0;
  bool is_failed = false;  ///< its step has failed since it was answered: a denial counts once

  // Maintained by question_history.h.
  std::vector<QuestionDecision> decisions{};  ///< oldest first; a rewind keeps them
  Sequence inputs_changed = 0;  ///< the last event that may have changed the values that it shows
  bool follows_edits = false;   ///< an edit of the recipe is such an event
  /// The step's result from before a changed question reopened it. Undo and cancel replay it.
  std::optional<RawJson> former_result{};

  /// Returns whether it waits for an answer at this time.
  bool is_open(Timestamp now) const {
    return !answer && (asked.expires == 0 || now < asked.expires);
  }
};

/// The order of paths in which what lies under one follows it at once: '/' is before all else.
struct PathOrder {
  using is_transparent = void;
  bool operator()(std::string_view left, std::string_view right) const;
};

/// The hash of a path, for looking it up by text without making a string.
struct PathHash {
  using is_transparent = void;
  std::size_t operator()(std::string_view path) const {
    return std::hash<std::string_view>()(path);
  }
};

/// The host and the project root of a session.
struct SessionPlace {
  std::string host, root;
  bool operator==(const SessionPlace&) const = default;
};

struct RunState {
  // the run
  event::RunCreated created;
  Timestamp created_time = 0;
  RunPhase phase = RunPhase::running;
  int exit = -1;
  Json error;  ///< of the last session
  std::uint32_t sessions = 0;
  bool session_open =
      false;  ///< a session started and no end is recorded (alive or crashed: the lock tells)
  event::SessionStarted session;  ///< the latest
  Timestamp session_started_time = 0, updated = 0;
  bool finished = false;  ///< run.finished: for good
  /// An undo has reopened the run after its cancel, or after an earlier undo.
  bool is_reopened_by_undo = false;
  Sequence last = 0;
  std::optional<Submission> submission;  ///< the latest
  OldRunRules old_rules{};

  StepList steps;
  /// The records of steps that a new attempt, a rewind, a skip or a mark has replaced, by the path
  /// that the step has now, oldest first. Their `calls` are empty.
  std::map<std::string, std::vector<StepState>, std::less<>> former_records{};
  /// No step below this index is `running`: a session that starts need not look at those.
  std::size_t running_from = 0;
  std::deque<CallState> calls;
  boost::unordered_flat_map<Sequence, std::uint32_t> call_index;
  std::vector<std::uint32_t>
      open_calls;  ///< indexes of calls without an end, whatever happened to their step

  std::map<std::string, Json> values;  ///< read through records/kinds.h
  /// The keys that `values` has had in a step's scope, without the scope. Most kinds never occur.
  std::set<std::string> scoped_value_keys;
  std::map<std::string, std::uint32_t> loop_sizes{};  ///< by the path of the loop
  std::map<std::string, Json> targets, services, outputs, state_puts;
  std::vector<event::AttachmentAdded> attachments;
  std::vector<std::string> notes;
  std::map<std::string, Question, std::less<>> questions;  ///< by step; forgotten with it
  std::optional<event::CancelRequested> cancel;            ///< nothing but `finally`s runs any more

  /// Questions that a rewind has removed from `questions`, until they are asked again.
  std::map<std::string, Question, std::less<>> forgotten_questions{};

  std::vector<Sequence> starts;  ///< of sessions
  /// The working directory of each session in `starts`, from the option `directory` of
  /// session.started. Empty for a session of a released version.
  std::vector<std::string> directories;
  std::vector<SessionPlace> places;      ///< of each session in `starts`
  std::vector<Sequence> edits;           ///< when a source was loaded that had changed
  std::set<std::string> edited_files{};  ///< the names of those sources
  /// The values of --new and --same, from the session that has found the latest edit on.
  std::vector<std::string> said_new, said_same;

  /// Prefixes of groups, each and parallel that failed and were handled: nothing under them starts
  /// again.
  std::map<std::string, Sequence, std::less<>> closed;

  /// By body hash, so that the steps of one function share the text.
  std::unordered_map<std::int64_t, SharedText> sites;

  /// Returns null if the run knows no such step.
  const StepState* find_step(std::string_view path) const { return steps.find(path); }
  /// Returns the calls of a step that are not forgotten, in the order in which they began.
  std::vector<const CallState*> calls_of(const StepState& step) const;
  /// Returns the calls of a step that have no recorded end, forgotten ones too, in the same order.
  std::vector<const CallState*> open_calls_of(std::string_view path) const;

  /// Bookkeeping of the rule for handled failures, by path; see failures.h.
  struct Failure {
    Sequence at = 0;    ///< event of the failure
    std::string scope;  ///< once handled: the scope that went on
  };
  using Failures = std::map<std::string, Failure, PathOrder>;
  Failures fresh_failures;    ///< failed in this session, not (yet) followed by anything
  Failures handled_failures;  ///< as StepState::handled, over all sessions
};

/// Returns whether a step runs in `finally`, `on_fail` or `undo`, not in the recipe itself.
bool is_ending(std::string_view path);

bool has_result_or_failed_mark(const StepState& step);
/// Returns whether an operator has skipped the step, or marked it as done or failed.
bool has_operator_decision(const StepState& step);

}  // namespace runbook
