#pragma once
// What the journal and the session's requests say about one step's work, without an evaluation.

#include <string_view>

#include "engine/step/session.h"

namespace runbook {

/// What this session has requested of a step, and around it.
struct Surroundings {
  bool is_accounted = false;
  bool has_left_list = false;
  bool is_in_edited_call = false;  ///< below `outer`
  std::string_view outer{};        ///< the nearest requested step or item above it
};

Surroundings surroundings_of(const Session& session, const StepState& step);

/// Returns the path itself, or the loop for the check of a batch, whose name has the batch's
/// number.
std::string_view tracked_path(std::string_view path);
/// Returns whether an edit may have followed the step's first start, or its skip in advance. A
/// called recipe is first recorded when it is called, so its earlier edits are unknown.
bool may_follow_edit(const RunState& state, const StepState& step);
/// Returns whether a step that has ended in an earlier session may have other code now.
bool has_changed_code(const Session& session, const StepState& step);
/// Returns whether the path is, or lies in, an item that its loop does not have in this session.
bool has_left_list(const Session& session, std::string_view path);
bool has_work_status(const RunState& state, const StepState& step, std::string_view status);
/// Records one of the values of kWorkStatus, unless the step has it.
void set_work_status(Session& session, const StepState& step, std::string_view status);

}  // namespace runbook
