#include "engine/lua/calls/partial_load.h"

#include <string>

#include "engine/journal/next_session.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/step/replay/attempt_replay.h"

namespace runbook::lua {

void check_partial_load(Session& session, const Scope& scope, const CallSpec& spec) {
  if (spec.effect != Effect::once || !spec.arguments.contains("stdin_file") ||
      scope.mode != Mode::act || !scope.in_step() || session.dry_run != nullptr ||
      session.settings.replay_only) {
    return;
  }
  const RunState& state = session.state();
  const CallState* failed = partly_done_call(state, *state.find_step(scope.attempt->path));
  if (failed == nullptr || failed->attempt == scope.attempt->number || !is_partial_load(*failed)) {
    return;
  }
  const ReplayConflict conflict{
      .kind = StopKind::partial_load,
      .step = {},
      .call = spec.primitive,
      .text =
          spec.primitive +
          " is about to load its stdin_file again, although the failed attempt may have "
          "applied a part of it. Undo that part first, or rewind to a step that resets the data",
      .details = {},
      .can_reuse = false};
  AttemptReplay::of(session, *scope.attempt)
      .conflicts.resolve_external(conflict, stop_name(conflict.kind));
}

}  // namespace runbook::lua
