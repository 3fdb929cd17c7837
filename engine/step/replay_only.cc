#include "engine/step/replay_only.h"

#include <utility>

#include "engine/journal/history.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/waits/question_history.h"
#include "engine/step/once_matching.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/replay/attempt_replay.h"
#include "engine/step/unwind.h"

namespace runbook {
namespace {

/// Enters the body of a finished step, for nothing but the steps in it. However it ends, the step
/// keeps its recorded end. Undo functions that are not reached are missed before anything is
/// undone.
Task<void> look_for_undos(Session& session, const Scope& outer, std::string path, bool only_reads,
                          Body body) {
  Attempt attempt;
  attempt.path = path;
  attempt.number = session.state().find_step(path)->attempts;
  Scope scope{
      .path = path, .attempt = &attempt, .cancel = outer.cancel->child(), .mode = Mode::act};
  // Older versions recorded the commands of such a step as once calls.
  attempt.only_reads = only_reads && AttemptReplay::has_trace(session, attempt);
  try {
    if (AttemptReplay::has_trace(session, attempt)) {
      co_await AttemptReplay::of(session, attempt).begin(scope);
    }
    co_await body(scope);
  } catch (const Error&) {       // the recipe's
  } catch (const Skipped&) {     // as recorded
  } catch (const RecordEnds&) {  // it was not finished by its body
  }
}

/// The replay follows the run as far as it ever got, because the later steps may have undo
/// functions or be followed by a `finally`. Returns the record with which the recipe once continued
/// after this step, if its present one would end the replay; else null.
const StepState* record_to_continue_with(const RunState& state, const std::string& path) {
  const StepState* step = state.find_step(path);
  const auto has_continued = [](const StepState& record) {
    return has_result(record.state) || record.handled;
  };
  if (step == nullptr || has_continued(*step) || is_tolerated(state, *step)) {
    return nullptr;
  }
  const StepState* latest = nullptr;
  for (const StepState* record : records_of(state, *step)) {
    latest = has_continued(*record) ? record : latest;
  }
  return latest;
}

/// Returns the latest equal call that had finished before a rewind discarded it; else null.
const CallState* discarded_call(const RunState& state, const CallRequest& request) {
  const StepState* step = state.find_step(request.step);
  const CallState* latest = nullptr;
  if (step != nullptr) {
    for (const std::uint32_t index : step->calls) {
      const CallState& call = state.calls[index];
      if (call.forgotten && call.end == CallState::End::ok && call.primitive == request.primitive &&
          call.fingerprint == request.fingerprint && call.occurrence == request.occurrence) {
        latest = &call;
      }
    }
  }
  return latest;
}

}  // namespace

Task<RawJson> replay_without_running(Session& session, Scope& outer, const std::string& path,
                                     const StepSpec& spec, Body body) {
  const Action action = next_action(session.state(), session.view, spec.request(path));
  if (session.settings.collect_undos) {
    if (spec.options.undo) {
      session.undos[path] = spec.options.undo;
    }
    if (session.above_undos.contains(path)) {
      co_await look_for_undos(session, outer, path, spec.options.reads, std::move(body));
    }
  }
  if (std::holds_alternative<Withhold>(action)) {
    withhold(session, path, spec.kind);
  }
  if (const StepState* former = record_to_continue_with(session.state(), path)) {
    session.view.requested.insert(session.state().find_step(path), path);
    if (!has_result(former->state)) {
      throw recorded_error(session, *former);
    }
    co_return session.locations.result_of(*former);
  }
  if (const auto* replay = std::get_if<Replay>(&action)) {
    co_return recorded_end(session, *replay->step, spec);
  }
  // Steps to undo and cleanup functions may follow a gate that asks again.
  if (const Question* question = latest_question(session.state(), path);
      question != nullptr && question->former_result) {
    session.view.requested.insert(session.state().find_step(path), path);
    co_return *question->former_result;
  }
  throw RecordEnds();
}

Task<Json> replay_call(Session& session, Scope& scope, const CallSpec& spec) {
  if (spec.effect != Effect::once) {
    throw RecordEnds();
  }
  const CallRequest request = next_call_request(scope, spec);
  const CallAction action = next_call_action(session.state(), request, scope.attempt->claimed);
  const auto* claim = std::get_if<Claim>(&action);
  const CallState* call = claim != nullptr ? claim->call : discarded_call(session.state(), request);
  if (call == nullptr) {
    throw RecordEnds();
  }
  co_return co_await recorded_result(session, scope, *call);
}

}  // namespace runbook
