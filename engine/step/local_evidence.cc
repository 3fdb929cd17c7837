#include "engine/step/local_evidence.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/command_text.h"
#include "engine/journal/lost_work.h"
#include "engine/journal/working_directories.h"

namespace runbook {
namespace {

bool lacks_local_evidence(const Session& session, const CallState& call, const Outcome& outcome) {
  return outcome.evidence != Evidence::remote && was_elsewhere(session.state(), call.begun);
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

std::string silent_host_text(const Session& session, const CallState& call) {
  return fmt::format(
      "the call has not taken effect so far, but {0} lost its lease without ending it, and a "
      "suspended machine can still complete it. Resume the run on {0}, or, once you know that the "
      "call cannot continue there, run: {1}",
      lost_session_of(session, call)->host,
      command_text("resume", {session.journal.run()}, "--host-gone"));
}

}  // namespace

Outcome unless_unproven(const Session& session, const CallState& call, Outcome outcome) {
  if (!is_unproven(session, call, outcome)) {
    return outcome;
  }
  Outcome unknown = Outcome::cannot_tell(
      lacks_local_evidence(session, call, outcome)
          ? fmt::format(
                "the call began in another working directory ({}), and its probe relies on local "
                "files or processes. Resume the run there, or check there whether it took effect",
                directory_text(session.state(), call.begun))
          : silent_host_text(session, call));
  unknown.is_over = true;  // probing again here cannot tell more, so the operator's decision counts
  return unknown;
}

const CallState* first_unproven(const Session& session, std::string_view step,
                                const Outcome& outcome) {
  for (const CallState* call : session.state().open_calls_of(step)) {
    if (is_unproven(session, *call, outcome)) {
      return call;
    }
  }
  return nullptr;
}

std::string ignored_probe_text(const Session& session, const CallState& call,
                               const Outcome& outcome) {
  if (!lacks_local_evidence(session, call, outcome)) {
    return fmt::format("{}: {}", call.step, silent_host_text(session, call));
  }
  return fmt::format(
      "{}: its probe reports \"not done\", but the step was interrupted in another working "
      "directory ({}). If the probe checks only remote systems, set the step option "
      "evidence = \"remote\"",
      call.step, directory_text(session.state(), call.begun));
}

}  // namespace runbook
