#include "engine/resume/parameters/changed_parameters.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "engine/advice/correction_plan.h"
#include "engine/advice/decision.h"
#include "engine/advice/invocation.h"
#include "engine/advice/kept_steps.h"
#include "engine/advice/plan_answers.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/repetition_risks.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/replay_warning.h"
#include "engine/journal/rewind.h"
#include "engine/resume/code/step_comparison.h"
#include "engine/resume/parameters/other_corrections.h"
#include "engine/session/allowed_changes.h"
#include "engine/session/parameter_sources.h"
#include "engine/session/repeated_command.h"
#include "engine/session/secret_users.h"
#include "engine/session/start_command.h"

namespace runbook {
namespace {

/// Sets the decision. The stored error of a cluster job lists the prompt's answers in its detail.
void set_question(Error& error, Decision decision) {
  const bool has_recommendation = std::ranges::any_of(decision.answers, &Answer::is_recommended);
  for (const Answer& answer : decision.answers) {
    if (answer.key) {
      error.detail["answers"].push_back(
          {{"label", key_label(*answer.key)}, {"meaning", answer.meaning}});
    }
    decision.is_choice |= (answer.key || next_question(answer.plan)) && !has_recommendation;
  }
  if (has_recommendation) {
    error.detail["recommended"] = true;
  }
  set_decision(error, std::move(decision));
}

/// Returns the outermost finished steps in these paths that the command does not repeat anyway.
InputHistory::Steps kept_steps_in(const RunState& state, const RunOptions& options,
                                  const std::set<std::string>& paths) {
  const std::set<std::string_view> selected(paths.begin(), paths.end());
  const std::vector<std::string> rewound =
      options.from.empty() ? std::vector<std::string>() : forgotten_by_rewind(state, options.from);
  std::set<std::string_view> listed(options.rerun.begin(), options.rerun.end());
  InputHistory::Steps steps;
  for (const StepState& step : state.steps) {
    const bool is_kept = step.state == State::ok ||
                         (paths.contains(step.path) && is_kept_on_resume(state, step.path));
    if (is_kept && is_under_any(step.path, selected) && !is_under_any(step.path, listed) &&
        std::ranges::count(rewound, step.path) == 0) {
      listed.insert(step.path);
      steps.push_back(&step);
    }
  }
  return steps;
}

/// Adds what a new run repeats to the answer that starts over.
void complete_start_over(const RunState& state, bool can_ask, Answer& answer) {
  answer.meaning += new_run_repeats(state);
  CommandLine& start = answer.command.value();
  start.needs_confirmation = has_option(start.options, "--restart") && confirms_new_run(state);
  start = confirmed(start, can_ask);
}

/// Returns the plan for the users of the old values, and for the other corrections.
Answer plan_for_users(const RunState& state, const OtherCorrections& others,
                      const InputHistory::Steps& users, const std::vector<std::string>& names,
                      const Invocation& invocation) {
  std::set<std::string> paths;
  for (const StepState* step : users) {
    paths.insert(step->path);
  }
  Answer answer =
      answer_for_changed_value(with_outdated_steps(others.state ? *others.state : state, paths,
                                                   fmt::format("{}", fmt::join(names, ", "))),
                               invocation);
  if (!next_question(answer.plan)) {
    answer.meaning.insert(0, "continues with the new value: ");
    answer.key = PromptKey::proceed;
  }
  return answer;
}

void add_other_findings(const OtherCorrections& others, Decision& advice) {
  if (others.state) {
    advice.findings.push_back("Also, " + correction_heading(others.text) + ".");
  }
}

bool has_kept_output_under(const RunState& state, const InputHistory& history,
                           const std::string& path) {
  std::vector<std::string> paths;
  for (const StepState* step : state.steps.under(path)) {
    paths.push_back(step->path);
  }
  return has_kept_output(state, history, paths);
}

}  // namespace

void warn_of_work_with_old_value(PreparedRun& run, const RunOptions& options) {
  const Inputs& inputs = run.inputs;
  std::vector<std::string> names = options.may_change;
  std::erase_if(names, [&inputs](const std::string& name) {
    return !inputs.current.contains(name) || !inputs.previous.contains(name) ||
           inputs.current.at(name).value == inputs.previous.at(name).value;
  });
  if (names.empty() || options.rerun.empty()) {
    return;
  }
  const RunState& state = run.parts.journal.state();
  std::set<std::string_view> decided(options.rerun.begin(), options.rerun.end());
  decided.insert(options.reuse.begin(), options.reuse.end());
  const InputHistory history(state);
  std::vector<std::string> kept;
  for (const CorrectionEntry& entry :
       correction_plan(with_outdated_steps(state, {options.rerun.begin(), options.rerun.end()}))) {
    for (const std::string& path : entry.steps) {
      if (is_under_any(path, decided) || !has_kept_output_under(state, history, path)) {
        continue;
      }
      kept.push_back('"' + path + '"');
      const CommandLine::Options flag{{"--rerun", path}};
      const CommandLine rerun{.command = "resume",
                              .run = options.run,
                              .options = flag,
                              .comment = repeats_comment(state, flag)};
      const std::string text =
          fmt::format("not repeated, so it may have the old value of {}. To repeat it: {}",
                      fmt::join(names, ", "), line_text(rerun));
      record_replay_warning(run.parts.journal,
                            {.step = path, .kind = "changed_parameter", .call = {}, .text = text},
                            0);
    }
  }
  if (!kept.empty()) {
    run.parts.session.show(Notice::warning(
        "changed_parameter",
        fmt::format("the work of {} is kept, and may have the old value", fmt::join(kept, ", "))));
  }
}

void explain_changed_parameters(PreparedRun& run, const RunOptions& options, Error& error) {
  const RunState& state = run.parts.journal.state();
  RunOptions allowed = options;
  const auto names = error.detail.at("parameters").get<std::vector<std::string>>();
  allowed.may_change.insert(allowed.may_change.end(), names.begin(), names.end());
  Header header = run.opened.file.header.value();
  allow_changes(header, state, allowed);
  const Inputs inputs = resumed_inputs(header, allowed, state, run.parts.vault);
  Json earlier = Json::object();
  for (const std::string& name : names) {
    earlier[name] = inputs.previous.contains(name) ? inputs.previous.at(name).value
                                                   : state.created.parameters.value(name, Json());
  }
  StepComparison comparison(run.parts, options, {}, inputs.values, {});
  const ComparedSteps compared = comparison.compare_with_parameters(earlier);
  std::set<std::string> users;
  for (const auto& [path, finding] : compared.findings) {
    users.insert(path);
  }
  const InputHistory::Steps used = kept_steps_in(state, options, users);
  const InputHistory::Steps unsure = kept_steps_in(state, options, compared.unreached);
  Invocation invocation = typed_invocation(allowed, header.parameters);
  invocation.can_ask = run.parts.session.settings.has_terminal;
  Decision advice = *error.decision;
  complete_start_over(state, invocation.can_ask, advice.answers.back());
  if (!used.empty()) {
    advice.findings.push_back(fmt::format(
        "Finished with the old value: {}. A rerun does not undo that.", listed_steps(used)));
  }
  if (!unsure.empty()) {
    advice.findings.push_back(
        fmt::format("May have used the old value: {}.", listed_steps(unsure)));
  }
  error.detail["head"] = state.last;
  const OtherCorrections others = find_other_corrections(run, allowed);
  if (advice.findings.empty()) {
    advice.findings = {"No kept step has used the old value."};
  }
  add_other_findings(others, advice);
  users.insert(compared.unreached.begin(), compared.unreached.end());
  Answer answer =
      plan_for_users(state, others, kept_steps_in(state, options, users), names, invocation);
  if (answer.plan.empty()) {
    answer.meaning = "continues with the new value";
  }
  answer.is_recommended = !next_question(answer.plan);
  advice.answers.insert(advice.answers.begin(), std::move(answer));
  set_question(error, std::move(advice));
}

const Answer* implied_answer(const Error& error, const RunOptions& options) {
  const Decision* decision = current_decision(error);
  const auto is_typed = [&options](const Json& name) {
    return is_typed_parameter(options, name.get<std::string>());
  };
  const bool is_implied = error.code == Code::parameters_changed && decision != nullptr &&
                          !decision->answers.empty() &&
                          decision->answers.front().key == PromptKey::proceed &&
                          decision->answers.front().plan.empty() &&
                          std::ranges::all_of(error.detail.at("parameters"), is_typed);
  return is_implied ? &decision->answers.front() : nullptr;
}

void explain_changed_secrets(const PreparedRun& run, const RunOptions& options, Error& error) {
  const Session& session = run.parts.session;
  const RunState& state = session.state();
  std::set<std::string> paths;
  RunOptions allowed = options;
  for (const std::string& name : error.detail.at("secrets").get<std::vector<std::string>>()) {
    paths.merge(secret_recipients(state, session.vault, name));
    paths.merge(steps_with_old_secret(session, options, name));
    allowed.may_change.push_back(name);
  }
  InputHistory::Steps steps;
  for (const StepState& step : state.steps) {
    if (paths.contains(step.path)) {
      steps.push_back(&step);
    }
  }
  Decision advice = *error.decision;
  if (!steps.empty()) {
    const bool is_known = !state.old_rules.unrecorded_secrets.contains(steps.front()->started);
    const std::string finding =
        fmt::format("The old value {} passed to {}, and possibly to other steps.",
                    is_known ? "was" : "may have been", listed_steps(steps));
    advice.findings.push_back(finding);
  }
  advice.findings.emplace_back("Anything that was created with the old value keeps it.");
  const bool offers_repetition =
      options.purpose == Purpose::run && !kept_steps_in(state, options, paths).empty();
  Answer& accept = advice.answers.front();
  if (options.purpose == Purpose::run && session.settings.has_terminal) {
    error.detail["head"] = state.last;
    accept.key = PromptKey::reuse;
  }
  if (offers_repetition) {
    const OtherCorrections others = find_other_corrections(run, allowed);
    add_other_findings(others, advice);
    Invocation invocation = invocation_of(allowed, options.run);
    invocation.can_ask = session.settings.has_terminal;
    accept = plan_for_users(state, others, kept_steps_in(state, options, paths),
                            error.detail.at("secrets").get<std::vector<std::string>>(), invocation);
    accept.meaning += next_question(accept.plan) ? ", as after a rotation" : "";
    // People paste the first command that works.
    std::erase_if(advice.answers, [](const Answer& answer) {
      return answer.command &&
             (answer.command->command == "cancel" ||
              std::ranges::count(answer.command->options, CommandLine::Option{"--rerun STEP"}) > 0);
    });
  }
  set_question(error, std::move(advice));
}

}  // namespace runbook
