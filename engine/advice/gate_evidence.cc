#include "engine/advice/gate_evidence.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <set>
#include <string_view>
#include <vector>

#include "engine/advice/repeated_steps.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/shown_step.h"

namespace runbook {
namespace {

/// A very short string would match by chance.
bool is_quoted_in_gate(const Json& value, const std::string& shown) {
  constexpr std::size_t kShortest = 4;
  if (value.is_structured()) {
    return std::ranges::any_of(value,
                               [&](const Json& part) { return is_quoted_in_gate(part, shown); });
  }
  const std::string text = value.is_string() ? dump_json(value) : "";
  return text.size() >= kShortest + 2 &&
         shown.find(text.substr(1, text.size() - 2)) != std::string::npos;
}

class GateEvidence {
 public:
  explicit GateEvidence(const RunState& state) : state_(state) {
    const InputHistory history(state);
    for (const StepState& step : state.steps) {
      if (has_result(step.state) && (history.may_have_effect(step) || step.has_undo)) {
        changes_.push_back(&step);
        for (std::string_view path = step.path; with_changes_.insert(path).second;) {
          path = parent_path(path);
        }
      }
    }
  }

  /// The finished steps with a side effect.
  const InputHistory::Steps& changes() const { return changes_; }
  bool only_reads(std::string_view path) const { return !with_changes_.contains(path); }

  /// Returns false for a step around `second`, and for another item of its loop.
  bool precedes(const StepState& first, const StepState& second) const {
    if (first.index >= second.index || is_under(second.path, first.path)) {
      return false;
    }
    std::string_view path = first.path;
    while (!parent_path(path).empty() && !is_under(second.path, parent_path(path))) {
      path = parent_path(path);
    }
    const StepState* branch = state_.find_step(path);
    return branch == nullptr || branch->kind != Kind::item;
  }

  /// Returns the steps whose result the gate quotes, and the reads since the last side effect.
  InputHistory::Steps sources(const StepState& gate) const {
    const event::GateOpened& asked = state_.questions.at(gate.path).asked;
    const std::string shown = dump_json(Json::array({asked.text, asked.shown}));
    InputHistory::Steps found;
    bool is_adjacent = true;
    for (std::size_t i = gate.index; i > 0; --i) {
      const StepState& step = state_.steps[i - 1];
      if (step.state != State::ok || step.is_moved || only_waits(step.kind) ||
          is_ending(step.path) || !precedes(step, gate)) {
        continue;
      }
      is_adjacent = is_adjacent && only_reads(step.path);
      if (is_adjacent || (!step.value.empty() && is_quoted_in_gate(step.value.parse(), shown))) {
        found.push_back(&step);
      }
    }
    std::ranges::reverse(found);
    return found;
  }

  /// Adds the step's path, or that of the group or loop of reads around it.
  void add_name(std::vector<std::string>& names, const StepState& step,
                const StepState& gate) const {
    std::string_view path = step.path;
    while (!parent_path(path).empty() && only_reads(parent_path(path)) &&
           !is_under(gate.path, parent_path(path))) {
      path = parent_path(path);
    }
    if (std::ranges::none_of(names, [path](const auto& name) { return is_under(path, name); })) {
      names.emplace_back(path);
    }
  }

 private:
  const RunState& state_;
  InputHistory::Steps changes_;
  std::set<std::string_view> with_changes_;  ///< with the paths above them
};

}  // namespace

StaleEvidence stale_evidence(const RunState& state, const std::string& run, const StepState& gate) {
  if (state.sessions < 2 || gate.kind != Kind::gate || is_ending(gate.path) ||
      !state.questions.contains(gate.path)) {
    return {};
  }
  const GateEvidence evidence(state);
  InputHistory::Steps reruns = evidence.changes();
  std::erase_if(reruns, [](const StepState* step) { return step->attempts < 2; });
  if (reruns.empty()) {
    return {};
  }
  std::vector<std::string> names;
  const StepState* cause = nullptr;
  for (const StepState* source : evidence.sources(gate)) {
    const auto rerun = std::ranges::find_if(reruns, [&](const StepState* one) {
      return one->started > source->finished && evidence.precedes(*one, *source);
    });
    if (rerun != reruns.end()) {
      cause = *rerun;
      evidence.add_name(names, *source, gate);
    }
  }
  if (cause == nullptr) {
    return {};
  }
  CommandLine command = recorded_resume(state, run, {});
  for (const std::string& name : names) {
    command.options.push_back({"--rerun", name});
  }
  const std::set<std::string_view> paths(names.begin(), names.end());
  std::vector<std::string> steps;
  for (const StepState& step : state.steps) {
    if (is_under_any(step.path, paths)) {
      steps.push_back(step.path);
    }
  }
  const std::string once = once_steps_text(state, repeated_in_steps(state, steps));
  command.comment = once.empty() ? "" : "repeats " + once;
  return {.warning = fmt::format(
              R"(The output of "{}"{} is from before "{}" ran again, so it may be outdated.)",
              one_line(shown_step(state, names.front())),
              names.size() == 1 ? "" : fmt::format(" and {} more", names.size() - 1),
              one_line(shown_step(state, cause->path))),
          .command = command};
}

}  // namespace runbook
