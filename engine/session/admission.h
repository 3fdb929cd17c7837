#pragma once
// Decides whether a run may begin, or go on, beside the others. There is one unfinished run of a
// recipe, and one for each name of recipe{ lock = }. A run keeps others out while a session drives
// it; after that only if a step has begun and, but for a lock, no newer run of the recipe has ended
// for good. In a shared store, a run that has a lock is only blocked by runs with the same lock.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/advice/invocation.h"
#include "engine/base/error.h"
#include "engine/recipe/project.h"
#include "engine/store/lost_events.h"
#include "engine/store/lost_session.h"

namespace runbook {

struct RunState;

/// The commands that start a run which another one has blocked.
struct NewRunCommands {
  std::optional<CommandLine> start{};
  std::optional<CommandLine> restart{};
};
/// Returns those that start it beside the other run, with --fresh.
NewRunCommands commands_beside_rival(const Invocation& invocation);

/// A run that keeps another one out.
struct Rival {
  RunRow run;
  Driver driver;     ///< pid 0 if no process drives it
  std::string lock;  ///< the name that both want; empty: it is of the same recipe
  /// What it may have paid, and nobody has looked yet. Empty as long as it is driven.
  std::string payments = {};
  std::string way_on = "resume";  ///< goes on with it once nobody drives it: resume, or undo
  std::optional<LostSession> silent_starter{};  ///< see OnceForRun::silent_starter
  CommandLine next_command{};                   ///< `way_on` with the run's ID and its kept options
  std::optional<LostEvents> lost{};             ///< if set, refusal() reports this instead
  std::string repeats{};                        ///< new_run_repeats(), as a note
  bool can_restart = false;                     ///< `run --restart` would cancel it
  std::string environment{};                    ///< run_environment()

  /// Returns a copy that offers --restart only if the new run has the same run_environment().
  Rival for_start(const std::string& new_environment) const;
  /// Returns the error for the blocked run: lock_held if a live process has the lock, run_locked
  /// for a silent starter, else unfinished_run. `commands` is empty if no new run was to begin.
  Error refusal(const NewRunCommands& commands) const;
  /// Returns refusal() for a run of the same recipe whose lock rules out --fresh.
  Error refusal_with_lock(const Invocation& invocation) const;
};

/// What a run wants to have for itself.
struct Admission {
  RunRow run;                    ///< with its lock, if any
  bool alone_of_recipe = false;  ///< no other unfinished run of its recipe may be there
  bool is_new = false;           ///< so its RunRow::once_for must be unused
  bool is_tick = false;          ///< a stopped run of another schedule blocks it only by a lock
  /// The IDs of runs that do not count, because they will be cancelled first.
  std::vector<std::string> ignored{};
};

/// The run that a recipe already has for a value of --once-for.
struct OnceForRun {
  RunRow run;       ///< possibly of a pruned run: see Store::runs_once_for()
  Driver driver{};  ///< pid 0 if no process executes it, or it has succeeded
  /// The owner of a run without events, if its lease has expired but can still be renewed. Such a
  /// run can be neither resumed nor cancelled, so other runs have to wait.
  std::optional<LostSession> silent_starter{};
  std::string repeats{};  ///< new_run_repeats() of a cancelled or undone run

  /// Returns the error for a second run: run_locked, once_for_ended or unfinished_run.
  Error refusal() const;
};

/// Returns the run that rules out a new run of `recipe` (RunRow::recipe) for `value`: one that has
/// succeeded or is unfinished; else, unless `is_fresh`, the newest cancelled or undone one. Returns
/// nullopt if there is none, or `value` is empty. The run with the ID `ignored` does not count.
std::optional<OnceForRun> find_once_for(Store& store, const Project& project,
                                        const std::string& recipe, const std::string& value,
                                        bool is_fresh, std::string_view ignored = {});

/// Creates the run, or gives its name and lock to the one that exists, and returns nullopt. If
/// others keep it out, returns the newest of them, and changes nothing. Throws as the store does,
/// and OnceForRun::refusal().
/// REQUIRES: the caller drives the run, so that others see that it lives.
std::optional<Rival> admit(Store& store, const Project& project, const Admission& asked);

/// Returns the run that would keep a new one of this recipe (RunRow::recipe) out; nullopt if there
/// is none. Passes over locks and runs without an event: only admit() is sure. Changes nothing.
/// Throws Error(journal_corrupt), as admit() does, if the journal of another run is damaged.
std::optional<Rival> find_rival(Store& store, const Project& project, const std::string& recipe);
/// Returns the run that admit() would name, likewise.
std::optional<Rival> find_rival(Store& store, const Project& project, const Admission& asked);
/// Returns the caller's run of the recipe that `run --continue` resumes. `lock` is the lock of the
/// new run, or empty if that is unknown; runs with another lock do not count. Throws
/// Error(journal_corrupt).
std::optional<Rival> find_own_rival(Store& store, const Project& project, const std::string& recipe,
                                    const std::string& lock);

/// Returns the caller's unfinished runs of the recipe, the newest first, except those that have
/// another lock than the asked run. Throws Error(journal_corrupt).
std::vector<RunRow> find_runs_to_restart(Store& store, const Project& project,
                                         const Admission& asked);

/// Returns why an operator must look at an idle run before a new start may cancel it.
std::optional<Error> refusal_to_end(const RunState& state, const std::string& run);
/// Returns why `run --restart` must not cancel a run that no process executes.
std::optional<Error> refusal_to_restart(const RunState& state, const std::string& run);

/// Returns "--profile NAME --on CLUSTER", or the part that applies. A restart replaces only a run
/// with the same value. `profile` is a string or null.
std::string run_environment(const Json& profile, const std::string& cluster);
std::string run_environment(const RunState& state);

/// Returns the row for a shared store: a lock that contains the project root is also held with "."
/// in its place, to exclude runs in other checkouts. The literal name may be a remote path, and
/// stays.
RunRow with_portable_locks(const Project& project, RunRow run);

/// Returns the run's ID, followed by " (started by bob@host)" if it is a colleague's run.
std::string run_with_starter(const RunRow& run);

}  // namespace runbook
