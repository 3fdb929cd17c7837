#include "engine/step/local_evidence.h"

#include <fmt/core.h>

#include "engine/journal/working_directories.h"

namespace runbook {
namespace {

bool is_unproven(const RunState& state, const CallState& call, const Outcome& outcome) {
  return outcome.kind == Outcome::Kind::not_done && outcome.evidence != Evidence::remote &&
         was_elsewhere(state, call.begun);
}

}  // namespace

Outcome unless_unproven(const RunState& state, const CallState& call, Outcome outcome) {
  if (!is_unproven(state, call, outcome)) {
    return outcome;
  }
  Outcome unknown = Outcome::cannot_tell(
      fmt::format("the call began in another working directory ({}), and its probe relies on local "
                  "files or processes. Resume the run there, or check there whether it took effect",
                  directory_text(state, call.begun)));
  unknown.is_over = true;  // probing again here cannot tell more, so the operator's decision counts
  return unknown;
}

const CallState* first_unproven(const RunState& state, std::string_view step,
                                const Outcome& outcome) {
  for (const CallState* call : state.open_calls_of(step)) {
    if (is_unproven(state, *call, outcome)) {
      return call;
    }
  }
  return nullptr;
}

std::string ignored_probe_text(const RunState& state, const CallState& call) {
  return fmt::format(
      "{}: its probe reports \"not done\", but the step was interrupted in another working "
      "directory ({}). If the probe checks only remote systems, set the step option "
      "evidence = \"remote\"",
      call.step, directory_text(state, call.begun));
}

}  // namespace runbook
