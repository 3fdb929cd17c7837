#include "engine/session/admission.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <map>
#include <system_error>
#include <utility>

#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/tick_key.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/load.h"
#include "engine/journal/locations/path_prefixes.h"
#include "engine/journal/open_call.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/session/run_search.h"
#include "engine/session/schedule_ticks.h"
#include "engine/store/run_conflicts.h"
#include "engine/store/run_cursor.h"
#include "engine/store/run_owner.h"

namespace runbook {
namespace {

RunRow row_for_store(Store& store, const Project& project, const RunRow& run) {
  return store.shared() == nullptr ? run : with_portable_locks(project, run);
}

/// Returns changes that replace the project root in a lock with ".", also where the lock reaches
/// the root through a symbolic link, as $PWD can.
std::vector<PrefixChange> root_replacements(const Project& project, const std::string& lock) {
  std::vector<PrefixChange> changes{{project.root.string(), "."}};
  for (std::size_t at = lock.find('/'); at != std::string::npos; at = lock.find('/', at + 1)) {
    std::filesystem::path directory;
    std::error_code absent;
    for (const std::filesystem::path& name : std::filesystem::path(lock.substr(at))) {
      directory /= name;
      if (!std::filesystem::is_directory(directory, absent)) {
        break;
      }
      if (std::filesystem::equivalent(directory, project.root, absent)) {
        changes.push_back({directory.string(), "."});
        break;
      }
    }
  }
  return changes;
}

/// Searches the unfinished runs, the newest first, for one that blocks the asked run.
class RivalSearch {
 public:
  /// `filter` restricts the runs that count.
  RivalSearch(Store& store, const Project& project, const Admission& asked, RunFilter filter)
      : store_(store),
        asked_(asked.run),
        ignored_(asked.ignored),
        is_tick_(asked.is_tick),
        locks_(locks_of(row_for_store(store, project, asked.run))),
        root_(project.root.string()),
        recipe_(project, store, asked.run.recipe),
        filter_(std::move(filter)),
        ticks_(store) {
    filter_.states = unfinished_states();
  }

  /// Returns the newest run that has one of the asked locks or, if `by_recipe`, is of the recipe.
  std::optional<Rival> among_all(bool by_recipe) {
    if (locks_.empty()) {
      return by_recipe ? among_recipe() : std::nullopt;
    }
    RunCursor runs(store_, filter_);
    while (const RunRow* other = runs.next()) {
      if (!shared_lock(*other, locks_).empty() || (by_recipe && recipe_.contains(*other))) {
        if (std::optional<Rival> rival = as_rival(*other)) {
          return rival;
        }
      }
    }
    return std::nullopt;
  }

  /// Returns the newest run of the recipe. If a lock is asked, runs with another one do not count.
  std::optional<Rival> among_recipe() {
    RunFilter filter = recipe_.narrowed(filter_);
    std::optional<RunCursor> runs(std::in_place, store_, filter);
    while (const RunRow* other = runs->next()) {
      if (!recipe_.contains(*other) || has_other_lock(*other)) {
        continue;
      }
      if (std::optional<Rival> rival = as_rival(*other)) {
        return rival;
      }
      if (locks_.empty() && filter.states.size() > 1 && is_superseded(*other) &&
          newer_by_scope_.contains("")) {
        filter.states = states_of({RunPhase::running});  // older runs only count while they execute
        filter.after = {other->created, other->number};
        runs.emplace(store_, filter);
      }
    }
    return std::nullopt;
  }

  /// Returns the operator's unfinished runs of the recipe that have no other lock, even those that
  /// block nothing.
  std::vector<RunRow> runs_to_restart() {
    std::vector<RunRow> found;
    RunCursor runs(store_, recipe_.narrowed({.states = unfinished_states(), .only_own = true}));
    while (const RunRow* other = runs.next()) {
      if (recipe_.contains(*other) && !has_other_lock(*other)) {
        found.push_back(*other);
      }
    }
    return found;
  }

