#include "engine/advice/input_answers.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <string_view>

#include "engine/advice/earlier_work.h"
#include "engine/advice/repeating_commands.h"
#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/rewind.h"

namespace runbook {
namespace {

class InputAdvisor {
 public:
  using Steps = InputHistory::Steps;

  InputAdvisor(const RunState& state, const std::string& run)
      : state_(state), run_(run), history_(state) {
    for (const auto& [file, steps] : history_.outdated_steps()) {
      files_.insert(file);
      outdated_.insert(outdated_.end(), steps.begin(), steps.end());
    }
    std::ranges::sort(outdated_, {}, &StepState::index);
    outdated_.erase(std::unique(outdated_.begin(), outdated_.end()), outdated_.end());
    for (const StepState* step : outdated_) {
      outdated_paths_.insert(step->path);
      for (auto path = parent_path(step->path); !path.empty(); path = parent_path(path)) {
        enclosing_paths_.insert(path);
      }
    }
  }

  Suggestions answers() const {
    if (outdated_.empty()) {
      return {};
    }
    const Suggestion by_rewind = rewind();
    if (by_rewind.is_recommended || !can_rerun()) {
      return {by_rewind};
    }
    return {rerun(), by_rewind};
  }

 private:
  /// A rewind to an item keeps the items beside it, so the target may have to be their loop.
  std::string rewind_target() const {
    std::string_view target = outdated_.front()->path;
    for (; !parent_path(target).empty(); target = parent_path(target)) {
      std::size_t covered = 0;
      for (const std::string& path : forgotten_by_rewind(state_, target)) {
        covered += outdated_paths_.count(path);
      }
      if (covered == outdated_.size()) {
        break;
      }
    }
    return std::string(target);
  }

  bool has_made_once_call(const StepState& step) const {
    const auto may_be_done = [](const CallState* call) {
      return call->end != CallState::End::failed;
    };
    return std::ranges::any_of(state_.calls_of(step), may_be_done) ||
           partly_done_call(state_, step) != nullptr;
  }

  /// Another side effect of the step, or a copy of a file that the run has replaced since, may
  /// be a backup.
  bool applies_changed_file(const StepState& step) const {
    const StepUsage* usage = history_.usage_of(step);
    if (usage == nullptr || has_made_once_call(step)) {
      return false;
    }
    bool uses_file = false;
    for (const auto& [file, has_other_effect] : usage->inputs) {
      if (history_.was_overwritten(file, step)) {
        return false;
      }
      uses_file = uses_file || (files_.contains(file) && !has_other_effect);
    }
    return uses_file;
  }

  /// A finished read is not safe to discard: it would now see the run's own changes.
  bool is_safe_to_discard(const StepState& step) const {
    const bool has_no_reading =
        only_waits(step.kind) || !has_result(step.state) || enclosing_paths_.contains(step.path);
    return applies_changed_file(step) || (has_no_reading && !history_.may_have_effect(step));
  }

  Suggestion rewind() const {
    const std::string target = rewind_target();
    bool has_effect = false;
    bool is_safe = true;
    Steps finished;
    for (const std::string& path : forgotten_by_rewind(state_, target)) {
      const StepState* step = state_.find_step(path);
      if (step == nullptr || step->state == State::pending) {
        continue;
      }
      has_effect = has_effect || history_.may_have_effect(*step);
      is_safe = is_safe && is_safe_to_discard(*step);
      if (has_result(step->state)) {
        finished.push_back(step);
      }
    }
    const std::string meaning = fmt::format("lets a resume run {} again", listed_steps(finished));
    Suggestion answer =
        with_repeated_work(state_, Suggestion{"rewind", run_, meaning}.with("--to", target));
    answer.is_recommended = (is_safe || !has_effect) && !answer.repeats_calls;
    if (!answer.is_recommended && !answer.repeats_calls) {
      answer.meaning += "; unsafe if that work saves an earlier state, as a backup does";
    }
    return answer.is_recommended ? answer.with("--yes") : answer;
  }

  bool is_discarded_by_rerun(const StepState& step) const {
    return enclosing_paths_.contains(step.path) || is_under_any(step.path, outdated_paths_);
  }

  bool is_in_independent_item(const StepState& step) const {
    const StepState* item = item_around(state_, &step);
    return item != nullptr && !is_discarded_by_rerun(*item);
  }

  bool is_in_unfinished_item(const StepState& step) const {
    for (const StepState* item = &step; item != nullptr; item = enclosing_step(state_, *item)) {
      if (item->kind == Kind::item && !has_result(item->state) && !is_discarded_by_rerun(*item)) {
        return true;
      }
    }
    return false;
  }

  bool is_later_work(const StepState& step) const {
    return step.index > outdated_.front()->index && step.state != State::pending &&
           !is_ending(step.path);
  }

  /// Any other finished side effect would stay in place with the old content.
  bool can_rerun() const {
    return std::ranges::none_of(state_.steps, [this](const StepState& step) {
      return history_.may_have_effect(step) &&
             (is_discarded_by_rerun(step) ||
              (is_later_work(step) && !is_in_independent_item(step)));
    });
  }

  bool is_answered_gate(const StepState& step) const {
    const auto question = state_.questions.find(step.path);
    return step.kind == Kind::gate && question != state_.questions.end() &&
           question->second.answer.has_value();
  }

  bool has_kept_work(const StepState& step) const {
    return (has_result(step.state) && !only_waits(step.kind)) ||
           std::ranges::count(state_.calls_of(step), CallState::End::ok, &CallState::end) > 0;
  }

  Suggestion rerun() const {
    Suggestion answer{.command = "resume", .run = run_, .is_recommended = true};
    Steps repeated = outdated_;
    Steps kept;
    for (const StepState& step : state_.steps) {
      if (!is_later_work(step) || is_discarded_by_rerun(step)) {
        continue;
      }
      const StepState* outer = enclosing_step(state_, step);
      if (outer != nullptr && has_result(outer->state) && !is_discarded_by_rerun(*outer)) {
        continue;  // it is kept with that step
      }
      if (is_answered_gate(step)) {
        repeated.push_back(&step);
      } else if (has_kept_work(step)) {
        kept.push_back(&step);
        // A step between the read and the loop may pass the old content on.
        answer.is_recommended = answer.is_recommended && is_in_independent_item(step);
      }
    }
    for (const StepState* step : repeated) {
      answer.options.push_back({"--rerun", step->path});
    }
    answer.meaning = fmt::format("runs only {} again", listed_steps(repeated));
    if (!kept.empty()) {
      answer.meaning += "; keeps " + listed_steps(kept);
    }
    if (std::ranges::any_of(
            kept, [this](const StepState* step) { return is_in_unfinished_item(*step); })) {
      answer.is_recommended = false;
      answer.meaning += ", so a partly done item may continue with the earlier content";
    }
    return answer;
  }

  const RunState& state_;
  const std::string& run_;
  InputHistory history_;
  std::set<std::string> files_;
  Steps outdated_;  ///< in their order
  std::set<std::string_view> outdated_paths_, enclosing_paths_;
};

}  // namespace

Suggestions answers_for_changed_inputs(const RunState& state, const std::string& run) {
  return InputAdvisor(state, run).answers();
}

}  // namespace runbook
