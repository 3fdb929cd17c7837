#include "engine/resume/targets.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/path.h"
#include "engine/lua/calls/last_effect.h"
#include "engine/lua/globals/targets.h"

namespace runbook {
namespace {

struct FinalChecks {
  bool have_passed = false;
};

}  // namespace

Task<void> check_targets(PreparedRun& run) {
  for (const lua::Target& target : run.globals.targets) {
    if (run.parts.journal.state().targets.contains(target.name)) {
      co_await lua::check_target(run.globals, target);
    }
  }
}

Task<void> check_targets_at_end(PreparedRun& run) {
  for (const lua::Target& target : run.globals.targets) {
    if (!run.parts.journal.state().targets.contains(target.name) ||
        (target.final_check && lua::is_excused_target(run.globals, target.name))) {
      continue;
    }
    try {
      co_await lua::check_target(run.globals, target);
    } catch (const Error& error) {
      if (!target.final_check || !error.transient) {
        throw;
      }
      lua::stop_for_unchecked_target(run.globals, target.name, error.message);
    }
  }
}

Task<void> check_targets_again(PreparedRun& run) {
  const bool is_ending_already = std::ranges::any_of(
      run.parts.journal.state().steps, [](const StepState& step) { return is_ending(step.path); });
  const bool has_passed_final_checks = run.parts.host.of_session<FinalChecks>().have_passed;
  try {
    Task<void> check = has_passed_final_checks ? check_targets_at_end(run) : check_targets(run);
    co_await std::move(check);
  } catch (const Error& error) {
    if (!is_ending_already || !is_ending(run.parts.session.replayed.next) || !error.transient) {
      throw;
    }
  }
}

bool has_begun_finally(const RunState& state) {
  return std::ranges::any_of(state.steps,
                             [](const StepState& step) { return is_under(step.path, "finally"); });
}

Task<void> run_final_checks(PreparedRun& run) {
  std::vector<lua::Target> targets;
  std::ranges::copy_if(
      run.globals.targets, std::back_inserter(targets),
      [](const lua::Target& target) { return static_cast<bool>(target.final_check); });
  if (targets.empty() || has_begun_finally(run.parts.journal.state())) {
    co_return;
  }
  const std::string last = run.parts.host.of_session<lua::LastEffect>().primitive;
  const bool may_have_stopped_it = !last.empty() && !last.starts_with("eth.");
  try {
    for (const lua::Target& target : targets) {
      co_await lua::check_target_finally(run.globals, target, may_have_stopped_it);
    }
  } catch (const Error& error) {
    const bool is_open = error.code == Code::transaction_open;
    throw SessionStop(is_open ? RunPhase::unknown : RunPhase::failed, error);
  }
  run.parts.host.of_session<FinalChecks>().have_passed = true;
}

}  // namespace runbook
