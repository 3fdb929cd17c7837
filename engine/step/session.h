#pragma once
// What the steps of one session share. What happens to them is in the headers beside this one:
// steps.h runs a step, calls.h makes a call, questions.h asks a person, fan_out.h runs items,
// waits.h waits. All of it knows nothing of Lua: bodies, probes and calls are functions that it is
// given.

#include <chrono>
#include <deque>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

#include "engine/base/secrets/secret.h"
#include "engine/files/inputs/input_tracker.h"
#include "engine/io/loop.h"
#include "engine/journal/journal.h"
#include "engine/journal/locations/run_locations.h"
#include "engine/journal/next_action.h"
#include "engine/journal/notices/notice.h"
#include "engine/journal/progress.h"
#include "engine/journal/stops/conflict.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/step/expected_requests.h"
#include "engine/step/first_action.h"
#include "engine/step/loops/item_names.h"
#include "engine/step/options.h"
#include "engine/step/relocated_calls.h"
#include "engine/step/scope.h"
#include "engine/step/step_log.h"
#include "engine/step/unwind.h"
#include "engine/step/waiting_steps.h"
#include "engine/store/lost_session.h"

namespace runbook {

class DryRun;
class EqualCalls;
class WorkAccounting;
class RollbackWatch;
class ValueTracker;

struct SessionSettings {
  bool resumed = false;  ///< the run had a session before
  /// Executes nothing: a request without a recorded end throws RecordEnds. `cancel` and `undo`
  /// begin so, to learn what the recipe has registered.
  bool replay_only = false;
  /// With replay_only: keeps undo functions, and enters the bodies of finished steps to find those
  /// of the steps inside.
  bool collect_undos = false;
  bool accept_new = false;                  ///< dismisses all missing work
  std::chrono::milliseconds grace{30'000};  ///< for once calls in flight when a sibling fails
  std::filesystem::path run_folder;  ///< step logs lie in it; empty: none are written (tests)
  /// The run's directory, also in a dry run; empty: calls are not traced (tests).
  std::filesystem::path trace_folder{};
  std::filesystem::path root{};       ///< of the project
  std::vector<std::string> reuse{};   ///< the steps named by --reuse
  std::vector<std::string> repeat{};  ///< the steps named by --repeat
  bool has_terminal = false;          ///< a person can be asked
  std::vector<ReplayConflict>
      open_questions{};  ///< the conflicts that stopped the previous session
  std::vector<ReplayConflict> predicted_questions{};  ///< those that `reuse` may answer in advance
  bool is_reuse_from_question = false;                ///< a key or a form has chosen `reuse`
  std::uint32_t consented_sessions = UINT32_MAX;      ///< as in RunOptions
  bool has_mocks = false;
  std::string once_for{};  ///< for a lock function, which runs before the run is recorded
};

/// What a resumed session has replayed so far, for the table that it shows before it acts.
struct ReplayedSteps {
  std::vector<std::uint32_t> kept;               ///< indexes of steps that gave their recorded end
  std::map<std::uint32_t, std::int64_t> edited;  ///< by index, with items: the new body's hash
  std::string next;                              ///< the first request that is not a replay
  std::map<std::string, std::size_t> lists;      ///< how many items each fan-out has, by its path
};

/// One process driving one run. The recipe runner owns it, and keeps loop, journal, vault and
/// redactor alive longer. Loop thread only.
struct Session {
  Session(Loop& the_loop, Journal& the_journal, SecretVault& the_vault,
          const Redactor& the_redactor, SessionSettings the_settings);
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  const RunState& state() const { return journal.state(); }
  /// Returns true once the session is being stopped.
  bool is_stopping() const { return root.cancel->requested(); }
  /// Returns true until the first request that is not a replay; always false in a first session.
  bool is_replaying() const { return settings.resumed && first_action.is_ahead(); }
  /// Does what is due before the first action, once; throws as FirstAction::prepare() does.
  Task<void> prepare_to_act();

  /// Writes a line of the recipe into the log of the scope's step, with secrets masked. Outside a
  /// step there is no log.
  void log(const Scope& scope, std::string_view line);
  /// Writes masked lines of a command into that log. `stream` is "out" or "err".
  void log_output(const Scope& scope, std::string_view stream, std::string_view lines);
  /// Returns the file that log() writes; empty if none is written.
  std::filesystem::path log_file(const Scope& scope) const;
  /// Records why a call in the scope's step is not done yet, and when it gives up (0: nobody
  /// knows). An empty `why`: it goes on. Does nothing if that was said last, or outside of a step.
  void show_wait(const Scope& scope, const std::string& why, Timestamp until);
  /// Prints a warning. If its kind is a recorded one, the step's first warning of that kind is also
  /// kept for the run's last lines, `status` and JSON.
  void warn(const std::string& kind, const Sentence& text, const std::string& step = {}) const;

