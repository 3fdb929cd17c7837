#include "engine/session/admission.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/command_text.h"
#include "engine/base/file_lock.h"
#include "engine/base/normal_form.h"
#include "engine/base/shown_text.h"
#include "engine/journal/load.h"
#include "engine/journal/open_call.h"
#include "engine/journal/undo_order.h"
#include "engine/session/opened_run.h"

namespace runbook {
namespace {

std::vector<std::string> locks_of(const RunRow& run) {
  std::vector<std::string> locks = run.child_locks;
  if (!run.lock.empty()) {
    locks.insert(locks.begin(), run.lock);
  }
  return locks;
}

/// Returns the first lock of `other` that is also in `wanted`; empty if there is none.
std::string shared_lock(const RunRow& other, const std::vector<std::string>& wanted) {
  for (const std::string& lock : wanted) {
    for (const std::string& held : locks_of(other)) {
      if (shared_spelling(held) == shared_spelling(lock)) {
        return held;
      }
    }
  }
  return {};
}

/// Compares what is asked with the other runs of the store, the newest first.
class Comparison {
 public:
  Comparison(Store& store, const Project& project, const Admission& asked)
      : store_(store), project_(project), asked_(asked), locks_(locks_of(asked.run)) {}

  bool keeps_out(const RunRow& other) {
    const bool has_ended = is_for_good(static_cast<RunPhase>(other.state));
    if (has_ended && recipe_is_done_) {
      return false;
    }
    const std::string lock = shared_lock(other, locks_);
    const bool same_lock = !lock.empty();
    const bool same_recipe =
        asked_.alone_of_recipe && is_run_of(project_, store_, other, asked_.run.recipe);
    if (!same_lock && !same_recipe) {
      return false;
    }
    if (has_ended) {
      recipe_is_done_ = recipe_is_done_ || same_recipe;
      return false;
    }
    const int driver = store_.driver_of(other.id).pid;
    Rival found{.run = other, .driver = driver, .lock = lock};
    if (driver == 0) {
      const bool counts = same_lock || !recipe_is_done_;
      const RunState state = counts ? read_run_state(store_, other.id) : RunState();
      if (state.steps.empty()) {
        return false;
      }
      found.payments = open_payments_text(state);
      found.way_on = undo_has_begun(state) && !state.cancel ? "undo" : "resume";
    }
    rival_ = std::move(found);
    return true;
  }

  const std::optional<Rival>& rival() const { return rival_; }

 private:
  Store& store_;
  const Project& project_;
  const Admission& asked_;
  const std::vector<std::string> locks_;
  bool recipe_is_done_ = false;  ///< a newer run has ended: older ones are left as they are
  std::optional<Rival> rival_;
};

}  // namespace

Error Rival::refusal(const std::string& start) const {
  const Json detail{{"run", run.id}, {"way_on", way_on}};
  if (driver != 0 && !lock.empty()) {
    return {Code::lock_held,
            fmt::format("lock \"{}\" is held by run {}, which is still running", lock, run.id),
            fmt::format("follow it: {}", command_text("logs", {run.id}, "-f")), detail};
  }
  const std::string another = "start another: " + start;
  if (driver != 0) {
    return {
        Code::unfinished_run,
        fmt::format("run {} of this recipe is already running ({})", run.id, process_text(driver)),
        fmt::format("follow it:        {}\nor {}", command_text("logs", {run.id}, "-f"), another),
        detail};
  }
  const std::string unseen =
      payments.empty() ? "" : fmt::format("; resuming checks the outcome of {}", payments);
  const std::string ways =
      fmt::format("continue it:      {}\nor cancel it:     {}", command_text(way_on, {run.id}),
                  command_text("cancel", {run.id}));
  if (!lock.empty()) {
    return {Code::unfinished_run,
            fmt::format("unfinished run {} holds the lock \"{}\"{}", run.id, lock, unseen),
            start.empty() ? ways : fmt::format("{}\nand then start:   {}", ways, start), detail};
  }
  return {Code::unfinished_run,
          fmt::format("an unfinished run of this recipe exists: {} (since {}){}", run.id,
                      format_timestamp(run.updated), unseen),
          fmt::format("{}\nor {}", ways, another), detail};
}

Error Rival::refusal_with_lock(const std::string& start) const {
  Error error = refusal(start);
  error.hint = Rival{run, driver, run.lock, payments, way_on}.refusal(start).hint;
  return error;
}

Error OnceForRun::refusal() const {
  const auto phase = static_cast<RunPhase>(run.state);
  const std::string subject = fmt::format("run {} for {}", run.id, one_line(run.once_for));
  const Json detail{{"run", run.id}};
  if (driver != 0) {
    return {Code::run_locked,
            fmt::format("{} is already running ({})", subject, process_text(driver)),
            fmt::format("follow it: {}", command_text("logs", {run.id}, "-f")), detail};
  }
  if (phase == RunPhase::cancelled || phase == RunPhase::undone) {
    return {Code::once_for_ended, fmt::format("{} was {}", subject, phase_name(phase)),
            "to run the recipe again for this value, repeat the command with --fresh (and without "
            "--continue)",
            detail};
  }
  return {Code::unfinished_run, subject + " already exists", "repeat the command", detail};
}

std::optional<OnceForRun> find_once_for(Store& store, const Project& project,
                                        const std::string& recipe, const std::string& value,
                                        bool is_fresh) {
  std::optional<OnceForRun> ended;
  if (value.empty()) {
    return ended;
  }
  for (RunRow& other : store.runs_once_for(value)) {
    // Only the journal records the project of a run, which matters if projects share the store.
    const bool has_journal = other.head > 0;
    if (has_journal ? !is_run_of(project, store, other, recipe) : other.recipe != recipe) {
      continue;
    }
    const int driver = store.driver_of(other.id).pid;
    other = store.find_run(other.id).value_or(other);  // its driver may have ended it meanwhile
    const auto phase = static_cast<RunPhase>(other.state);
    if (phase == RunPhase::ok) {
      return OnceForRun{.run = other};
    }
    if (!is_for_good(phase)) {
      if (driver != 0 || other.head > 0) {  // else it died before it did anything
        return OnceForRun{.run = other, .driver = driver};
      }
    } else if (!ended && !is_fresh) {
      ended = OnceForRun{.run = other};
    }
  }
  return ended;
}

std::optional<Rival> admit(Store& store, const Project& project, const Admission& asked) {
  Comparison comparison(store, project, asked);
  bool is_value_checked = !asked.is_new;
  std::optional<OnceForRun> same_value;
  store.admit_run(asked.run, [&](const RunRow& other) {
    if (!std::exchange(is_value_checked, true)) {  // here, it is inside the transaction
      same_value = find_once_for(store, project, asked.run.recipe, asked.run.once_for,
                                 !asked.alone_of_recipe);
    }
    return same_value.has_value() || comparison.keeps_out(other);
  });
  if (same_value) {
    throw same_value->refusal();
  }
  return comparison.rival();
}

std::optional<Rival> find_rival(Store& store, const Project& project, const std::string& recipe) {
  Admission asked{.run = {}, .alone_of_recipe = true};
  asked.run.recipe = recipe;
  return find_rival(store, project, asked);
}

std::optional<Rival> find_rival(Store& store, const Project& project, const Admission& asked) {
  Comparison comparison(store, project, asked);
  for (const RunRow& other : store.list_runs()) {
    if (other.id != asked.run.id && comparison.keeps_out(other)) {
      break;
    }
  }
  return comparison.rival();
}

}  // namespace runbook
