#include "engine/step/replay/command_consent.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "engine/base/path.h"
#include "engine/journal/open_call.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/step/local_evidence.h"
#include "engine/step/probes.h"

namespace runbook {
namespace {

Task<Outcome::Kind> probe_failed_step(Session& session, const Scope& outer, const CallState& call,
                                      const StepSpec& spec) {
  if (!spec.options.probe) {
    co_return Outcome::Kind::cannot_tell;
  }
  const auto limit = spec.options.timeout.value_or(kSettleLimit);
  Outcome outcome = co_await ask_step_probe(session, call.step, spec, limit, outer.cancel);
  outcome.evidence = outcome.evidence.value_or(spec.options.evidence);
  co_return unless_unproven(session, call, outcome).kind;
}

Task<bool> has_created_nothing(Session& session, const Scope& outer, const CallState& call) {
  if (!call.arguments.contains("creates")) {
    co_return false;
  }
  const std::optional<Outcome> outcome = co_await session.probe_call(call, outer.cancel);
  co_return outcome.has_value() &&
      unless_unproven(session, call, *outcome).kind == Outcome::Kind::not_done;
}

/// That question is asked even of an operator who resumes, so it replaces this one.
bool asks_about_partial_load(const Scope& outer, const CallState& call,
                             const StepOptions& options) {
  const OnReplay policy =
      options.on_replay == OnReplay::unset ? outer.on_replay : options.on_replay;
  return is_partial_load(call) && must_stop(StopKind::partial_load, {.on_replay = policy});
}

Task<void> report_failed_command(Session& session, const Scope& outer, const CallState& call,
                                 bool looks_done) {
  const std::string finished = finished_commands(call.error);
  const std::string evidence = looks_done         ? "the step's probe reports that it is done"
                               : finished.empty() ? "it may be partly done"
                                                  : "it had already run " + finished;
  Error error(Code::command_unconfirmed,
              fmt::format("the failed {} in {} was not repeated, because {}", call.primitive,
                          call.step, evidence),
              "check how far the command got, and then choose one of the next commands",
              Json{{"looks_done", looks_done}});
  error.path = call.step;
  const SessionStop refusal(RunPhase::failed, error);
  std::vector<std::string> lines;
  lines.push_back(fmt::format("{} failed in {}, but {}. Run it again?", call_command(call),
                              call.step, evidence));
  const WaitingSteps::PersonWait waiting(session.waiting);
  co_await session.confirm(outer, refusal, lines);
}

}  // namespace

Task<void> require_command_consent(Session& session, const Scope& outer, const StepState& step,
                                   const StepSpec& spec) {
  const CallState* call = failed_command(session.state(), step);
  const auto contains_step = [&step](const std::string& name) { return is_under(step.path, name); };
  if (call == nullptr || session.dry_run != nullptr || spec.options.idempotent ||
      spec.options.reads) {
    co_return;
  }
  const bool is_partly_done =
      is_partly_done_script(session.state(), *call) && spec.options.on_unknown != OnUnknown::rerun;
  if (std::ranges::any_of(session.settings.repeat, contains_step)) {
    if (is_partly_done && !asks_about_partial_load(outer, *call, spec.options)) {
      session.answered_steps.insert(step.path);  // the flag must not also decide a replay conflict
    }
    co_return;
  }
  const Outcome::Kind probed = co_await probe_failed_step(session, outer, *call, spec);
  if (probed == Outcome::Kind::done) {
    co_return co_await report_failed_command(session, outer, *call, true);
  }
  const bool is_resumed_by_operator = step.session <= session.settings.consented_sessions;
  if (probed == Outcome::Kind::not_done || (is_resumed_by_operator && !is_partly_done) ||
      spec.options.on_unknown == OnUnknown::rerun ||
      asks_about_partial_load(outer, *call, spec.options)) {
    co_return;
  }
  const bool is_absent = co_await has_created_nothing(session, outer, *call);
  if (!is_absent) {
    co_await report_failed_command(session, outer, *call, false);
  }
}

}  // namespace runbook
