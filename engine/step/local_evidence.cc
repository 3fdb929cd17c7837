#include "engine/step/local_evidence.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/command_text.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/lost_work.h"
#include "engine/journal/undo_order.h"

namespace runbook {
namespace {

bool lacks_local_evidence(const Session& session, const CallState& call, const Outcome& outcome) {
  return outcome.evidence != Evidence::remote && was_on_other_host(session.state(), call.begun);
}

const LostSession* lost_session_of(const Session& session, const CallState& call) {
  const auto found = std::ranges::find_if(session.lost_sessions, [&call](const LostSession& lost) {
    return may_still_act(lost, call);
  });
  return found == session.lost_sessions.end() ? nullptr : &*found;
}

bool is_unproven(const Session& session, const CallState& call, const Outcome& outcome) {
  return outcome.kind == Outcome::Kind::not_done && (lacks_local_evidence(session, call, outcome) ||
                                                     lost_session_of(session, call) != nullptr);
}

/// Returns whether a local "not done" concerns a call whose arguments contain an old location of
/// the project. The probe may have checked that location, from which the files were moved away.
bool has_stale_path(const Session& session, const CallState& call, const Outcome& outcome) {
  if (outcome.kind != Outcome::Kind::not_done || outcome.evidence == Evidence::remote ||
      !session.locations.has_moved()) {
    return false;
  }
  const Json arguments = session.present_arguments(call);
  return session.locations.present_form(arguments) != arguments;
}

std::string other_place_text(const RunState& state, const CallState& call) {
  return fmt::format("another {} ({})",
                     was_elsewhere(state, call.begun) ? "working directory" : "container or host",
                     directory_text(state, call.begun));
}

const char* continuing_command(const RunState& state) {
  if (state.cancel && !state.finished) {
    return "cancel";
  }
  return undo_has_begun(state) ? "undo" : "resume";
}

std::string silent_host_text(const Session& session, const CallState& call) {
  return fmt::format(
      "the session on {0} lost its lease without ending the call, which can still take effect if "
      "that machine or process is only suspended. Once no process of that session is left, resume "
      "the run in its directory on {0}, or run: {1}",
      lost_session_of(session, call)->host,
      command_text(continuing_command(session.state()), {session.journal.run()}, "--host-gone"));
}

}  // namespace

Outcome unless_unproven(const Session& session, const CallState& call, Outcome outcome) {
  if (is_unproven(session, call, outcome)) {
    outcome = Outcome::cannot_tell(
        lacks_local_evidence(session, call, outcome)
            ? fmt::format("the call began in {}, and its probe relies on local files or processes. "
                          "Resume the run there, or check there whether it took effect",
                          other_place_text(session.state(), call))
            : "the call has not taken effect so far");
    outcome.is_over = true;  // probing again here cannot tell more: the operator's decision counts
  }
  if (outcome.kind == Outcome::Kind::cannot_tell && lost_session_of(session, call) != nullptr) {
    outcome.text += (outcome.text.empty() ? "" : "; ") + silent_host_text(session, call);
  }
  return outcome;
}

const CallState* first_unproven(const Session& session, std::string_view step,
                                const Outcome& outcome) {
  for (const CallState* call : session.state().open_calls_of(step)) {
    if (is_unproven(session, *call, outcome) || has_stale_path(session, *call, outcome)) {
      return call;
    }
  }
  return nullptr;
}

std::string ignored_probe_text(const Session& session, const CallState& call,
                               const Outcome& outcome) {
  if (!is_unproven(session, call, outcome)) {
    return fmt::format(
        "{}: its probe reports \"not done\", but the project has moved, and the interrupted call's "
        "arguments contain the old location",
        call.step);
  }
  if (!lacks_local_evidence(session, call, outcome)) {
    return fmt::format("{}: its probe reports \"not done\", but {}", call.step,
                       silent_host_text(session, call));
  }
  return fmt::format(
      "{}: its probe reports \"not done\", but the step was interrupted in {}. "
      "If the probe checks only remote systems, set the step option "
      "evidence = \"remote\"",
      call.step, other_place_text(session.state(), call));
}

}  // namespace runbook
