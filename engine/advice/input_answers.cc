#include "engine/advice/input_answers.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "engine/advice/earlier_work.h"
#include "engine/advice/gate_evidence.h"
#include "engine/advice/outdated_work.h"
#include "engine/advice/repeated_steps.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/repetition_risks.h"
#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/result_users.h"

namespace runbook {
namespace {

using Steps = OutdatedSteps::Steps;
using Options = CommandLine::Options;

std::set<std::string_view> paths_of_steps(const Steps& steps) {
  std::set<std::string_view> paths;
  for (const StepState* step : steps) {
    paths.insert(step->path);
  }
  return paths;
}

Steps in_run_order(Steps steps, const Steps& more) {
  steps.insert(steps.end(), more.begin(), more.end());
  std::ranges::sort(steps, {}, &StepState::index);
  return steps;
}

class InputAdvisor {
 public:
  explicit InputAdvisor(const RunState& state) : state_(state), work_(state) {}

  const OutdatedSteps& work() const { return work_; }

  /// Names a loop instead of its items if that discards nothing more.
  std::vector<std::string_view> names_of(const Steps& steps) const {
    const std::set<std::string_view> chosen = paths_of_steps(steps);
    std::set<std::string_view> with_kept_work;
    for (const StepState& step : state_.steps) {
      if (!is_under_any(step.path, chosen) && has_work_to_keep(step)) {
        for (auto path = parent_path(step.path); with_kept_work.insert(path).second;) {
          path = parent_path(path);
        }
      }
    }
    std::vector<std::string_view> names;
    std::set<std::string_view> named;
    for (const StepState* step : steps) {
      std::string_view name = step->path;
      for (const StepState* outer = step; outer != nullptr;
           outer = enclosing_step(state_, *outer)) {
        if (outer->kind == Kind::item && !with_kept_work.contains(parent_path(outer->path))) {
          name = parent_path(outer->path);
        }
      }
      if (!is_under_any(name, named)) {
        named.insert(name);
        names.push_back(name);
      }
    }
    return names;
  }

  /// A gate has approved the old content, and a wait has checked it.
  Options rerun_options(const Steps& steps, bool repeats_waits = false) const {
    Steps checks;
    for (const StepState& step : state_.steps) {
      const bool is_check = (step.kind == Kind::gate && state_.questions.contains(step.path) &&
                             state_.questions.at(step.path).answer) ||
                            (repeats_waits && step.kind == Kind::wait && has_result(step.state));
      if (is_check && !steps.empty() && step.index > steps.front()->index &&
          !is_ending(step.path) && !is_in_kept_step(step, steps)) {
        checks.push_back(&step);
      }
    }
    Options options;
    for (const std::string_view name : names_of(in_run_order(steps, checks))) {
      options.push_back({"--rerun", std::string(name)});
    }
    std::ranges::move(reuse_options(paths_of_steps(steps)), std::back_inserter(options));
    return options;
  }

  Options reuse_options(const std::set<std::string_view>& repeated) const {
    Options options;
    std::set<std::string_view> named;
    for (const StepState* step : work_.outdated()) {
      const StepState* item = item_around(state_, step);
      const std::string_view name =
          item == nullptr ? std::string_view(step->path) : parent_path(item->path);
      if (has_result(step->state) && !is_under_any(step->path, repeated) &&
          !uses_outdated_result(state_, *step) && named.insert(name).second) {
        options.push_back({"--reuse", std::string(name)});
      }
    }
    return options;
  }

  Steps everything() const { return in_run_order(work_.outdated(), work_.later()); }

  /// Repeats all outdated steps, and with `repeats_all` the later ones.
  RankedAnswer complete_rerun(const std::string& run, bool repeats_all) const {
    const Steps steps = repeats_all ? everything() : work_.outdated();
    const bool keeps_work = !repeats_all && !work_.later().empty();
    return {.command = "resume",
            .run = run,
            .meaning = keeps_work ? "; keeps " + listed_steps(work_.later()) : "",
            .options = rerun_options(steps, !keeps_work),
            .is_recommended = true,
            .name = "--rerun"};
  }

 private:
  /// Starting a step over loses its result, its calls, and the evidence of its replay conflicts.
  bool has_work_to_keep(const StepState& step) const {
    if (step.state == State::pending || has_result(step.state)) {
      return step.state != State::pending;
    }
    const StepUsage* usage = work_.history().usage_of(step);
    return !step.calls.empty() ||
           (usage == nullptr ? !only_waits(step.kind) : usage->has_several_effects);
  }

  /// Running a step inside a finished one again would also execute that one.
  bool is_in_kept_step(const StepState& step, const Steps& repeated) const {
    const StepState* outer = enclosing_step(state_, step);
    return outer != nullptr && has_result(outer->state) &&
           std::ranges::none_of(repeated, [outer](const StepState* other) {
             return is_under(other->path, outer->path);
           });
  }

  const RunState& state_;
  OutdatedSteps work_;
};

}  // namespace

RankedAnswers answers_for_changed_inputs(const RunState& state, const std::string& run) {
  const InputAdvisor advisor(state);
  if (advisor.work().outdated().empty()) {
    return {};
  }
  RankedAnswer answer = advisor.complete_rerun(run, advisor.work().has_consumers());
  answer.is_recommended = repetition_risks(state, answer.options).is_harmless();
  return {answer};
}

RankedAnswer rerun_of_outdated(const RunState& state, const std::string& run, bool repeats_later) {
  const InputAdvisor advisor(state);
  RankedAnswer rerun = advisor.complete_rerun(run, repeats_later);
  for (const std::string& read : reads_for_gates(state, restarted_steps(state, rerun.options))) {
    rerun = rerun.with("--rerun", read);
  }
  return rerun;
}

Options options_to_keep_work(const RunState& state) {
  return InputAdvisor(state).reuse_options({});
}

CorrectionList correction_list(const RunState& state) {
  const InputAdvisor advisor(state);
  const OutdatedSteps& work = advisor.work();
  std::map<std::string_view, bool> paths;
  for (const Steps* steps : {&work.outdated(), &work.later()}) {
    for (const std::string_view name : advisor.names_of(*steps)) {
      paths.emplace(name, steps == &work.outdated());
    }
  }
  return {state, paths, work.changes()};
}

Options options_to_rerun(const RunState& state, const std::vector<std::string>& paths) {
  const InputAdvisor advisor(state);
  const std::set<std::string_view> selected(paths.begin(), paths.end());
  Steps steps = advisor.everything();
  std::erase_if(steps, [&](const StepState* step) { return !is_under_any(step->path, selected); });
  return advisor.rerun_options(steps);
}

}  // namespace runbook
