#include "engine/session/location/moved_results.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <utility>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/session/location/move_decision.h"
#include "engine/session/location/path_items.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

/// Adds this session's location to the record, and applies decide_move() to the results.
class ResultRelocation {
 public:
  ResultRelocation(const RunOptions& options, const RunState& state, const std::string& run)
      : options_(options),
        state_(state),
        run_(run),
        here_{state.last, options.root.string(), (options.state_folder / "runs" / run).string()},
        record_(recorded_locations(state, run)) {}

  SessionLocations apply() {
    const Location last = record_.locations.back();
    if (!has_saved_locations(state_) && last.root == here_.root) {
      return {};
    }
    if (last.root != here_.root || last.run_folder != here_.run_folder) {
      check_step_names(last);
      record_.locations.push_back(here_);
    }
    follow_run_folder();
    switch (decide_move(options_, record_.root, record_.keep)) {
      case MoveDecision::stay:
        break;
      case MoveDecision::revert:
        return_to_old_root();
        break;
      case MoveDecision::keep:
        record_.keep = true;
        break;
      case MoveDecision::follow:
        follow_root();
        break;
    }
    return {RunLocations(std::move(record_)), std::move(notices_)};
  }

 private:
  bool is_cancelling() const {
    return options_.purpose == Purpose::cancel || (state_.cancel && !state_.finished);
  }

  /// A name that the recipe computes from its location changes with it, so the step would run
  /// again, or never. Only the operator knows where the name comes from.
  void check_step_names(const Location& last) {
    if (keeps_old_paths(options_, record_.keep) || options_.paths == "parameters") {
      return;
    }
    for (const auto& [from, to] :
         {std::pair{last.run_folder, here_.run_folder}, {last.root, here_.root}}) {
      const StepState* item = find_item_in_directory(state_, from);
      if (item == nullptr || is_same_location(from, to)) {
        continue;
      }
      if (is_cancelling()) {
        notices_.push_back(Notice::warning(
            "moved_item", fmt::format("{}. Unless it comes from a parameter or a step's result, "
                                      "finally steps that were registered later do not run",
                                      old_path_text(*item))));
        return;
      }
      RunOptions at_old_root = options_;
      at_old_root.paths.clear();
      throw answered_error(
          Code::target_changed,
          fmt::format("{}; {}, so the step would run again or be omitted",
                      project_move_text(options_, last.root), old_path_text(*item)),
          {{fmt::format("move the project back to {}, then continue", last.root),
            {repeated_command(at_old_root, run_)}},
           {"or, only if the name comes from a parameter or a step's result, keep the old paths",
            {repeated_command(options_, run_, {{"--paths old"}})}}});
    }
  }

  void follow_run_folder() {
    if (record_.run_folder != here_.run_folder &&
        find_item_containing(state_, record_.run_folder) == nullptr) {
      record_.moves.push_back({state_.last, {record_.run_folder, here_.run_folder}, {}});
      record_.run_folder = here_.run_folder;
    }
  }

  void follow_root() {
    const std::string listed = list_old_paths();
    if (listed.empty()) {
      note_old_text();
    } else if (options_.paths == "parameters") {
      notices_.push_back(
          Notice::note("these recorded results are unchanged (--paths parameters):" + listed));
    } else if (const StepState* item = find_item_containing(state_, record_.root);
               item == nullptr && options_.paths == "new") {
      record_.moves.push_back({state_.last, {record_.root, here_.root}, record_.run_folder});
      notices_.push_back(
          Notice::note(fmt::format("these recorded paths now lead to {}:{}", here_.root, listed)));
      note_old_text();
    } else if (is_cancelling()) {
      notices_.push_back(Notice::note(
          fmt::format("these recorded results still refer to {}:{}", record_.root, listed)));
      return;
    } else {
      ask(listed, item);
    }
    record_.root = here_.root;
    record_.keep = false;
  }

