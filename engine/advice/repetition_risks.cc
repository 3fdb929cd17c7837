#include "engine/advice/repetition_risks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "engine/advice/effect_order.h"
#include "engine/advice/repeated_steps.h"
#include "engine/advice/repeating_commands.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/change_options.h"
#include "engine/journal/records/input_changes.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/recorded_values.h"
#include "engine/journal/records/result_users.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/waits/open_requests.h"

namespace runbook {
namespace {

/// In the order of RepetitionRisks::reasons, after renewed_keys_text().
enum class StepRisk : std::uint8_t {
  order,
  saved_value,
  secret,
  failed_call,
  decision,
  undo,
  partly_done
};
/// The reason of each kind, for the first step that has it.
using StepRisks = std::map<StepRisk, std::string>;

class RiskFinder {
 public:
  explicit RiskFinder(const RunState& state) : state_(state), history_(state), order_(state) {
    for (const InputChange& change : input_changes(state, history_)) {
      for (const StepState* step : change.steps) {
        corrected_.insert(step->path);
      }
    }
    for (const StepState& step : state.steps) {
      if (uses_outdated_result(state, step)) {
        corrected_.insert(step.path);
      }
    }
  }

  /// `is_first`: the repetition starts at this step, so it is meant to read again.
  void add_risks(StepRisks& risks, const StepState& step, bool is_first) const {
    const auto add = [&](StepRisk risk, std::string_view clause) {
      risks.try_emplace(
          risk, fmt::format(fmt::runtime(clause), '"' + shown_step(state_, step.path) + '"'));
    };
    const StepUsage* usage = history_.usage_of(step);
    add_order_risk(risks, step);
    if (has_saved_value(step, is_first || is_under_any(step.path, corrected_))) {
      add(StepRisk::saved_value, "{} may lose a value that it read before the run made changes");
    } else if (usage == nullptr ? step.value.text().find("\"$secret\"") != std::string::npos
                                : usage->may_generate) {
      add(StepRisk::secret, "{} may generate a new secret or random value");
    } else if (!state_.calls_of(step).empty() && !has_finished_call(state_, step)) {
      add(StepRisk::failed_call, "a non-idempotent call of {} may have taken effect");
    } else if (has_operator_decision(step) && !only_waits(step.kind)) {
      add(StepRisk::decision, "{} loses its skip or mark");
    } else if (step.has_undo && has_result(step.state)) {
      add(StepRisk::undo, "the undo of {} then restores only the present state");
    } else if (!has_result(step.state) && acts_after_other_call(step)) {
      // Starting over discards the trace, from which a resume would find the step's conflicts.
      add(StepRisk::partly_done, "{} is partly done, and starts over");
    }
  }

  void add_order_risk(StepRisks& risks, const StepState& step) const {
    const StepState* later = risks.contains(StepRisk::order) ? nullptr : effect_after_change(step);
    if (later == &step) {
      risks[StepRisk::order] = fmt::format(R"("{}" has made several changes, and now sees them)",
                                           shown_step(state_, step.path));
    } else if (later != nullptr) {
      risks[StepRisk::order] =
          fmt::format(R"("{}" ran before "{}", and now sees its changes)",
                      shown_step(state_, step.path), shown_step(state_, later->path));
    }
  }

  /// Returns a step whose side effect has followed one of this step, which may be the step itself;
  /// null if there is none. The earlier side effect may have saved the state, as a backup does.
  const StepState* effect_after_change(const StepState& step) const {
    const StepUsage* usage = history_.usage_of(step);
    const bool has_changed =
        history_.may_have_effect(step) || (usage != nullptr && usage->exports_output);
    // A resume repeats an unfinished step's only call anyway.
    const bool is_kept = has_result(step.state) || step.handled || acts_after_other_call(step);
    if (only_waits(step.kind) || has_operator_decision(step) || !has_changed || !is_kept ||
        inherited_option(state_, step.path, &ChangeOptions::on_change).value == "rerun") {
      return nullptr;
    }
    if (const StepState* later = order_.later_effect(step)) {
      return later;
    }
    const bool has_several = usage == nullptr || usage->has_several_effects ||
                             (usage->exports_output && acts_after_other_call(step));
    return has_several ? &step : nullptr;
  }

 private:
  /// Returns whether a side effect has followed another call, except to apply a declared input that
  /// the run has not replaced since.
  bool acts_after_other_call(const StepState& step) const {
    const StepUsage* usage = history_.usage_of(step);
    const auto is_only_applied = [&](const auto& input) {
      return !input.second && !history_.was_overwritten(input.first, step);
    };
    const bool only_applies_files = usage != nullptr && !usage->has_several_effects &&
                                    !usage->inputs.empty() &&
                                    std::ranges::all_of(usage->inputs, is_only_applied);
    return records::kTrace.exists(state_, step.path) && history_.may_have_effect(step) &&
           !only_applies_files;
  }

  /// The usual case is a replica count, which a later step restores.
  bool has_saved_value(const StepState& step, bool is_meant) const {
    if (step.state != State::ok || only_waits(step.kind) || step.value.empty() ||
        step.value.text() == "null") {
      return false;
    }
    return history_.may_have_effect(step) ? acts_after_other_call(step)
                                          : !is_meant && order_.later_effect(step) != nullptr;
  }

