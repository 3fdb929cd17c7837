#include "engine/store/run_conflicts.h"

#include <string_view>
#include <utility>

#include "engine/base/text/normal_form.h"
#include "engine/base/tick_key.h"

namespace runbook {
namespace {

// Frozen numbers of RunPhase.
constexpr int kCancelledRun = 6;
constexpr int kSucceededRun = 7;
constexpr int kUndoneRun = 8;

void keep_newer_run(const RunRow*& newest, const RunRow& run) {
  if (newest == nullptr || is_newer_run(run, *newest)) {
    newest = &run;
  }
}

}  // namespace

bool is_newer_run(const RunRow& run, const RunRow& other) {
  return std::pair(run.created, run.number) > std::pair(other.created, other.number);
}

bool has_ended_permanently(const RunRow& run) {
  return run.state == kCancelledRun || run.state == kSucceededRun || run.state == kUndoneRun;
}

std::vector<std::string> locks_of(const RunRow& run) {
  std::vector<std::string> locks = run.child_locks;
  if (!run.lock.empty()) {
    locks.insert(locks.begin(), run.lock);
  }
  return locks;
}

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

bool reserves_once_for(const RunRow& run) {
  return !run.once_for.empty() && run.state != kCancelledRun && run.state != kUndoneRun;
}

bool supersedes(const RunRow& run, const RunRow& unfinished) {
  const bool is_shared = !run.started_by.empty();  // a local store has no schedules
  return has_ended_permanently(run) && is_newer_run(run, unfinished) &&
         !(is_shared && are_of_different_schedules(run.once_for, unfinished.once_for));
}

std::map<std::string, std::string> superseded_runs(
    const std::vector<RunRow>& runs, const std::function<std::string(const RunRow&)>& root_of) {
  using NewestByScope = std::map<std::string_view, const RunRow*>;
  std::map<std::pair<std::string, std::string>, NewestByScope> by_recipe;
  const auto newest_finished = [&](const RunRow& run) -> NewestByScope& {
    return by_recipe[{root_of ? root_of(run) : "", run.recipe}];
  };
  for (const RunRow& run : runs) {
    if (has_ended_permanently(run)) {
      keep_newer_run(newest_finished(run)[tick_scope(run.once_for)], run);
    }
  }
  std::map<std::string, std::string> superseded;
  for (const RunRow& run : runs) {
    if (has_ended_permanently(run)) {
      continue;
    }
    const RunRow* newest = nullptr;
    for (const auto& [scope, finished] : newest_finished(run)) {
      if (supersedes(*finished, run)) {
        keep_newer_run(newest, *finished);
        superseded[run.id] = newest->id;
      }
    }
  }
  return superseded;
}

}  // namespace runbook
