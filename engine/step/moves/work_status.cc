#include "engine/step/moves/work_status.h"

#include <cstddef>
#include <string>

#include "engine/base/path.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/loops/loop_records.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/work_records.h"

namespace runbook {

std::string_view tracked_path(std::string_view path) {
  constexpr std::string_view kCheck = "/after batch ";
  const std::size_t at = path.find(kCheck);
  const bool is_check =
      at != std::string_view::npos && path.find_first_of("123456789", at) == at + kCheck.size();
  return is_check ? path.substr(0, at) : path;
}

bool may_follow_edit(const RunState& state, const StepState& step) {
  for (std::string_view up = parent_path(step.path); !up.empty(); up = parent_path(up)) {
    if (records::kChildCall.exists(state, up)) {
      return true;
    }
  }
  const Sequence since = step.first_started == 0 ? step.finished : step.first_started;
  return !state.edits.empty() && since < state.edits.back();
}

Surroundings surroundings_of(const Session& session, const StepState& step) {
  const RunState& state = session.state();
  const SessionView& view = session.view;
  const std::string_view path = tracked_path(step.path);
  const bool is_skip = is_advance_decision(step);
  const bool is_withdrawn = step.attempts == 0 && step.calls.empty() && !is_skip;
  Surroundings found;
  found.is_accounted = step.is_moved || is_withdrawn || view.requested.contains(&step, step.path) ||
                       ((is_skip || path != step.path) && view.scopes.contains(path));
  for (std::string_view below = path, up = parent_path(path); !up.empty() && !found.is_accounted;
       below = up, up = parent_path(up)) {
    if (view.lists.contains(up) && !view.has_requested(state, below)) {
      found.has_left_list = true;
      found.is_accounted =
          is_skip ? !recorded_limit(state).empty()
                  : records::kRemovalAccepted.find(state, up).value_or(0) > step.started;
    }
    found.is_accounted |= is_skip && state.closed.contains(up) && view.scopes.contains(up);
    if (const StepState* group = state.find_step(up);
        group != nullptr && view.scopes.contains(up)) {  // a failed mark keeps it from running
      found.is_accounted |= is_advance_decision(*group) && group->state == State::failed;
    }
    const auto call = records::kChildCall.find(state, up);
    found.is_in_edited_call |= call && state.edited_files.contains(call->file);
    if (view.has_requested(state, up)) {
      found.outer = up;
      break;
    }
  }
  return found;
}

bool has_changed_code(const Session& session, const StepState& step) {
  const bool is_unknown = step.body == 0 && has_operator_decision(step);  // and is not compared
  return step.attempts > 0 && step.session < session.state().sessions &&
         (is_unknown || session.view.changed.contains(step.path) ||
          records::kWasEdited.exists(session.state(), step.path));
}

bool has_left_list(const Session& session, std::string_view path) {
  for (; !path.empty(); path = parent_path(path)) {
    if (session.view.lists.contains(parent_path(path)) &&
        !session.view.has_requested(session.state(), path)) {
      return true;
    }
  }
  return false;
}

bool has_work_status(const RunState& state, const StepState& step, std::string_view status) {
  return records::kWorkStatus.find(state, step.path).value_or("") == status;
}

void set_work_status(Session& session, const StepState& step, std::string_view status) {
  if (!has_work_status(session.state(), step, status)) {
    session.journal.append(records::kWorkStatus.event(std::string(status)), step.path);
  }
}

}  // namespace runbook
