#include "engine/cli/shared/rewind_confirmation.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <vector>

#include "engine/advice/invocation.h"
#include "engine/advice/repetition_risks.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/start/restart.h"
#include "engine/files/git/git_refs.h"
#include "engine/journal/load.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/next_session.h"
#include "engine/journal/permitted_commands.h"
#include "engine/journal/rewind.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/resume/run_rewind.h"
#include "engine/session/held_runs.h"
#include "engine/session/opened_run.h"
#include "engine/session/repeated_command.h"
#include "engine/session/stale_view.h"
#include "engine/session/start_command.h"

namespace runbook {
namespace {

/// After a rewind, only the first of the discarded steps counts as reached.
bool has_reached_step(const RunState& state, const std::string& path) {
  bool is_work_left_before = false;
  for (const StepState& step : state.steps) {
    if (is_under(step.path, path)) {
      if (step.state != State::pending || !is_work_left_before) {
        return true;
      }
    } else if (!is_under(path, step.path) && !step.is_moved && !is_ending(step.path) &&
               !is_kept_on_resume(state, step.path)) {
      is_work_left_before = true;
    }
  }
  return false;
}

std::string risk_lines(const Context& context, const RepetitionRisks& risks) {
  std::string text;
  for (const std::string& reason : risks.reasons) {
    text += caution_line(context, reason);
  }
  if (!risks.tags.empty()) {
    text +=
        plain_text("A step cannot create its tag again. Delete it first, also on any remote:\n  " +
                   tag_removal(risks)) +
        "\n";
  }
  return text;
}

event::RunRewound rewind_for_resume(const Context& context, const RunState& state,
                                    const RunOptions& options) {
  try {
    return rewind_event(state, options.run, options.from);
  } catch (Error& error) {
    RunOptions repeated = options;
    const bool needs_yes =
        !options.has_yes && !can_ask(context.arguments) && error.code == Code::outcome_unknown;
    if (needs_yes) {  // a command gets --yes only below the work that it repeats
      repeated.has_yes = true;
      const event::RunRewound planned{.kind = "rewind",
                                      .to = options.from,
                                      .reason = {},
                                      .actor = {},
                                      .forgotten = forgotten_by_rewind(state, options.from)};
      context.err.write(rewind_plan_text(state, options.run, planned) +
                        risk_lines(context, repetition_risks(state, {{"--from", options.from}})));
    }
    complete_rejection(error, repeated);
    throw;
  }
}

}  // namespace

std::string rewind_plan_text(const RunState& state, const std::string& run,
                             const event::RunRewound& rewound) {
  const std::string& to = rewound.to;
  const std::vector<std::string>& forgotten = rewound.forgotten;
  std::string text;
  std::size_t count = 0;
  for (const std::string& path : forgotten) {
    const bool above = path != to && is_under(to, path);
    if (state.find_step(path) == nullptr || above) {
      continue;
    }
    ++count;
    text += fmt::format("  {}\n", shown_step(state, path));
  }
  text = fmt::format("Results, answers and recorded values to be discarded ({} {}):\n", count,
                     count == 1 ? "step" : "steps") +
         text;
  constexpr std::size_t kMostFiles = 100;
  if (const std::string files = rewritten_files(state, forgotten, kMostFiles); !files.empty()) {
    text += "These files will be overwritten, so copy any backup first: " + files + "\n";
  }
  const Repetitions repetitions = repeated_by_rewind(state, to, forgotten);
  const auto is_failed_command = [](const Repetition& repetition) {
    return repetition.effect.source == EffectSource::failed_command &&
           !repetition.needs_confirmation;
  };
  const bool has_risks = !repetition_risks(state, {{"--from", to}}).is_harmless();
  if (!has_risks && std::ranges::all_of(repetitions, is_failed_command)) {
    text += "No finished non-idempotent calls will be repeated.\n";
  }
  text += repeated_in_run(state, repetitions);
  text += decision_lines(state, {to}, true);
  return text + open_request_lines(state, run);
}

void check_from_step(const RunState& state, const RunOptions& options) {
  require_permitted(state, options.run, RunCommand::rewind);
  if (has_reached_step(state, options.from)) {
    return;
  }
  const std::vector<const StepState*> unfinished = next_session(state).unfinished;
  const std::string next =
      unfinished.empty() ? "STEP" : typed_step(state, unfinished.front()->path);
  throw advised_error(
      Code::step_not_found,
      fmt::format("--from only goes back, and the run has not reached a step \"{}\"{}",
                  one_line(shown_step(state, options.from)),
                  state.find_step(options.from) == nullptr ? near_step(state, options.from) : ""),
      format_advice("continue where it stopped: {}\nor first skip a step:      {}",
                    continuation(state, options.run),
                    CommandLine{"skip", options.run, {{"--reason '...'"}}, next}));
}

bool confirm_from_step(Context& context, Store& store, const RunOptions& options,
                       FromSource source) {
  const std::string& run = options.run;
  options.held_runs->hold(run);
  require_head(store, run, options.seen);
  const RunState state = read_run_state(store, run);
  show_secret_names(context, options.project(), run, state);
  check_from_step(state, options);
  const event::RunRewound rewound = rewind_for_resume(context, state, options);
  context.err.write(rewind_plan_text(state, run, rewound));
  RepetitionRisks risks = repetition_risks(state, {{"--from", options.from}});
  const bool is_harmless = risks.is_harmless();
  std::erase_if(risks.tags, [refs = GitRefs(options.root)](const std::string& tag) {
    return tag.front() != '\'' && refs.resolve(std::string(kTagPrefix) + tag).empty();
  });
  context.err.write(risk_lines(context, risks));
  const bool is_typed = source == FromSource::flag;
  if ((is_typed && context.arguments.has("yes")) ||
      (is_harmless && !(is_typed && can_ask(context.arguments)))) {
    return true;
  }
  if (!can_ask(context.arguments)) {
    const Invocation typed =
        typed_invocation(options, declared_parameters(context.modules, options));
    CommandLine command =
        repeated_command(typed.with(typed_placement(context.arguments)), with_confirmation({}));
    command.preparation = tag_removal(risks);
    throw answered_error(
        Code::usage, "--from needs confirmation, but input is not interactive. Nothing was changed",
        {{"to repeat the work listed above", {command}},
         {"to keep that work, remove --from; the resume then prints the command for that"}});
  }
  if (is_typed && !is_harmless) {
    context.err.write("To keep that work, answer no, and resume without --from.\n");
  }
  if (ask_yes(context, "Rewind and resume?")) {
    return true;
  }
  context.err.write("Nothing was changed.\n");
  return false;
}

}  // namespace runbook
