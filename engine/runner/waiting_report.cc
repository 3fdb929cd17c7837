#include "engine/runner/waiting_report.h"

#include <fmt/core.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "engine/journal/next_session.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/operator/prompts.h"
#include "engine/step/recorded_ends.h"

namespace runbook {
namespace {

Error suspension_error(const std::vector<SuspendedWait>& waits) {
  Error error(Code::run_suspended, waits_summary(waits));
  error.path = waits.front().step->path;
  return error.with_effect(EffectDone::none);
}

RunReport report_of_wait(const Session& session, Error error) {
  const bool has_failure =
      find_failure(session.state()) != nullptr ||
      std::ranges::any_of(session.held_failures, [&session](const std::string& item) {
        return is_held_failure(session, item);
      });
  return {.phase = RunPhase::waiting,
          .exit = has_failure ? 1 : code_info(error.code).exit,
          .error = std::move(error)};
}

}  // namespace

const StepState* find_failure(const RunState& state) {
  const auto failed = std::ranges::find_if(state.steps, [&state](const StepState& step) {
    return step.state == State::failed && step.session == state.sessions &&
           !is_kept_on_resume(state, step.path);
  });
  return failed == state.steps.end() ? nullptr : &*failed;
}

std::optional<RunReport> waiting_report(EngineParts& parts) {
  const RunState& state = parts.journal.state();
  const bool has_terminal = parts.session.settings.has_terminal;
  std::vector<SuspendedWait> waits = suspended_waits(state);
  std::erase_if(
      waits, [&state](const SuspendedWait& wait) { return wait.step->session != state.sessions; });
  if (has_terminal && !waits.empty()) {
    return std::nullopt;
  }
  Error error = input_needed(state, parts.run_id, parts.loop.clock().now());
  if (error.path.empty()) {  // no question, or it expires this very moment
    return waits.empty() ? std::nullopt
                         : std::optional(report_of_wait(parts.session, suspension_error(waits)));
  }
  if (waits.empty()) {
    release_held_failures(parts.session, "");
  }
  error.message += has_terminal ? "" : ", but input is not interactive";
  return report_of_wait(parts.session, std::move(error));
}

std::optional<RunReport> postponed_check_report(const EngineParts& parts, const Error& error) {
  const RunState& state = parts.journal.state();
  if (!error.transient || parts.purpose != Purpose::run || parts.session.settings.has_terminal ||
      std::ranges::count(state.steps, state.sessions, &StepState::session) > 0) {
    return std::nullopt;
  }
  const std::vector<SuspendedWait> waits = suspended_waits(state);
  const auto is_overdue = [now = parts.session.loop.clock().now()](const SuspendedWait& wait) {
    return wait.step->waiting_until != 0 && now >= wait.step->waiting_until;
  };
  if (waits.empty() || std::ranges::any_of(waits, is_overdue)) {
    return std::nullopt;
  }
  Error suspended = suspension_error(waits);
  suspended.detail = {{"not_checked", fmt::format("{} {}", code_text(error.code), error.message)}};
  return report_of_wait(parts.session, std::move(suspended));
}

}  // namespace runbook
