#include "engine/cli/shared/repeated_calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>

#include "engine/advice/repetition_risks.h"
#include "engine/base/path.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/terminal.h"
#include "engine/journal/open_call.h"
#include "engine/journal/rewind.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/resume/run_rewind.h"
#include "engine/session/omitted_work.h"
#include "engine/view/style.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

std::string lines_of(std::string_view title, const SideEffects& effects, const RunState& state) {
  std::string text = effects.empty() ? "" : std::string(title) + "\n";
  for (const SideEffect& effect : effects) {
    const std::string step = shown_step(state, effect.step->path);
    if (const CallState* call = effect.call) {
      text += fmt::format("  {}  {}  {}\n      {}\n", step, call->primitive,
                          date_and_time(call->begun_time), call_description(*call));
    } else {
      text +=
          fmt::format("  {}  marked done  {}\n", step, date_and_time(effect.record->finished_time));
    }
  }
  return text;
}

/// Returns the call's `creates` path if it exists, relative to the project if it is inside it.
std::string what_is_there(const RunState& state, const CallState& call) {
  const bool creates = call.end == CallState::End::ok && call.arguments.is_object() &&
                       call.arguments.contains("creates") && call.arguments["creates"].is_string();
  if (!creates) {
    return {};
  }
  const std::filesystem::path path(call.arguments["creates"].get<std::string>());
  std::error_code unreadable;
  if (!std::filesystem::exists(path, unreadable)) {
    return {};
  }
  const std::filesystem::path shown = path.lexically_relative(state.created.root);
  return shown.empty() || *shown.begin() == ".." ? path.string() : shown.string();
}

Repetitions repeated_by_all(const RunState& state, const std::vector<std::string>& reruns) {
  std::set<std::string> seen;
  Repetitions all;
  for (const std::string& step : reruns) {
    std::vector<std::string> paths = forgotten_by_rerun(state, step);
    std::erase_if(paths, [&](const std::string& path) {
      return !is_under(path, step) || !seen.insert(path).second;
    });
    std::ranges::copy(repeated_in_steps(state, paths), std::back_inserter(all));
  }
  return all;
}

/// A new run skips every command whose `creates` path exists. The same run repeats its own.
std::string listed_repetitions(const RunState& state, const Repetitions& repetitions,
                               std::string_view consequence, bool is_same_run) {
  SideEffects certain;
  SideEffects uncertain;
  std::string existing;
  for (const auto& [effect, is_confirmed] : repetitions) {
    const std::string made = effect.call == nullptr ? "" : what_is_there(state, *effect.call);
    const bool is_repeated = made.empty() || (is_same_run && !created_path(*effect.call).empty());
    if (is_repeated) {
      (effect.is_certain() ? certain : uncertain).push_back(effect);
    }
    if (!made.empty()) {
      existing += fmt::format("{} in step {} ", effect.call->primitive,
                              shown_step(state, effect.step->path));
      existing += is_repeated
                      ? fmt::format("may overwrite {}. Copy it first if you need it.\n", made)
                      : fmt::format("will be skipped as long as {} exists.\n", made);
    }
  }
  return lines_of(fmt::format("These calls already took effect{}:", consequence), certain, state) +
         lines_of(fmt::format("These calls may have taken effect{}:", consequence), uncertain,
                  state) +
         (certain.empty() ? "" : "Their earlier effects are not undone first.\n") + existing;
}

}  // namespace

std::string screen_paragraph(const Context& context, std::string_view text) {
  const std::size_t width = context.err.is_terminal() ? context.err.size().columns - 1 : 0;
  return fmt::format("{}\n", fmt::join(wrapped(text, width), "\n"));
}

std::string caution_line(const Context& context, const std::string& reason) {
  if (reason.empty()) {
    return {};
  }
  return screen_paragraph(context, "Caution: " + reason + ".");
}

std::string repeated_calls(const RunState& state, const Repetitions& repetitions,
                           std::string_view consequence) {
  return listed_repetitions(state, repetitions, consequence, false);
}

std::string decision_lines(const RunState& state, const std::vector<std::string>& steps,
                           bool rewinds) {
  const std::set<std::string_view> named(steps.begin(), steps.end());
  std::set<const StepState*> listed;
  std::string discarded;
  std::string kept;
  for (const std::string& path : steps) {
    for (const StepState* step : decisions_in_reach(state, path, rewinds)) {
      if (listed.insert(step).second) {
        (is_kept_by_decision(state, step->path, named) ? kept : discarded) +=
            fmt::format("  {}  ({})\n", shown_step(state, step->path), decision_text(*step));
      }
    }
  }
  for (const StepState& step : state.steps) {  // a rewind never reaches a step that has not started
    if (rewinds && step.attempts == 0 && has_operator_decision(step) && !listed.contains(&step)) {
      kept += fmt::format("  {}  ({})\n", shown_step(state, step.path), decision_text(step));
    }
  }
  return (discarded.empty() ? ""
                            : "These skips and marks are discarded, so the steps will run:\n") +
         discarded +
         (kept.empty() ? "" : "These skips and marks are kept, so the steps will not run:\n") +
         kept;
}

std::string repeated_in_run(const RunState& state, Repetitions repetitions) {
  SideEffects payments;
  std::erase_if(repetitions, [&payments](const Repetition& repetition) {
    const SideEffect& effect = repetition.effect;
    const bool is_open_payment =
        effect.source == EffectSource::open_call && !effect.call->resource.empty();
    if (is_open_payment) {
      payments.push_back(effect);
    }
    return is_open_payment;
  });
  return listed_repetitions(state, repetitions, " and will be repeated", true) +
         lines_of("These transactions are unresolved. Each is adopted or replaced, not repeated:",
                  payments, state);
}

std::string repeated_by_reruns(const Context& context, const RunState& state,
                               const std::vector<std::string>& steps) {
  if (steps.empty()) {
    return {};
  }
  CommandLine::Options rerun;
  for (const std::string& step : steps) {
    rerun.push_back({"--rerun", step});
  }
  return repeated_in_run(state, repeated_by_all(state, steps)) +
         caution_line(context, renewed_keys_text(state, rerun)) +
         decision_lines(state, steps, false) + open_request_lines(state, "");
}

bool confirm_reruns(Context& context, const RunState& state, const std::string& run,
                    const std::vector<std::string>& steps) {
  check_reruns(state, run, steps);
  const std::string text = repeated_by_reruns(context, state, steps);
  if (const std::string warning = kept_finally_warning(state, steps); !warning.empty()) {
    context.warn("kept_finally", warning);
  }
  context.err.write(text);
  const bool has_requests = !open_requests(state).empty();
  if (!(has_requests || needs_confirmation(repeated_by_all(state, steps))) ||
      !can_ask(context.arguments) ||
      ask_yes(context, has_requests ? "Rerun?" : "Repeat these calls?")) {
    return true;
  }
  context.err.write("Nothing was changed.\n");
  return false;
}

}  // namespace runbook
