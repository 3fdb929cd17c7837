#include "engine/advice/repeating_commands.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "engine/advice/command_scanner.h"
#include "engine/advice/invocation.h"
#include "engine/advice/repeated_steps.h"
#include "engine/advice/repetition_risks.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/rewind.h"

namespace runbook {
namespace {

bool has_steps_under(const RunState& state, const std::string& path) {
  return std::ranges::any_of(state.steps,
                             [&path](const StepState& step) { return is_under(step.path, path); });
}

}  // namespace

std::vector<std::string> restarted_steps(const RunState& state,
                                         const CommandLine::Options& options) {
  std::vector<std::string> steps;
  std::set<std::string_view> reruns;
  std::vector<std::string> reused;
  for (const CommandLine::Option& option : options) {
    if (option.flag == "--rerun") {
      reruns.insert(option.step);
    } else if (option.flag == "--reuse") {
      reused.push_back(option.step);
    } else if ((option.flag == "--to" || option.flag == "--from") &&
               has_steps_under(state, option.step)) {
      steps = forgotten_by_rewind(state, option.step);
      std::erase_if(steps, [&to = option.step](const std::string& path) {
        return path != to && is_under(to, path);
      });
    }
  }
  for (const StepState& step : state.steps) {
    std::string_view named = reruns.empty() ? std::string_view() : step.path;
    while (!named.empty() && !reruns.contains(named)) {
      named = parent_path(named);
    }
    if (!named.empty() && !is_kept_by_decision(state, step.path, reruns) &&
        !is_reused_inside(state, step.path, named, reused)) {
      steps.push_back(step.path);
    }
  }
  return steps;
}

const CallState* call_blocking_command(const RunState& state, const CommandLine::Options& options) {
  const bool rewinds = has_option(options, "--from") || has_option(options, "--to");
  return rewinds ? call_blocking_rewind(repeated_in_steps(state, restarted_steps(state, options)))
                 : nullptr;
}

RankedAnswer with_repeated_work(const RunState& state, RankedAnswer suggestion,
                                const IsLostCall& is_lost) {
  const std::vector<std::string> steps = restarted_steps(state, suggestion.options);
  Repetitions calls = repeated_in_steps(state, steps);
  if (is_lost != nullptr) {
    std::erase_if(calls, [&is_lost](const Repetition& repetition) {
      return repetition.effect.call != nullptr && is_lost(*repetition.effect.call);
    });
  }
  const std::string names = once_steps_text(state, calls);
  suggestion.repeats_calls |= !names.empty();
  const std::string files = rewritten_files(state, steps);
  suggestion.meaning += files.empty() ? "" : "; overwrites " + files;
  suggestion.meaning += names.empty() ? "" : "; repeats " + names;
  const std::string keys = renewed_keys_text(state, suggestion.options);
  suggestion.meaning += keys.empty() ? "" : "; " + keys;
  if (const CallState* open = call_blocking_rewind(calls);
      open != nullptr && suggestion.has("--to")) {
    suggestion.repeats_calls = true;
    suggestion.is_blocked = open->resource.empty();
    suggestion.condition = open->resource.empty()
                               ? "after you mark the interrupted call: "
                               : "after a resume has determined the interrupted call's outcome: ";
  }
  return suggestion;
}

std::vector<std::string> repeats_in_hint(const RunState& state, const std::string& run,
                                         std::string_view hint) {
  std::vector<std::string> sentences;
  for (const CommandLine& found : commands_in(hint)) {
    const std::string names =
        once_steps_text(state, repeated_in_steps(state, restarted_steps(state, found.options)));
    if (!names.empty() && (found.run.empty() || found.run == run || found.run == "@last")) {
      sentences.push_back(fmt::format("the hint's {} repeats {}",
                                      has_option(found.options, "--rerun") ? "--rerun" : "rewind",
                                      names));
    }
  }
  return sentences;
}

std::string repeats_comment(const RunState& state, const CommandLine::Options& options) {
  const std::string names =
      once_steps_text(state, repeated_in_steps(state, restarted_steps(state, options)));
  const std::string keys = renewed_keys_text(state, options);
  return names.empty() ? keys : "repeats " + names + (keys.empty() ? "" : "; " + keys);
}

CommandLine command_with_repeats(const RunState& state, CommandLine command) {
  const SuggestionContext kept = kept_options(state, command.run);
  command.comment = repeats_comment(state, command.options);
  return with_kept_options(std::move(command), kept);
}

std::string new_run_repeats(const RunState& state, const char* prefix) {
  const Repetitions repetitions = repeated_by_new_run(state);
  std::string names = once_steps_text(state, repetitions);
  if (const std::string risky = risky_idempotent_work(state); !risky.empty()) {
    names += (names.empty() ? "" : " and ") + risky;
  }
  const auto failed = std::ranges::find_if(repetitions, [](const Repetition& repetition) {
    return repetition.effect.source == EffectSource::failed_command &&
           !repetition.effect.is_earlier() && !repetition.needs_confirmation;
  });
  if (failed != repetitions.end()) {
    names += fmt::format("{}the failed command of \"{}\"", names.empty() ? "" : " and ",
                         failed->effect.step->path);
  }
  return names.empty() ? "" : prefix + names;
}

RankedAnswer rerun_suggestion(const RunState& state, const std::string& run,
                              const std::vector<std::string>& steps, std::string meaning,
                              const IsLostCall& is_lost) {
  RankedAnswer rerun = continuing(state, run, std::move(meaning));
  for (const std::string& step : steps) {
    rerun.options.push_back({"--rerun", step});
  }
  return with_repeated_work(state, std::move(rerun), is_lost);
}

RankedAnswer rewind_suggestion(const RunState& state, const std::string& run, const std::string& to,
                               std::string meaning) {
  const RankedAnswer bare{"rewind", run, std::move(meaning)};
  if (!has_steps_under(state, to)) {  // it was renamed
    return bare.with("--to STEP");
  }
  RankedAnswer rewind = with_repeated_work(state, bare.with("--to", to));
  const RepetitionRisks risks = repetition_risks(state, rewind.options);
  rewind.preparation = tag_removal(risks);
  // Otherwise the meaning already says why the command needs a confirmation.
  if (!rewind.repeats_calls && !risks.reasons.empty() &&
      renewed_keys_text(state, rewind.options).empty()) {
    rewind.meaning += "; " + risks.reasons.front();
  }
  if (!rewind.repeats_calls && risks.is_harmless() &&
      rewritten_files(state, restarted_steps(state, rewind.options)).empty()) {
    rewind.options = with_confirmation(std::move(rewind.options));
  }
  return rewind;
}

}  // namespace runbook
