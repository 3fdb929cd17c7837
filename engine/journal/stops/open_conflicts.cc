#include "engine/journal/stops/open_conflicts.h"

#include <algorithm>
#include <optional>

#include "engine/base/fs/file.h"
#include "engine/base/path.h"
#include "engine/journal/stops/rollbacks.h"
#include "engine/store/shared_store.h"

namespace runbook {

namespace {

bool is_rollback_asked(const RunState& state, const std::string& step) {
  return std::ranges::any_of(open_rollbacks(state), [&step](const Rollback& rollback) {
    return rollback.status == Rollback::Status::asked && rollback.question == step;
  });
}

}  // namespace

std::vector<ReplayConflict> conflicts_in_error(const Error& error) {
  std::vector<ReplayConflict> conflicts;
  const bool is_question =
      error.code == Code::replay_conflict || error.code == Code::outcome_unknown;
  if (!is_question || !error.detail.contains("conflict")) {
    return conflicts;
  }
  const auto add = [&conflicts](const std::string& step, const std::string& text,
                                const Json& detail) {
    conflicts.push_back(
        {.kind = stored_stop_kind(string_field(detail, "conflict")),
         .step = step,
         .text = text,
         .can_reuse = !detail.contains("can_reuse") || detail.at("can_reuse") == true,
         .prefers_repeat = detail.contains("prefers_repeat"),
         .rewind_to = string_field(detail, "rewind_to")});
  };
  add(error.path, error.message, error.detail);
  for (const Json& other : error.detail.value("other_conflicts", Json::array())) {
    add(string_field(other, "step"), string_field(other, "text"), other);
  }
  return conflicts;
}

std::vector<ReplayConflict> unanswered_conflicts(const RunState& state) {
  if (state.phase != RunPhase::unknown || state.session_open) {
    return {};
  }
  std::vector<ReplayConflict> conflicts = conflicts_in_error(Error::from_json(state.error));
  std::erase_if(conflicts, [&state](const ReplayConflict& conflict) {
    const StepState* step = state.find_step(conflict.step);
    if (conflict.row().is_about_finished_work) {
      return step == nullptr || step->state == State::pending || state.cancel.has_value();
    }
    if (conflict.row().kind == StopKind::rollback && is_rollback_asked(state, conflict.step)) {
      return false;
    }
    return step == nullptr ||
           (step->state != State::interrupted && step->state != State::unknown) ||
           (state.cancel && !is_under(conflict.step, "finally"));
  });
  return conflicts;
}

std::string conflict_label(const RunState& state) {
  const std::vector<ReplayConflict> conflicts = unanswered_conflicts(state);
  if (conflicts.empty()) {
    return {};
  }
  return conflicts.front().row().is_about_finished_work ? "outdated work" : "a replay conflict";
}

void load_conflict_details(std::vector<ReplayConflict>& conflicts,
                           const std::filesystem::path& run_directory, SharedStore* source) {
  if (conflicts.empty()) {
    return;
  }
  try {
    const std::optional<std::string> text =
        source == nullptr
            ? read_file(run_directory / kConflictDetailsFile)
            : source->read_stored_file(run_directory.filename(), kConflictDetailsFile);
    if (!text) {
      throw Error(Code::file_not_found, kConflictDetailsFile);
    }
    const Json details = parse_json(*text, kConflictDetailsFile);
    for (ReplayConflict& conflict : conflicts) {
      conflict.details = string_field(details, conflict.step.c_str());
      if (details.contains("") && details.at("").contains(conflict.step)) {
        const Json& fields = details.at("").at(conflict.step);
        conflict.headline = string_field(fields, "headline");
        conflict.earlier = string_field(fields, "earlier");
        conflict.present = string_field(fields, "present");
      }
    }
  } catch (const Error& error) {
    conflicts.front().details = error.code == Code::file_not_found
                                    ? "The values were not stored; see the output of the session."
                                    : "The values cannot be shown: " + error.message;
  }
}

Json conflict_details_json(const std::vector<ReplayConflict>& conflicts) {
  Json details = Json::object();
  for (const ReplayConflict& conflict : conflicts) {
    details[conflict.step] = conflict.details;
    details[""][conflict.step] = {{"headline", conflict.headline},
                                  {"earlier", conflict.earlier},
                                  {"present", conflict.present}};
  }
  return details;
}

}  // namespace runbook
