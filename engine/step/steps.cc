#include "engine/step/steps.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "engine/base/path.h"
#include "engine/step/advance_decisions.h"
#include "engine/step/attempts.h"
#include "engine/step/dry_run.h"
#include "engine/step/examination.h"
#include "engine/step/moves/work_accounting.h"
#include "engine/step/moves/work_question.h"
#include "engine/step/moves/work_transfer.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/replay/replayed_call.h"
#include "engine/step/replay_only.h"
#include "engine/step/step_events.h"

namespace runbook {
namespace {

constexpr std::chrono::milliseconds kLongestTurn{5};

void note_reached(const Session& session, const std::string& path) {
  if (session.on_reached) {
    session.on_reached(path);
  }
}

/// Returns the path of what is requested. Throws where no step may begin, and for a name that is
/// taken or belongs to the session itself (finally, on_fail, undo).
std::string take_name(const Session& session, const Scope& outer, const std::string& segment) {
  if (outer.mode == Mode::look) {
    refuse(Code::not_read_only,
           fmt::format("step \"{}\" cannot run in a read-only context", segment));
  }
  if (outer.cancel->requested()) {
    throw Cancelled(outer.cancel->reason());
  }
  if (outer.path.empty() && is_ending(segment)) {
    refuse(Code::step_name_invalid, fmt::format("\"{}\" is a reserved name", segment),
           "rename the step: undo, finally and on_fail are reserved at the top level");
  }
  if (outer.attempt->replay) {
    outer.attempt->replay->check_used_fields();
  }
  ++outer.attempt->nested_steps;
  std::string path = join_path(outer.path, segment);
  if (!outer.attempt->names.insert(session.state().find_step(path), path)) {
    refuse(Code::step_name_taken, fmt::format("the name \"{}\" is used twice", path));
  }
  note_reached(session, path);
  return path;
}

/// Lets the loop see signals, timers and commits: steps that never wait would keep it from them.
Task<void> give_loop_a_turn(Session& session) {
  co_await boost::asio::post(session.loop.context(), boost::asio::use_awaitable);
  session.last_turn = session.loop.clock().steady();
  if (session.is_stopping()) {
    throw Cancelled(CancelReason::stop);
  }
}

/// Applies a renamed_from whose old path has no record of its own, or whose new path was skipped in
/// advance. next_action() handles the other cases.
void adopt_pending_work(Session& session, const StepRequest& request) {
  const StepState* step = session.state().find_step(request.path);
  const auto is_pending = [&session](const std::string& path) {
    return WorkAccounting::of(session).has_pending(path);
  };
  if ((step != nullptr && step->attempts > 0 && has_recorded_end(session.state(), *step)) ||
      std::ranges::none_of(old_paths(request), is_pending)) {
    return;
  }
  if (std::optional<std::string> old = old_prefix(session.state(), session.view, request)) {
    move_records(session, {std::string(request.path), std::move(*old)});
  }
}

/// Waits until the session or the enclosing step ends, and then throws Cancelled.
Task<void> hold_step(Session& session, CancelPtr cancel) {
  const WaitingSteps::PersonWait waiting(session.waiting);
  Latch never(session.loop);
  co_await never.wait(std::move(cancel));
}

/// Runs a step inside another one, to which its failure is like that of a call.
Task<RawJson> run_nested(Session& session, const Scope& outer, const std::string& path,
                         const StepSpec& spec, const Body& body) {
  if (spec.options.undo) {
    co_await save_enclosing_calls(outer);
  }
  const StepState* known = session.state().find_step(path);
  if (known != nullptr && known->state == State::failed && spec.kind == Kind::step &&
      ReplayedCall::is_traced(session, outer)) {
    ReplayedCall(session, *outer.attempt, path).replay();
  }
  try {
    co_return co_await run_attempts(session, outer, path, spec, body);
  } catch (const Error& error) {
    if (spec.kind != Kind::item) {  // its loop may tolerate the failure
      trace_nested_failure(session, outer, path, error);
    }
    throw;
  }
}

}  // namespace

Task<RawJson> run_step(Session& session, Scope& outer, StepSpec spec, Body body) {
  const std::string path = take_name(session, outer, spec.segment);
  if (session.dry_run != nullptr) {
    spec.options.retry.attempts = 1;
    if (spec.kind != Kind::item) {
      session.dry_run->begin_step(outer.attempt->path);
    }
  }
  if (session.settings.replay_only) {
    co_return co_await replay_without_running(session, outer, path, spec, std::move(body));
  }
  if (!spec.options.renamed_from.empty()) {
    adopt_pending_work(session, spec.request(path));
  }
  bool had_turn = false;  // one is enough: those behind this step would overtake it
  for (;;) {
    Action action = next_action(session.state(), session.view, spec.request(path));
    if (const auto* replay = std::get_if<Replay>(&action)) {
      if (replay->step->state == State::failed && spec.kind != Kind::item) {
        trace_nested_failure(session, outer, path, recorded_error(session, *replay->step));
      }
      co_return recorded_end(session, *replay->step, spec);
    }
    if (const auto* renamed = std::get_if<Adopt>(&action)) {
      move_records(session, {path, renamed->from->path});
      continue;
    }
    if (std::holds_alternative<Withhold>(action)) {
      withhold(session, path, spec.kind);
    }
    if (session.is_replaying() && ask_before_inserted_step(session, path)) {
      continue;
    }
    // Each wait is followed by another look at the record: a person may have ended the step.
    if (!session.first_action.is_past()) {
      if (session.replayed.next.empty()) {
        session.replayed.next = path;
      }
      co_await session.prepare_to_act();
      continue;
    }
    if (!had_turn && session.loop.clock().steady() - session.last_turn >= kLongestTurn) {
      had_turn = true;
      co_await give_loop_a_turn(session);
      continue;
    }
    const auto* execute = std::get_if<Execute>(&action);
    if (execute != nullptr && !spec.is_restricted &&
        skip_in_decided_group(session, path, execute->attempt - 1)) {
      continue;
    }
    if (session.is_held && session.is_held(path)) {  // before a probe, which may resend a payment
      co_await hold_step(session, outer.cancel);
    }
    if (auto* refused = std::get_if<Refuse>(&action)) {
      stop_at(path, std::move(refused->error));
    }
    if (execute != nullptr) {
      if (execute->body_changed) {
        session.view.changed.insert(path);
      }
      break;
    }
    if (session.dry_run != nullptr) {
      stop_dry_run_at(session.state(), path);
    }
    session.view.requested.insert(session.state().find_step(path), path);
    ExaminationResult examined = co_await examine_step(session, outer, path, spec);
    if (examined.result) {
      co_return std::move(*examined.result);
    }
  }
  if (const StepState* known = session.state().find_step(path)) {
    session.view.requested.insert(known, path);
  }
  if (outer.in_step()) {
    co_return co_await run_nested(session, outer, path, spec, body);
  }
  co_return co_await run_attempts(session, outer, path, spec, body);
}

std::optional<RawJson> replay_step(Session& session, Scope& outer, const StepSpec& spec) {
  const std::string path = join_path(outer.path, spec.segment);
  const StepState* step = session.state().find_step(path);
  if (step == nullptr || step->state != State::ok || step->attempts == 0 ||
      outer.mode == Mode::look || session.settings.collect_undos || outer.cancel->requested() ||
      !outer.attempt->names.insert(step, path)) {
    return std::nullopt;
  }
  ++outer.attempt->nested_steps;
  note_reached(session, path);
  return recorded_end(session, *step, spec);
}

Scope open_group(Session& session, Scope& outer, const std::string& segment,
                 const std::string& renamed_from) {
  Scope scope = outer;
  scope.path = take_name(session, outer, segment);
  if (!renamed_from.empty() && !session.settings.replay_only) {
    if (std::optional<std::string> old = old_prefix(
            session.state(), session.view, {.path = scope.path, .renamed_from = renamed_from})) {
      move_records(session, {scope.path, std::move(*old)});
    }
  }
  session.view.scopes.insert(scope.path);
  raise_failed_group(session, scope.path);
  return scope;
}

}  // namespace runbook