  Loop& loop;
  Journal& journal;
  SecretVault& vault;
  const Redactor& redactor;
  SessionSettings settings;
  Attempt top;
  Scope root;  ///< the recipe's top level
  StepLogs logs;
  InputTracker inputs{journal, vault, settings.root, settings.trace_folder, settings.resumed};
  const std::shared_ptr<WaitingSteps> waiting = std::make_shared<WaitingSteps>();

  // Set by the recipe runner. Each may be empty, except `notice` and `show`.

  DryRun* dry_run = nullptr;  ///< null in a real run
  RunLocations locations;     ///< saved in the journal before the first action
  /// Earlier sessions whose lease expired on another host, and whose commands may still be running.
  std::vector<LostSession> lost_sessions;
  /// Runs once in a resumed session, before the first request acts that is not a replay.
  std::function<Task<void>()> before_first_action;
  /// Asks the primitive of a call that was cut off what became of it. nullopt: it has no probe.
  std::function<Task<std::optional<Outcome>>(const CallState& call, CancelPtr cancel)> probe_call;
  /// Returns the arguments of a recorded call, with its path options at the present location.
  std::function<Json(const CallState& call)> present_arguments;
  /// Asks at the terminal, until the question is answered or nobody is there. What is answered is
  /// recorded, and wakes the step.
  std::function<Task<void>(const std::string& path, CancelPtr cancel)> ask;
  /// Called when the recipe reaches a step, group or loop, even one with a recorded end.
  std::function<void(const std::string& path)> on_reached;
  /// Called when the records at and below `from` have moved to `to`.
  std::function<void(const std::string& from, const std::string& to)> on_renamed;
  /// Returns whether this session must neither start nor recover the step.
  std::function<bool(const std::string& path)> is_held;
  LookAhead look_ahead;
  /// Returns the same for the sources that the run had at this event, with the present values. May
  /// be empty unless an unfinished item precedes an edit.
  std::function<LookAhead(Sequence event)> look_back;
  /// Called before each attempt of a step: may wait, skip the step, or stop the session. `cancel`:
  /// what is around the step ends.
  std::function<Task<void>(const std::string& path, Kind kind, CancelPtr cancel)> before_attempt;
  /// Called before a call with a side effect is prepared or recorded: may wait, or stop the
  /// session. `description` has placeholders in place of secrets.
  std::function<Task<void>(const Scope& scope, std::string description)> before_call;
  /// Asks a yes-or-no question at the terminal. Throws `refusal` after a no, or without a terminal.
  std::function<Task<void>(const Scope& scope, SessionStop refusal, std::vector<std::string> lines)>
      confirm;
  /// Receives the progress of loops and downloads, at every change.
  std::function<void(const WorkProgress& progress)> progress;
  /// Returns the value that the run's profile has for a secret; nullopt if it has none. Throws
  /// Error(secret_source_failed).
  std::function<std::optional<std::string>(const std::string& name)> profile_secret;
  /// Receives sentences for the operator. Never empty.
  std::function<void(const Sentence& sentence)> notice = [](const Sentence& /*sentence*/) {};
  /// Prints a notice in the formats that its kind asks for, and records nothing. Never empty.
  std::function<void(const Notice& notice)> show = [](const Notice& /*notice*/) {};

  // What the requests so far have left for those that follow.

  SessionView view;
  FirstAction first_action;
  ReplayedSteps replayed;
  std::vector<ReplayConflict> open_conflicts;      ///< each has stopped its step with a question
  std::map<std::string, StepUndo> undos;           ///< with collect_undos: by path
  std::unordered_set<std::string> above_undos;     ///< paths under which there are steps to undo
  std::unordered_set<std::string> answered_steps;  ///< that have taken --reuse or --repeat
  std::set<std::string>
      reasked_gates;                 ///< the gates that have listed changed files in this session
  std::set<std::string> used_reuse;  ///< the names of --reuse that have kept outdated steps
  std::deque<bool> used_fields;      ///< the flags of WatchedField, which Lua may set at any time
  std::unordered_set<std::string> matched_globs;    ///< of --limit, in the loops so far
  std::set<std::string> held_failures;              ///< see journal/waits/suspended_waits.h
  std::shared_ptr<RollbackWatch> rollback_watch;    ///< null until it is needed
  std::shared_ptr<WorkAccounting> work_accounting;  ///< likewise
  std::shared_ptr<EqualCalls> equal_calls;          ///< likewise
  std::shared_ptr<ValueTracker> value_tracker;      ///< likewise
  RelocatedCalls relocated_calls;
  std::optional<ItemNames> item_names;                ///< once there are items
  std::chrono::steady_clock::time_point last_turn{};  ///< when the loop last had its turn
};

}  // namespace runbook
