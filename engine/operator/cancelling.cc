#include "engine/operator/cancelling.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "engine/base/identity.h"
#include "engine/base/path.h"
#include "engine/journal/child_records.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/kinds.h"
#include "engine/session/stored_recipe.h"
#include "engine/step/examination.h"

namespace runbook {
namespace {

bool is_started_recipe_step(const StepState& step) {
  return step.attempts > 0 && !is_ending(step.path);
}

/// Returns whether the replay has reached the step or one around it. It ends at an unfinished step,
/// which only takes its name.
bool has_replayed(const Session& session, const StepState& step) {
  for (std::string_view path = step.path; !path.empty(); path = parent_path(path)) {
    const StepState* around = session.state().find_step(path);
    if (session.view.requested.contains(around, path) ||
        (around != nullptr && session.root.attempt->names.contains(around, path))) {
      return true;
    }
  }
  return false;
}

bool has_replayed_all_steps(const Session& session) {
  return std::ranges::all_of(session.state().steps, [&session](const StepState& step) {
    return !is_started_recipe_step(step) || has_replayed(session, step);
  });
}

/// Earlier steps do not count, because an edit may have removed them during the run.
bool has_replayed_last_step(const Session& session) {
  const StepState* last = nullptr;
  for (const StepState& step : session.state().steps) {
    last = is_started_recipe_step(step) ? &step : last;
  }
  return last == nullptr || has_replayed(session, *last);
}

}  // namespace

void request_cancel(EngineParts& parts) {
  if (parts.purpose != Purpose::cancel) {
    parts.session.root.cancel->request(CancelReason::stop, StopLevel::terminate);
  }
}

void record_cancel(EngineParts& parts, const std::string& reason) {
  if (!parts.journal.state().cancel) {
    parts.journal.append(
        event::CancelRequested{.reason = parts.vault.conceal(reason), .actor = actor_name()});
  }
}

void record_cancel_exit(EngineParts& parts, int exit) {
  const RunState& state = parts.journal.state();
  if (records::kCancelExit.find(state) != exit) {
    parts.journal.append(records::kCancelExit.event(exit));
  }
}

int resumed_cancel_exit(const RunState& state) {
  return state.finished ? 0 : records::kCancelExit.find(state).value_or(kExitOfCancelledSession);
}

Task<void> settle_payments(EngineParts& parts, bool force) {
  if (!force) {
    co_await settle_calls(parts.session, OpenCalls::payments);
    co_return;
  }
  const RunState& state = parts.journal.state();
  for (const std::uint32_t index : state.open_calls) {
    const CallState& call = state.calls[index];
    if (!call.resource.empty() && parts.session.notice) {
      parts.session.notice("this call may still take effect: " + open_call_text(call));
    }
  }
}

bool is_cancelled(const RunState& state) {
  return state.cancel && !state.finished;
}

std::optional<Error> last_recipe_error(const RunState& state) {
  const Json& options = state.session.options;
  if (!state.error.is_object() || options.contains("cancel") || options.contains("undo")) {
    return std::nullopt;
  }
  return Error::from_json(state.error);
}

void check_finally_replay(const PreparedRun& run, const RunOptions& options,
                          const std::optional<Error>& failure,
                          const std::optional<Error>& last_error) {
  const Session& session = run.parts.session;
  const RunState& state = session.state();
  if (!cancel_needs_recipe(run.opened, state) || has_replayed_all_steps(session)) {
    return;
  }
  const bool fails_outside_steps = failure && failure->path.empty();
  // After a rewind, new results may lead to other steps.
  const bool was_rewound = std::ranges::count(state.steps, State::pending, &StepState::state) > 0;
  const bool is_known = failure && last_error && failure->message == last_error->message &&
                        has_replayed_last_step(session);
  const bool lacks_steps =
      options.accept_changes && !was_rewound && !has_replayed_last_step(session);
  if (lacks_steps || (fails_outside_steps && !is_known)) {
    Error error(Code::finally_missing,
                fmt::format("cannot find all finally handlers, because the {} recipe {}",
                            options.accept_changes ? "current" : "stored",
                            fails_outside_steps ? "fails: " + failure->message
                                                : "does not have the steps of this run"));
    advise_on_failed_recipe(error, options);
    throw SessionStop(RunPhase::failed, std::move(error));
  }
}

Task<void> replay_for_cancel(PreparedRun& run, const RunOptions& options,
                             const std::optional<Error>& last_error) {
  const Session& session = run.parts.session;
  try {
    const std::optional<Error> failure = co_await replay_stored_recipe(run);
    check_finally_replay(run, options, failure, last_error);
  } catch (const SessionStop& stop) {
    const bool is_end_of_run =
        std::ranges::none_of(session.state().steps, is_started_recipe_step) ||
        (last_error && last_error->path.empty() && last_error->message == stop.error.message &&
         has_replayed_all_steps(session));
    if (stop.error.code == Code::finally_missing || stop.phase != RunPhase::failed ||
        !is_end_of_run) {
      throw;
    }
    session.warn(
        "failure_outside_steps",
        fmt::format(
            "the recipe fails outside its steps: {}. No step after that point has started, so "
            "the run is cancelled without any finally handlers that follow it",
            stop.error.message));
  }
}

bool has_handler_to_run(const PreparedRun& run) {
  const RunState& state = run.parts.journal.state();
  return !run.globals.finally.empty() || !children_with_finally(state).empty() ||
         !state.open_calls.empty();
}

void report_skipped_handlers(const PreparedRun& run) {
  const std::size_t count = run.globals.on_fail.size() + run.globals.child_on_fail.size();
  if (count > 0) {
    run.parts.session.notice(
        fmt::format("a cancel skips the {} of {}; do any such cleanup yourself",
                    count == 1 ? "on_fail handler" : fmt::format("{} on_fail handlers", count),
                    run.parts.journal.state().created.recipe));
  }
}

}  // namespace runbook