  const RunState& state_;
  InputHistory history_;
  EffectOrder order_;
  std::set<std::string_view> corrected_;
};

std::vector<std::string> tags_created_in(const RunState& state,
                                         const std::set<std::string_view>& steps) {
  std::vector<std::string> tags;
  for (const auto& [step, names] : tags_by_step(state)) {
    if (steps.contains(step)) {
      tags.insert(tags.end(), names.begin(), names.end());
    }
  }
  return tags;
}

StepRisks risks_of_steps(const RunState& state, const std::set<std::string_view>& paths) {
  const RiskFinder finder(state);
  StepRisks risks;
  bool is_first = true;
  for (const StepState& step : state.steps) {
    if (step.state == State::pending || step.is_moved || !paths.contains(step.path)) {
      continue;
    }
    finder.add_risks(risks, step, is_first);
    is_first = false;
    // The functions of the finished steps around it are executed again.
    const StepState* outer = enclosing_step(state, step);
    for (; outer != nullptr && !paths.contains(outer->path);
         outer = enclosing_step(state, *outer)) {
      if (has_result(outer->state)) {
        finder.add_order_risk(risks, *outer);
      }
    }
  }
  return risks;
}

}  // namespace

std::map<std::string, std::vector<std::string>> tags_by_step(const RunState& state) {
  constexpr std::string_view kPrefix = "refs/tags/";
  std::map<std::string, std::vector<std::string>> tags;
  for (const auto& [name, ref] : left_refs(state, {})) {
    if (name.starts_with(kPrefix) && !ref.is_fetched && !ref.id.empty()) {
      tags[ref.steps.back()].push_back(shell_word(name.substr(kPrefix.size())));
    }
  }
  return tags;
}

std::string renewed_keys_text(const RunState& state, const CommandLine::Options& options) {
  const std::set<std::string> random = scopes_with_random_values(state);
  if (random.empty()) {
    return {};
  }
  const std::vector<std::string> steps = restarted_steps(state, options);
  std::set<std::string_view> scopes(steps.begin(), steps.end());
  for (const CommandLine::Option& option : options) {
    if (option.flag == "--rerun") {  // a group has values of its own
      scopes.insert(option.step);
    }
  }
  const auto is_renewed = [&scopes](const std::string& scope) {
    return is_under_any(scope, scopes);
  };
  const auto count = std::ranges::count_if(random, is_renewed);
  if (count == 0) {
    return {};
  }
  return fmt::format(
      "\"{}\"{} would get a new uuid or random value, and with a new idempotency key a request "
      "takes effect twice",
      *std::ranges::find_if(random, is_renewed),
      count > 1 ? fmt::format(" and {} more", count - 1) : "");
}

RepetitionRisks repetition_risks(const RunState& state, const CommandLine::Options& options) {
  const std::vector<std::string> steps = restarted_steps(state, options);
  const std::set<std::string_view> paths(steps.begin(), steps.end());
  RepetitionRisks found{.repeats_calls = needs_confirmation(repeated_in_steps(state, steps)),
                        .tags = tags_created_in(state, paths)};
  if (std::string keys = renewed_keys_text(state, options); !keys.empty()) {
    found.reasons.push_back(std::move(keys));
  }
  for (auto& [risk, reason] : risks_of_steps(state, paths)) {
    found.reasons.push_back(std::move(reason));
  }
  if (!open_requests(state).empty()) {
    found.reasons.emplace_back("a request that the run has published stays open");
  }
  return found;
}

std::string tag_removal(const RepetitionRisks& risks) {
  return risks.tags.empty() ? "" : fmt::format("git tag -d {}", fmt::join(risks.tags, " "));
}

std::string risky_idempotent_work(const RunState& state) {
  const InputHistory history(state);
  const RiskFinder finder(state);
  const std::set<std::string> random = scopes_with_random_values(state);
  const std::set<std::string_view> scopes(random.begin(), random.end());
  bool has_key = scopes.contains("");  // any later step may use it
  InputHistory::Steps keyed;
  InputHistory::Steps followed;
  for (const StepState& step : state.steps) {
    has_key = has_key || is_under_any(step.path, scopes);
    if (step.state == State::pending || step.is_moved || is_ending(step.path) ||
        has_non_idempotent_call(state, step)) {
      continue;
    }
    if (has_key && history.may_have_effect(step)) {
      keyed.push_back(&step);
    } else if (finder.effect_after_change(step) != nullptr) {
      followed.push_back(&step);
    }
  }
  std::vector<std::string> parts;
  if (!keyed.empty()) {
    parts.push_back(listed_steps(keyed) + " (with a new uuid or random value)");
  }
  if (!followed.empty()) {
    const std::size_t others = followed.size() - 1;
    parts.push_back(fmt::format("\"{}\"{} (which would see the later changes of this run)",
                                shown_step(state, followed.front()->path),
                                others > 0 ? fmt::format(" and {} more", others) : ""));
  }
  return fmt::format("{}", fmt::join(parts, " and "));
}

bool confirms_new_run(const RunState& state) {
  return !once_steps_text(state, repeated_by_new_run(state)).empty() ||
         !risky_idempotent_work(state).empty();
}

}  // namespace runbook
