#include "engine/journal/repeated_work.h"

#include <algorithm>

#include "engine/base/json.h"
#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/signed_nonce.h"

namespace runbook {
namespace {

/// `asks_again`: a finished call needs a confirmation even if an earlier rewind has announced it.
void add_repetitions(Repetitions& repetitions, const RunState& state, const StepState& step,
                     bool asks_again) {
  for (const SideEffect& effect : once_effects(state, step)) {
    if (effect.source == EffectSource::finished_call && does_only_missing_work(*effect.call)) {
      continue;
    }
    const bool is_finished =
        effect.source == EffectSource::finished_call && (asks_again || !effect.is_earlier());
    repetitions.push_back({effect, is_finished || effect.source == EffectSource::open_call ||
                                       is_kept_on_resume(state, step.path)});
  }
}

}  // namespace

// Hardhat's deployments do not qualify: scripts can repeat transactions, and the tools' records are
// files of one checkout.
bool does_only_missing_work(const CallState& call) {
  if (call.primitive == "eth.deploy") {
    return call.arguments.contains("name") && call.arguments.value("redeploy", Json()) != true;
  }
  return call.primitive == "eth.top_up";
}

bool has_non_idempotent_call(const RunState& state, const StepState& step) {
  return std::ranges::any_of(state.calls_of(step), [](const CallState* call) {
    return call->end == CallState::End::ok && !does_only_missing_work(*call);
  });
}

Repetitions repeated_in_steps(const RunState& state, const std::vector<std::string>& steps) {
  Repetitions repetitions;
  for (const std::string& path : steps) {
    if (const StepState* step = state.find_step(path)) {
      add_repetitions(repetitions, state, *step, false);
    }
  }
  return repetitions;
}

Repetitions repeated_by_rewind(const RunState& state, std::string_view path,
                               std::vector<std::string> forgotten) {
  std::erase_if(forgotten,
                [path](const std::string& step) { return step != path && is_under(path, step); });
  return repeated_in_steps(state, forgotten);
}

Repetitions repeated_by_new_run(const RunState& state) {
  Repetitions repetitions;
  for (const StepState& step : state.steps) {
    if (!is_ending(step.path)) {
      add_repetitions(repetitions, state, step, true);
    }
  }
  return repetitions;
}

std::string created_path(const CallState& call) {
  const bool was_skipped = !call.intents.empty() && call.intents.front().contains("exists");
  return was_skipped ? std::string() : string_field(call.arguments, "creates");
}

bool needs_confirmation(const Repetitions& repetitions) {
  return std::ranges::any_of(repetitions, &Repetition::needs_confirmation);
}

std::vector<const CallState*> calls_among(const Repetitions& repetitions, EffectSource source) {
  std::vector<const CallState*> calls;
  for (const Repetition& repetition : repetitions) {
    if (repetition.effect.source == source) {
      calls.push_back(repetition.effect.call);
    }
  }
  return calls;
}

const CallState* call_blocking_rewind(const Repetitions& repetitions) {
  const std::vector<const CallState*> open = calls_among(repetitions, EffectSource::open_call);
  const auto blocking =
      std::ranges::find_if(open, [](const CallState* call) { return !is_payment(*call); });
  return blocking == open.end() ? nullptr : *blocking;
}

}  // namespace runbook
