#include "engine/journal/session_start.h"

#include <string>
#include <utility>
#include <vector>

#include "engine/journal/failures.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/undo_order.h"

namespace runbook {
namespace {

void interrupt_running_steps(RunState& state) {
  for (; state.running_from < state.steps.size(); ++state.running_from) {
    StepState& step = state.steps[state.running_from];
    if (step.state == State::running) {
      step.state = State::interrupted;
    }
  }
}

/// --rerun and undo reopen a run that has ended. If it was cancelled or undone, its remaining steps
/// must never run, even if the session dies before it records anything else.
void reopen_run(RunState& state, const Json& options) {
  const bool has_ended = std::exchange(state.finished, false);
  if (options.contains("cancel")) {
    return;
  }
  state.is_reopened_by_undo = options.contains("undo") &&
                              ((has_ended && state.phase != RunPhase::ok) || undo_has_begun(state));
  if (has_ended) {
    state.cancel.reset();
  }
}

void add_step_names(const Json& options, const char* option, std::vector<std::string>& names) {
  if (options.contains(option) && options[option].is_array()) {
    for (const Json& name : options[option]) {
      names.push_back(name.is_string() ? name.get<std::string>() : name.dump());
    }
  }
}

}  // namespace

void start_session(RunState& state, const Event& event, event::SessionStarted session) {
  interrupt_running_steps(state);
  note_session_start(state);
  reopen_run(state, session.options);
  add_step_names(session.options, "new", state.said_new);
  add_step_names(session.options, "same", state.said_same);
  state.old_rules.add_session(event.sequence, session.options);
  state.session = std::move(session);
  state.session_started_time = event.time;
  state.starts.push_back(event.sequence);
  note_directory(state);
  ++state.sessions;
  state.session_open = true;
  state.phase = RunPhase::running;
  state.exit = -1;
  state.error = nullptr;
}

void note_edit(RunState& state, Sequence event, const std::string& file) {
  state.edits.push_back(event);
  state.edited_files.insert(file);
  state.said_new.clear();
  state.said_same.clear();
  add_step_names(state.session.options, "new", state.said_new);
  add_step_names(state.session.options, "same", state.said_same);
}

}  // namespace runbook
