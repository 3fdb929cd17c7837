#include "engine/step/recorded_ends.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/path.h"
#include "engine/base/secrets/protected_values.h"
#include "engine/base/secrets/secret.h"
#include "engine/step/replay/edited_code.h"
#include "engine/step/step_events.h"

namespace runbook {

Error recorded_error(const Session& session, const StepState& step) {
  Error error = Error::from_json(session.vault.from_references(step.value.parse()));
  if (error.path.empty()) {
    error.path = step.path;
  }
  return error;
}

RawJson recorded_end(Session& session, const StepState& step, const StepSpec& spec) {
  session.view.requested.insert(&step, step.path);
  if (session.settings.resumed && spec.body_hash != step.body) {
    session.view.changed.insert(step.path);
  }
  if (session.is_replaying()) {
    session.replayed.kept.push_back(step.index);
    note_step_code(session, &step, spec);
  }
  if (has_result(step.state)) {
    return session.locations.result_of(step);
  }
  throw recorded_error(session, step);
}

bool is_ended_by_hand(const RunState& state, std::string_view path) {
  const StepState* step = state.find_step(path);
  return step != nullptr && has_result_or_failed_mark(*step);
}

// Of those that left its innermost closed prefix, the failure that came first.
Error failure_above(const Session& session, std::string_view path) {
  const RunState& state = session.state();
  std::string_view prefix = parent_path(path);
  while (!prefix.empty() && !state.closed.contains(prefix)) {
    prefix = parent_path(prefix);
  }
  const StepState* first = nullptr;
  for (const auto& [failed, failure] : state.handled_failures) {
    const bool left = is_under(failed, prefix) && !is_under(failure.scope, prefix);
    const StepState* step = left ? state.find_step(failed) : nullptr;
    if (step != nullptr && (first == nullptr || step->finished < first->finished)) {
      first = step;
    }
  }
  RB_CHECK(first != nullptr);
  return recorded_error(session, *first);
}

void withhold(const Session& session, const std::string& path, Kind kind) {
  if (kind == Kind::item) {
    throw Withheld();
  }
  throw failure_above(session, path);
}

Task<Json> recorded_result(Session& session, const Scope& scope, const CallState& call) {
  scope.attempt->claimed.insert(call.begun);
  scope.attempt->has_recorded_values = true;
  Json result = call.result.parse();
  if (result.is_object() && result.contains("$blob")) {
    const std::string hash = result["$blob"];
    std::string content;
    std::function<void(Store&)> read = [&](Store& store) {
      std::optional<std::string> blob = store.get_blob(hash);
      if (!blob) {
        throw Error(Code::journal_corrupt,
                    fmt::format("the recorded result of {} is missing", call.primitive));
      }
      content = std::move(*blob);
    };
    try {
      co_await session.journal.on_store(std::move(read));
    } catch (const Error& error) {  // no failure of the call, which the recipe could catch
      stop_at(call.step, error);
    }
    result = parse_json(content, "the result of a call");
    if (const ProtectedValues* values = session.journal.protected_values()) {
      result = values->restore(std::move(result));
    }
  }
  result = session.locations.result_of(session.state(), call, std::move(result));
  co_return session.vault.from_references(result);
}

bool is_held_failure(const Session& session, const std::string& path) {
  if (!session.held_failures.contains(path) || session.settings.replay_only) {
    return false;
  }
  const RunState& state = session.state();
  const StepState* item = state.find_step(path);
  return item != nullptr && item->state == State::failed && item->session < state.sessions &&
         !has_recorded_end(state, *item);
}

void release_held_failures(Session& session, std::string_view loop) {
  for (const std::string& path : session.held_failures) {
    if (is_under(path, loop) && is_held_failure(session, path)) {
      const StepState& item = *session.state().find_step(path);
      session.journal.append(event::StepFinished{.state = State::failed, .value = item.value}, path,
                             item.attempts);
    }
  }
}

}  // namespace runbook