 private:
  /// REQUIRES: `other` is of the recipe, or has one of the asked locks.
  std::optional<Rival> as_rival(const RunRow& other) {
    if (other.id == asked_.id || std::ranges::count(ignored_, other.id) > 0) {
      return std::nullopt;
    }
    const std::string lock = shared_lock(other, locks_);
    const bool counts_if_idle = !lock.empty() || !is_superseded(other);
    if (!counts_if_idle && static_cast<RunPhase>(other.state) != RunPhase::running) {
      return std::nullopt;
    }
    const RunOwner owner = find_run_owner(store_, other.id);
    Rival found{.run = other, .driver = owner.driver, .lock = lock};
    if (found.driver.pid == 0 && !is_submitted(other)) {
      if (!counts_if_idle && !owner.silent) {
        return std::nullopt;
      }
      const RunState state = read_run_state(store_, other.id);
      if ((state.steps.empty() || (lock.empty() && is_independent(other, state))) &&
          !owner.silent) {
        return std::nullopt;
      }
      if (state.last == 0) {
        found.silent_starter = owner.silent;
      }
      found.payments = open_payments_text(state);
      found.way_on = is_being_undone(state) ? "undo" : "resume";
      found.next_command =
          with_kept_options({found.way_on, other.id}, kept_options(state, other.id));
      found.repeats = new_run_repeats(state, "a new run may repeat ");
      found.lost = find_lost_events(store_, other.id);
      found.environment = run_environment(state);
      found.can_restart = other.is_own && !owner.silent && recipe_.contains(other) &&
                          !has_other_lock(other) && !refusal_to_restart(state, other.id) &&
                          (is_tick_ || can_restart_others(found));
    }
    return found;
  }

  /// `--restart` cancels all unfinished runs of the recipe, or none.
  bool can_restart_others(const Rival& rival) {
    const auto can_restart = [&](const RunRow& row) {
      if (row.id == rival.run.id || row.head == 0) {
        return true;
      }
      const RunOwner owner = find_run_owner(store_, row.id);
      const std::optional<RunState> state = read_intact_run_state(store_, row.id);
      return state && owner.driver.pid == 0 && !owner.silent &&
             run_environment(*state) == rival.environment && !refusal_to_restart(*state, row.id);
    };
    return std::ranges::all_of(runs_to_restart(), can_restart);
  }

  /// Returns whether the asked run is a tick, and `other` belongs to another schedule.
  bool is_independent(const RunRow& other, const RunState& state) {
    return is_tick_ && are_of_different_schedules(asked_.once_for, other.once_for) &&
           ticks_.is_tick(other.once_for) && state.submission;
  }

  /// A lock that contains a path in the project counts as the same lock in another checkout.
  bool has_other_lock(const RunRow& other) {
    if (locks_.empty() || other.lock.empty() || !shared_lock(other, locks_).empty()) {
      return false;
    }
    std::string lock = asked_.lock;
    const std::size_t start = lock.find(root_);
    return start == std::string::npos ||
           lock.replace(start, root_.size(), recorded_root(store_, other.id)) != other.lock;
  }

  /// Returns whether a newer run of the recipe supersedes `other`. REQUIRES: calls go from newer to
  /// older runs.
  bool is_superseded(const RunRow& other) {
    if (!finished_runs_) {
      finished_runs_.emplace(store_, recipe_.narrowed({.states = finished_states()}));
      finished_ = finished_runs_->next();
    }
    const RunRow older = ticks_.without_false_tick(other);
    const auto is_found = [&] {
      return std::ranges::any_of(
          newer_by_scope_, [&](const auto& newer) { return supersedes(newer.second, older); });
    };
    for (; !is_found() && finished_ != nullptr && is_newer_run(*finished_, other);
         finished_ = finished_runs_->next()) {
      if (finished_->id != asked_.id && recipe_.contains(*finished_)) {
        const RunRow newer = ticks_.without_false_tick(*finished_);
        newer_by_scope_.try_emplace(std::string(tick_scope(newer.once_for)), newer);
      }
    }
    return is_found();
  }

