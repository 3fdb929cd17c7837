#include "engine/session/edits/changed_parameters.h"

#include <fmt/core.h>

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/advice/repeating_commands.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/records/input_records.h"
#include "engine/session/edits/step_comparison.h"
#include "engine/session/repeated_command.h"
#include "engine/session/session_record.h"
#include "engine/session/start_command.h"

namespace runbook {
namespace {

InputHistory::Steps finished_steps_in(const RunState& state, const std::set<std::string>& paths) {
  const std::set<std::string_view> selected(paths.begin(), paths.end());
  std::set<std::string_view> listed;
  InputHistory::Steps steps;
  for (const StepState& step : state.steps) {
    if (step.state == State::ok && is_under_any(step.path, selected) &&
        !is_under_any(step.path, listed)) {
      listed.insert(step.path);
      steps.push_back(&step);
    }
  }
  return steps;
}

}  // namespace

void explain_changed_parameters(PreparedRun& run, const RunOptions& options, Error& error) {
  const RunState& state = run.parts.journal.state();
  RunOptions allowed = options;
  Json earlier = Json::object();
  for (const std::string& name : error.detail.at("parameters").get<std::vector<std::string>>()) {
    allowed.may_change.push_back(name);
    earlier[name] = state.created.parameters.at(name);
  }
  Header header = run.opened.file.header.value();
  allow_changes(header, state, allowed);
  StepComparison comparison(run.parts, options, {},
                            resumed_inputs(header, allowed, state, run.parts.vault).values, {});
  const ComparedSteps compared = comparison.compare_with_parameters(earlier);
  std::set<std::string> users;
  for (const auto& [path, finding] : compared.findings) {
    if (!finding.differences.empty()) {
      users.insert(path);
    }
  }
  const InputHistory::Steps used = finished_steps_in(state, users);
  const InputHistory::Steps unsure = finished_steps_in(state, compared.unreached);
  const std::string flags = parameter_flags(options, header.parameters) +
                            (options.dry_run == nullptr ? "" : " --dry-run");
  const std::string resume = repeated_command(allowed, options.run, flags);
  std::string hint;
  if (!used.empty()) {
    hint = fmt::format("Finished with the old value: {}.\n", listed_steps(used));
  }
  if (!unsure.empty()) {
    hint += fmt::format("May have used the old value: {}.\n", listed_steps(unsure));
  }
  error.detail["rerun"] = Json::array();
  error.detail["head"] = state.last;
  if (hint.empty()) {
    error.hint =
        fmt::format("No finished step has used the old value. Continue with the new one:\n  {}\n{}",
                    resume, error.hint);
    return;
  }
  std::string repair;
  bool repeats_calls = false;
  if (!used.empty()) {
    const Suggestion rerun{.command = "resume",
                           .run = options.run,
                           .options = comparison.rerun_options(std::move(users))};
    repair = "Use the new value, and repeat the steps that depend on it:\n  " + resume;
    for (const Suggestion::Option& option : rerun.options) {
      repair += " --rerun " + shell_word(option.step);
      error.detail["rerun"].push_back(option.step);
    }
    const std::string comment = repeats_comment(state, rerun);
    repeats_calls = !comment.empty();
    repair += comment + "\n";
  }
  const std::string keep =
      fmt::format("Use the new value only for the remaining steps:\n  {}\n", resume);
  error.hint = hint + (repeats_calls ? keep + repair : repair + keep) + error.hint;
}

}  // namespace runbook
