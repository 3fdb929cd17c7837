#include "engine/session/endings.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>

#include "engine/advice/after_failure.h"
#include "engine/base/path.h"
#include "engine/lua/globals/situation.h"
#include "engine/session/opened_run.h"
#include "engine/session/run_services.h"
#include "engine/step/examination.h"
#include "engine/step/open_call_decisions.h"
#include "engine/step/replay/kept_reactions.h"
#include "engine/step/replay/rollback_watch.h"
#include "engine/step/steps.h"

namespace runbook {
namespace {

/// The system keeps only the last byte of an exit code: 256 would be 0.
constexpr std::int64_t kHighestExit = 255;

using SituationPtr = std::shared_ptr<const Situation>;

/// Runs a body as the step `prefix`/`number`. Returns its error, if it failed.
Task<std::optional<Error>> run_ending(Session& session, std::string prefix, Kind kind,
                                      std::size_t number, Body body, SituationPtr situation) {
  Scope scope = session.root;
  scope.path = std::move(prefix);
  scope.situation = std::move(situation);
  StepSpec spec;
  spec.segment = std::to_string(number);
  spec.kind = kind;
  std::optional<Error> error;
  try {
    co_await run_step(session, scope, std::move(spec), std::move(body));
  } catch (const Error& thrown) {
    error = thrown;
  }
  co_return error;
}

/// Returns the `finally` functions of the recipe, whose path is empty, and of its children: the
/// last one that was registered comes first.
std::vector<lua::ChildEnding> finally_order(const lua::Globals& globals) {
  std::vector<lua::ChildEnding> all = globals.child_finally;
  for (std::size_t number = 1; number <= globals.finally.size(); ++number) {
    all.push_back({.number = number, .after = number, .function = globals.finally[number - 1]});
  }
  std::ranges::sort(all, std::greater(), [](const lua::ChildEnding& ending) {
    return std::tie(ending.after, ending.order, ending.path, ending.number);
  });
  return all;
}

std::string ending_prefix(const std::string& first, const lua::ChildEnding& ending) {
  return ending.path.empty() ? first : join_path(first, ending.path);
}

Task<void> run_finally(EngineParts& parts, lua::Globals& globals, RunReport& report) {
  const bool is_ok = report.phase == RunPhase::ok;
  Situation situation =
      globals.situation_of(is_ok || report.error ? report.error : last_failure(parts.session));
  situation.ended = phase_name(report.phase);
  const auto told = std::make_shared<const Situation>(std::move(situation));
  co_await globals.hooks.replay_children();
  for (const lua::ChildEnding& ending : finally_order(globals)) {
    Body body = globals.body(ending.function);
    std::string prefix = ending_prefix("finally", ending);
    const std::optional<Error> error = co_await run_ending(
        parts.session, std::move(prefix), Kind::finally, ending.number, std::move(body), told);
    if (error) {
      report = failed(*error, parts.journal.state());
    }
  }
  if (is_ok) {
    co_await settle_calls(parts.session, OpenCalls::all);
    close_calls_below_decisions(parts.session);
    name_services(parts);
  } else if (is_for_good(report.phase)) {  // else a resume repeats the finally that failed
    co_await end_services(parts);
  }
}

Task<void> run_on_fail(EngineParts& parts, lua::Globals& globals, const RunReport& report) {
  const auto told = std::make_shared<const Situation>(globals.situation_of(report.error));
  const std::string prefix = fmt::format("on_fail/{}", parts.journal.state().sessions);
  std::vector<lua::ChildEnding> all = globals.child_on_fail;
  all.insert(all.end(), globals.on_fail.begin(), globals.on_fail.end());
  RollbackWatch& rollbacks = RollbackWatch::of(parts.session);
  if (report.error) {
    rollbacks.note_failed_run(*report.error);
  }
  for (const lua::ChildEnding& ending : all) {
    Body body = globals.body(ending.function);
    std::string own = ending_prefix(prefix, ending);
    if (!ending.may_revert) {
      rollbacks.note_alert(join_path(own, std::to_string(ending.number)));
    }
    co_await run_ending(parts.session, std::move(own), Kind::on_fail, ending.number,
                        std::move(body), told);
    rollbacks.update_failed_run();
  }
}

/// Adds a detail to the session's error if it is a marked failure, and the session has reached none
/// of the steps that ran after the mark. They belong to another version of the recipe, so the
/// suggestions must not treat them as error handling.
void note_unhandled_mark(Error& error, const RunState& state, const SessionView& view) {
  const StepState* failed = state.find_step(error.path);
  if (failed == nullptr || failed->state != State::failed || !failed->marked) {
    return;
  }
  const std::vector<const StepState*> later = reactions_to(state, *failed);
  const auto is_in_recipe = [&](const StepState* step) {
    return view.has_requested(state, step->path);
  };
  if (!later.empty() && std::ranges::none_of(later, is_in_recipe)) {
    error.detail["unhandled"] = true;
  }
}

}  // namespace

int exit_code(const Error& error, const RunState& state) {
  if (error.code == Code::recipe_failed && error.detail.is_object()) {
    const Json given = error.detail.value("exit_code", Json());
    const std::int64_t exit = given.is_number_integer() ? given.get<std::int64_t>() : 1;
    return exit > 0 && exit <= kHighestExit ? static_cast<int>(exit) : 1;
  }
  const int code = code_info(error.code).exit;
  const StepState* step = state.find_step(error.path);
  if (code == code_info(Code::usage).exit && step != nullptr && step->state == State::failed) {
    return 1;  // the command line was valid, and the step may have had side effects
  }
  return code == 1 && state.steps.empty() ? 3 : code;
}

RunReport failed(const Error& error, const RunState& state) {
  return {.phase = RunPhase::failed, .exit = exit_code(error, state), .error = error};
}

RunReport stopped(const SessionStop& stop) {
  return {.phase = stop.phase, .exit = code_info(stop.error.code).exit, .error = stop.error};
}

Task<void> run_endings(EngineParts& parts, lua::Globals& globals, RunReport& report) {
  if (is_for_good(report.phase)) {
    co_await run_finally(parts, globals, report);
  } else if (report.phase == RunPhase::failed) {
    if (report.error) {
      note_unhandled_mark(*report.error, parts.journal.state(), parts.session.view);
      note_kept_reaction(parts.session, *report.error);
    }
    co_await run_on_fail(parts, globals, report);
  }
}

}  // namespace runbook