  Store& store_;
  const RunRow& asked_;
  const std::vector<std::string>& ignored_;
  const bool is_tick_;
  const std::vector<std::string> locks_;
  const std::string root_;
  RecipeRuns recipe_;
  RunFilter filter_;
  ScheduleTicks ticks_;
  std::optional<RunCursor> finished_runs_;
  const RunRow* finished_ = nullptr;  ///< the next finished run that may be of the recipe
  std::map<std::string, RunRow> newer_by_scope_;  ///< the newest one read, by tick_scope()
};

std::optional<Rival> search_rival(Store& store, const Project& project, const Admission& asked,
                                  RunFilter filter) {
  const bool is_lock_enough = store.shared() != nullptr && !asked.run.lock.empty();
  return RivalSearch(store, project, asked, std::move(filter))
      .among_all(asked.alone_of_recipe && !is_lock_enough);
}

}  // namespace

RunRow with_portable_locks(const Project& project, RunRow run) {
  for (const std::string& lock : locks_of(run)) {
    auto portable = replace_directories(lock, root_replacements(project, lock)).get<std::string>();
    if (portable != lock && std::ranges::count(run.child_locks, portable) == 0) {
      run.child_locks.push_back(std::move(portable));
    }
  }
  return run;
}

std::optional<OnceForRun> find_once_for(Store& store, const Project& project,
                                        const std::string& recipe, const std::string& value,
                                        bool is_fresh, std::string_view ignored) {
  std::optional<OnceForRun> ended;
  if (value.empty()) {
    return ended;
  }
  for (RunRow& other : store.runs_once_for(value)) {
    if (other.id == ignored) {
      continue;
    }
    // Only the journal records the project of a run, which matters if projects share the store.
    const bool has_journal = other.head > 0;
    if (has_journal ? !is_run_of(project, store, other, recipe) : other.recipe != recipe) {
      continue;
    }
    const RunOwner owner = find_run_owner(store, other.id);
    other = store.find_run(other.id).value_or(other);  // its driver may have ended it meanwhile
    const auto phase = static_cast<RunPhase>(other.state);
    if (phase == RunPhase::ok) {
      return OnceForRun{.run = other};
    }
    if (reserves_once_for(other)) {
      if (owner.driver.pid != 0 || other.head > 0) {
        return OnceForRun{.run = other, .driver = owner.driver};
      }
      if (owner.silent) {  // otherwise its process died before the first event
        return OnceForRun{.run = other, .silent_starter = owner.silent};
      }
    } else if (!ended && !is_fresh) {
      const auto state = has_journal ? read_intact_run_state(store, other.id) : std::nullopt;
      ended = OnceForRun{
          .run = other,
          .repeats =
              state ? new_run_repeats(*state)
                    : "; its record is gone, so check which of its calls a new run would repeat"};
    }
  }
  return ended;
}

std::optional<Rival> admit(Store& store, const Project& project, const Admission& asked) {
  std::optional<Rival> rival;
  store.admit_run(row_for_store(store, project, asked.run), [&] {
    if (asked.is_new) {
      if (const auto same_value =
              find_once_for(store, project, asked.run.recipe, asked.run.once_for,
                            !asked.alone_of_recipe, asked.run.id)) {
        throw same_value->refusal();
      }
    }
    rival = search_rival(store, project, asked, {.with_empty = true});
    return !rival;
  });
  return rival;
}

std::optional<Rival> find_rival(Store& store, const Project& project, const std::string& recipe) {
  Admission asked{.run = {}, .alone_of_recipe = true};
  asked.run.recipe = recipe;
  return find_rival(store, project, asked);
}

std::optional<Rival> find_rival(Store& store, const Project& project, const Admission& asked) {
  return search_rival(store, project, asked, {});
}

std::optional<Rival> find_own_rival(Store& store, const Project& project, const std::string& recipe,
                                    const std::string& lock) {
  Admission asked;
  asked.run.recipe = recipe;
  asked.run.lock = lock;
  return RivalSearch(store, project, asked, {.only_own = true}).among_recipe();
}

std::vector<RunRow> find_runs_to_restart(Store& store, const Project& project,
                                         const Admission& asked) {
  return RivalSearch(store, project, asked, {}).runs_to_restart();
}

}  // namespace runbook
