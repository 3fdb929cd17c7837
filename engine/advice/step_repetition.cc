#include "engine/advice/step_repetition.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/advice/repetition_risks.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/change_options.h"
#include "engine/journal/records/recorded_values.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/shown_step.h"

namespace runbook {
namespace {

/// A caught failure selects a branch, as a result does. A wait returns true in every attempt.
bool has_usable_outcome(const StepState& step) {
  const bool is_constant = step.value.empty() || step.value.text() == "null" ||
                           (step.kind == Kind::wait && step.value.text() == "true");
  return step.handled || (has_result(step.state) && !is_constant);
}

}  // namespace

StepRepetition::StepRepetition(const RunState& state, const InputHistory& history)
    : state_(state), history_(history), tags_(tags_by_step(state)) {
  for (const std::string& scope : scopes_with_random_values(state)) {
    std::string_view path = scope;
    while (!path.empty() && state.find_step(path) == nullptr) {
      path = parent_path(path);
    }
    with_random_values_.emplace(path);
  }
}

bool StepRepetition::has_effect(const StepState& step) const {
  const StepUsage* usage = history_.usage_of(step);
  return history_.may_have_effect(step) || (usage != nullptr && usage->exports_output);
}

bool StepRepetition::has_output(const StepState& step) const {
  return has_effect(step) || has_usable_outcome(step);
}

std::string StepRepetition::permanent_risk(const StepState& step) const {
  const StepUsage* usage = history_.usage_of(step);
  if (step.kind == Kind::manual || step.kind == Kind::ask) {
    return "it needs an operator";
  }
  if (has_operator_decision(step)) {
    return "a rerun discards its skip or mark";
  }
  if (with_random_values_.contains(step.path)) {
    return "a rerun gets a new uuid or random value, so a request can take effect twice";
  }
  if (usage == nullptr ? step.value.text().find("\"$secret\"") != std::string::npos
                       : usage->may_generate) {
    return "a rerun may generate a new secret or random value";
  }
  return step.has_undo && has_usable_outcome(step) ? "a rerun replaces the result for its undo"
                                                   : "";
}

RerunObstacles StepRepetition::missing_options(const StepState& step, bool repeats_calls) const {
  const std::string_view path = path_of_options(step.path, step.kind);
  const InheritedOption option = inherited_option(state_, step.path, &ChangeOptions::on_change);
  const bool may_rerun = option.value == "rerun";
  const bool has_once_call =
      repeats_calls && !std::ranges::all_of(state_.calls_of(step), [](const CallState* call) {
        return call->end == CallState::End::ok && does_only_missing_work(*call);
      });
  const bool is_idempotent =
      records::kChangeOptions.find(state_, path).value_or(ChangeOptions()).idempotent;
  const std::string place = may_rerun && option.path != path ? " on the nested step itself" : "";
  if (has_once_call && !(may_rerun && is_idempotent)) {
    return {"it is not idempotent", "on_change = 'rerun', idempotent = true" + place};
  }
  if (has_usable_outcome(step) && !(may_rerun && option.path == path)) {
    if (!order_) {
      order_.emplace(state_);
    }
    // The step's own side effect may have followed the read.
    if ((may_rerun && has_effect(step)) || order_->later_effect(step) != nullptr) {
      return {"its result may be from before a side effect", "on_change = 'rerun'" + place};
    }
  }
  return has_effect(step) && !may_rerun ? RerunObstacles{"", "on_change = 'rerun'"}
                                        : RerunObstacles();
}

RerunObstacles StepRepetition::own_obstacles(const StepState& step) const {
  if (step.kind == Kind::gate) {
    return {};
  }
  if (const auto tags = tags_.find(step.path); tags != tags_.end()) {
    return {.risk = "a rerun cannot create its tag again", .tags = tags->second};
  }
  std::string risk = permanent_risk(step);
  return risk.empty() ? missing_options(step, true) : RerunObstacles{.risk = std::move(risk)};
}

RerunObstacles StepRepetition::obstacles(const StepState& step) const {
  RerunObstacles found = own_obstacles(step);
  for (const StepState* outer = enclosing_step(state_, step); outer != nullptr;
       outer = enclosing_step(state_, *outer)) {
    // Its once calls and random values are replayed.
    if (!has_result(outer->state) || missing_options(*outer, false).empty()) {
      continue;
    }
    const std::string name =
        '"' + one_line(shown_step(state_, path_of_options(outer->path, outer->kind))) + '"';
    if (found.empty() || !found.options.empty()) {
      found.options +=
          fmt::format("{}on_change = 'rerun' on {}", found.options.empty() ? "" : ", with ", name);
    }
    found.risk += fmt::format("{}a rerun also executes {}", found.risk.empty() ? "" : "; ", name);
  }
  return found;
}

}  // namespace runbook
