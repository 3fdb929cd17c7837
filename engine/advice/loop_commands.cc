#include "engine/advice/loop_commands.h"

#include <fmt/format.h>

#include "engine/advice/after_failure.h"
#include "engine/advice/kept_options.h"
#include "engine/base/command_text.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/journal/loops/loop_records.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/step_titles.h"
#include "engine/journal/undo_order.h"

namespace runbook {
namespace {

std::string retried_items_text(const RunState& state, const std::vector<const StepState*>& items) {
  return items.size() == 1 ? shown_step(state, items.front()->path)
                           : fmt::format("the {} failed items", items.size());
}

std::vector<NextStep> steps_for_tolerated(const RunState& state, const std::string& run) {
  const std::vector<const StepState*> items = tolerated_items(state);
  if (items.empty()) {
    return {{command_text("resume", {run}), "finishes the run"}};
  }
  const std::string& first = items.front()->path;
  return {{command_text("resume", {run}, "--retry-failed"),
           "retries " + retried_items_text(state, items)},
          ranked(NextStep::Rank::alternative, {command_text("mark", {run, first, "done"}, kReason),
                                               "if you completed the item manually"}),
          {command_text("skip", {run, first}, kReason), "skips the item"},
          {command_text("cancel", {run}), "ends the run without a retry, and runs its cleanup"}};
}

std::vector<NextStep> steps_for_unmatched_limit(const RunState& state, const std::string& run) {
  const NextStep cancel{command_text("cancel", {run}), "cancels the run"};
  if (!can_correct_limit(state)) {
    return {
        {command_text("resume", {run}), "continues after you set limit = 'optional' on the loop"},
        cancel};
  }
  return {{command_text("resume", {run}, "--limit PATTERN"), "continues with a corrected pattern"},
          cancel};
}

}  // namespace

bool is_in_tolerated_item(const RunState& state, std::string_view path) {
  for (; !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && is_tolerated(state, *step)) {
      return true;
    }
  }
  return false;
}

const StepState* first_tolerated_cause(const RunState& state) {
  const std::vector<const StepState*> items = tolerated_items(state);
  if (items.empty() || string_field(state.error, "code") != code_text(Code::items_tolerated)) {
    return nullptr;
  }
  const Json error = items.front()->value.parse();
  const StepState* inner = state.find_step(string_field(error, "path"));
  return inner == nullptr ? items.front() : inner;
}

void add_retry_of_items(std::vector<NextStep>& steps, const RunState& state,
                        const std::string& run) {
  const std::vector<const StepState*> items = tolerated_items(state);
  if (!items.empty() && !steps.empty() &&
      with_kept_options(state, run, steps.front().command) ==
          with_kept_options(state, run, command_text("resume", {run}))) {
    steps.insert(
        steps.begin() + 1,
        {command_text("resume", {run}, "--retry-failed"),
         fmt::format("also retries the tolerated {}",
                     items.size() == 1 ? "failure of " + shown_step(state, items.front()->path)
                                       : fmt::format("failures ({})", items.size()))});
  }
}

std::vector<NextStep> steps_for_loops(const RunState& state, const std::string& run) {
  if (state.session_open || undo_has_begun(state)) {
    return {};
  }
  const std::string_view code = string_field(state.error, "code");
  if (code == code_text(Code::items_tolerated)) {
    return steps_for_tolerated(state, run);
  }
  if (code == code_text(Code::limit_unmatched)) {
    return steps_for_unmatched_limit(state, run);
  }
  return {};
}

}  // namespace runbook