  /// Reports the first result that has the old root inside a longer text, which is never changed.
  void note_old_text() {
    const RunLocations so_far(record_);
    const std::string old_root = escaped_directory(record_.root);
    const std::vector<PrefixChange> changes{{record_.root, here_.root},
                                            {here_.root, here_.root},
                                            {record_.run_folder, record_.run_folder}};
    const auto stale = std::ranges::find_if(state_.steps, [&](const StepState& step) {
      const RawJson result = has_result(step.state) ? so_far.result_of(step) : RawJson();
      return result.text().find(old_root) != std::string::npos &&
             replace_directories(result.parse(), changes) != result.parse();
    });
    if (stale != state_.steps.end()) {
      notices_.push_back(Notice::note(fmt::format(
          "text in the result of step \"{}\" still refers to {}", stale->path, record_.root)));
    }
  }

  /// Reverts the last --paths new.
  void return_to_old_root() {
    if (record_.moves.empty() || record_.moves.back().except.empty() ||
        record_.moves.back().change.to != here_.root) {
      return;
    }
    check_move_revertible(find_item_containing(state_, here_.root), here_.root);
    record_.root = record_.moves.back().change.from;
    record_.keep = true;
    record_.moves.pop_back();
    notices_.push_back(
        Notice::note(fmt::format("recorded results refer to paths in {} again", record_.root)));
  }

  /// Returns a line for each of the first replayed strings that are paths in the old root.
  std::string list_old_paths() const {
    constexpr std::size_t kListed = 20;
    const RunLocations so_far(record_);
    std::string lines;
    std::size_t count = 0;
    const auto search = [&](const std::string& step, Json result) {
      std::vector<std::string> seen;
      visit_strings(result, [&](const std::string& text) {
        if (!is_path_in(text, record_.root) || is_path_in(text, record_.run_folder) ||
            std::ranges::find(seen, text) != seen.end()) {
          return;
        }
        if (++count <= kListed) {
          lines += fmt::format("\n  step \"{}\": {}", step, one_line(text));
          seen.push_back(text);
        }
      });
    };
    const std::string old_root = escaped_directory(record_.root);
    for (const StepState& step : state_.steps) {
      if (has_result(step.state)) {
        const RawJson result = so_far.result_of(step);
        if (result.text().find(old_root) != std::string::npos) {
          search(step.path, result.parse());
        }
        continue;
      }
      for (const CallState* call : state_.calls_of(step)) {
        if (call->end == CallState::End::ok && !call->result.empty()) {
          search(step.path, so_far.result_of(state_, *call, call->result.parse()));
        }
      }
    }
    return count > kListed ? fmt::format("{}\n  and {} more", lines, count - kListed) : lines;
  }

  [[noreturn]] void ask(const std::string& listed, const StepState* item) const {
    Decision advice;
    const auto offer = [&](const char* meaning, const char* option) {
      advice.answers.push_back({meaning, {repeated_command(options_, run_, {{option}})}});
    };
    std::string why =
        "runbook cannot tell whether these recorded results are paths in the project or on "
        "another system";
    if (item == nullptr) {
      offer("if they are in the project", "--paths new");
    } else {
      why =
          old_path_text(*item) + ", so the step would run again if these recorded results changed";
    }
    offer("to leave them unchanged", "--paths parameters");
    offer("to keep all old paths", "--paths old");
    throw advised_error(
        Code::target_changed,
        fmt::format("{}; {}:{}", project_move_text(options_, record_.root), why, listed),
        std::move(advice));
  }

  const RunOptions& options_;
  const RunState& state_;
  const std::string& run_;
  Location here_;
  LocationRecord record_;
  std::vector<Notice> notices_;
};

}  // namespace

SessionLocations session_locations(const RunOptions& options, const RunState& state,
                                   const std::string& run) {
  if (state.created.root.empty() || !options.files.empty()) {  // a new run, or one under test
    return {};
  }
  return ResultRelocation(options, state, run).apply();
}

}  // namespace runbook
