#include "engine/advice/repetition_risks.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "engine/advice/repeated_steps.h"
#include "engine/advice/repeating_commands.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/backup_names.h"
#include "engine/journal/records/input_changes.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/recorded_values.h"
#include "engine/journal/records/result_users.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/step_titles.h"
#include "engine/journal/waits/open_requests.h"

namespace runbook {
namespace {

/// In the order of RepetitionRisks::reasons, after renewed_keys_text().
enum class StepRisk : std::uint8_t {
  backup,
  saved_value,
  secret,
  failed_call,
  decision,
  undo,
  partly_done
};

constexpr auto kRiskClauses = std::to_array<std::string_view>({
    "{} may overwrite a backup",
    "{} may lose a value that it read before the run made changes",
    "{} may generate a new secret or random value",
    "a non-idempotent call of {} may have taken effect",
    "{} loses its skip or mark",
    "the undo of {} then restores only the present state",
    "{} is partly done, and starts over",
});

class RiskFinder {
 public:
  explicit RiskFinder(const RunState& state) : state_(state), history_(state), titles_(state) {
    for (const InputChange& change : input_changes(state, history_)) {
      for (const StepState* step : change.steps) {
        corrected_.insert(step->path);
      }
    }
    for (const StepState& step : state.steps) {
      if (uses_outdated_result(state, step)) {
        corrected_.insert(step.path);
      }
      if (step.state != State::pending && !is_ending(step.path) && history_.may_have_effect(step)) {
        last_effect_ = step.index;
      }
    }
    for (const auto& writer : records::kFileWriter.all(state)) {
      if (!writer.value.is_state && !writer.value.creates) {
        file_writers_.insert(writer.scope);
      }
    }
  }

  /// `is_first`: the repetition starts at this step, so it is meant to read again.
  std::optional<StepRisk> risk_of(const StepState& step, bool is_first) const {
    const bool is_meant = is_first || is_under_any(step.path, corrected_);
    const StepUsage* usage = history_.usage_of(step);
    if (may_be_backup(step) ||
        (!is_meant && !has_finished_call(state_, step) && has_captured_file(step))) {
      return StepRisk::backup;
    }
    if (has_saved_value(step, is_meant)) {
      return StepRisk::saved_value;
    }
    if (usage == nullptr ? step.value.text().find("\"$secret\"") != std::string::npos
                         : usage->may_generate) {
      return StepRisk::secret;
    }
    if (!state_.calls_of(step).empty() && !has_finished_call(state_, step)) {
      return StepRisk::failed_call;
    }
    if (has_operator_decision(step) && !only_waits(step.kind)) {
      return StepRisk::decision;
    }
    if (step.has_undo && has_result(step.state)) {
      return StepRisk::undo;
    }
    // Starting over discards the trace, from which a resume would find the step's conflicts.
    if (!has_result(step.state) && acts_after_other_call(step)) {
      return StepRisk::partly_done;
    }
    return std::nullopt;
  }

  /// A resume repeats an unfinished step's only call anyway.
  bool may_be_backup(const StepState& step) const {
    if (only_waits(step.kind) || (!has_result(step.state) && !acts_after_other_call(step))) {
      return false;
    }
    const StepUsage* usage = history_.usage_of(step);
    if (usage != nullptr && usage->may_save) {
      return true;
    }
    const bool has_name =
        is_named_like_backup(step.path) || is_named_like_backup(titles_.shown(step.path));
    // A finished once call is a risk in any case, and such steps often edit files in place.
    return history_.may_have_effect(step) &&
           (has_name || (!has_finished_call(state_, step) && has_read_replaced_file(step)));
  }

 private:
  /// Returns whether a side effect has followed another call, except to apply a declared input.
  bool acts_after_other_call(const StepState& step) const {
    const StepUsage* usage = history_.usage_of(step);
    const bool only_applies_file =
        usage != nullptr && !usage->has_several_effects && !usage->inputs.empty() &&
        std::ranges::none_of(usage->inputs, [](const auto& input) { return input.second; });
    return records::kTrace.exists(state_, step.path) && history_.may_have_effect(step) &&
           (!only_applies_file || has_read_replaced_file(step));
  }

  bool precedes_effect(const StepState& step) const {
    const StepState* outer = enclosing_step(state_, step);
    return step.index < last_effect_ || (outer != nullptr && history_.may_have_effect(*outer));
  }

  bool has_read_replaced_file(const StepState& step) const {
    const StepUsage* usage = history_.usage_of(step);
    const auto was_replaced = [&](const std::string& file) {
      return history_.was_overwritten(file, step);
    };
    return usage != nullptr && (std::ranges::any_of(usage->reads.files, was_replaced) ||
                                std::ranges::any_of(usage->inputs, [&](const auto& in) {
                                  return was_replaced(in.first);
                                }));
  }

  /// The file's content came from outside the project, which may have changed since.
  bool has_captured_file(const StepState& step) const {
    const StepUsage* usage = history_.usage_of(step);
    return has_result(step.state) && file_writers_.contains(step.path) && precedes_effect(step) &&
           (usage == nullptr || (usage->inputs.empty() && usage->reads.files.empty()));
  }

  /// The usual case is a replica count, which a later step restores.
  bool has_saved_value(const StepState& step, bool is_meant) const {
    if (step.state != State::ok || only_waits(step.kind) || step.value.empty() ||
        step.value.text() == "null") {
      return false;
    }
    return history_.may_have_effect(step) ? acts_after_other_call(step)
                                          : !is_meant && precedes_effect(step);
  }

  const RunState& state_;
  InputHistory history_;
  StepTitles titles_;
  std::set<std::string_view> corrected_;
  std::set<std::string> file_writers_;
  std::uint32_t last_effect_ = 0;  ///< the index of the last step with a side effect
};

std::vector<std::string> tags_created_in(const RunState& state,
                                         const std::set<std::string_view>& steps) {
  constexpr std::string_view kPrefix = "refs/tags/";
  std::vector<std::string> tags;
  for (const auto& [name, ref] : left_refs(state, {})) {
    if (name.starts_with(kPrefix) && !ref.is_fetched && !ref.id.empty() &&
        steps.contains(ref.steps.back())) {
      tags.push_back(shell_word(name.substr(kPrefix.size())));
    }
  }
  return tags;
}

/// Returns the first step of each kind of risk.
std::map<StepRisk, std::string> risks_of_steps(const RunState& state,
                                               const std::set<std::string_view>& paths) {
  const RiskFinder finder(state);
  std::map<StepRisk, std::string> risks;
  bool is_first = true;
  for (const StepState& step : state.steps) {
    if (step.state == State::pending || step.is_moved || !paths.contains(step.path)) {
      continue;
    }
    if (const std::optional<StepRisk> risk = finder.risk_of(step, is_first)) {
      risks.try_emplace(*risk, step.path);
    }
    is_first = false;
    // The functions of the finished steps around it are executed again.
    const StepState* outer = enclosing_step(state, step);
    for (; outer != nullptr && !paths.contains(outer->path);
         outer = enclosing_step(state, *outer)) {
      if (has_result(outer->state) && finder.may_be_backup(*outer)) {
        risks.try_emplace(StepRisk::backup, outer->path);
      }
    }
  }
  return risks;
}

}  // namespace

std::string renewed_keys_text(const RunState& state, const Suggestion& command) {
  const std::set<std::string> random = scopes_with_random_values(state);
  if (random.empty()) {
    return {};
  }
  const std::vector<std::string> steps = restarted_steps(state, command);
  std::set<std::string_view> scopes(steps.begin(), steps.end());
  for (const Suggestion::Option& option : command.options) {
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

RepetitionRisks repetition_risks(const RunState& state, const Suggestion& command) {
  const std::vector<std::string> steps = restarted_steps(state, command);
  const std::set<std::string_view> paths(steps.begin(), steps.end());
  RepetitionRisks found{.repeats_calls = needs_confirmation(repeated_in_steps(state, steps)),
                        .tags = tags_created_in(state, paths)};
  if (std::string keys = renewed_keys_text(state, command); !keys.empty()) {
    found.reasons.push_back(std::move(keys));
  }
  for (const auto& [risk, step] : risks_of_steps(state, paths)) {
    const std::string_view clause = kRiskClauses.at(static_cast<std::size_t>(risk));
    found.reasons.push_back(fmt::format(fmt::runtime(clause), '"' + step + '"'));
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
  InputHistory::Steps backups;
  for (const StepState& step : state.steps) {
    has_key = has_key || is_under_any(step.path, scopes);
    if (step.state == State::pending || step.is_moved || is_ending(step.path) ||
        has_finished_call(state, step)) {
      continue;
    }
    if (finder.may_be_backup(step)) {
      backups.push_back(&step);
    } else if (has_key && history.may_have_effect(step)) {
      keyed.push_back(&step);
    }
  }
  std::vector<std::string> parts;
  if (!keyed.empty()) {
    parts.push_back(listed_steps(keyed) + " (with a new uuid or random value)");
  }
  if (!backups.empty()) {
    parts.push_back(listed_steps(backups) + " (which may overwrite a backup)");
  }
  return fmt::format("{}", fmt::join(parts, " and "));
}

bool confirms_new_run(const RunState& state) {
  return !once_steps_text(state, repeated_by_new_run(state)).empty() ||
         !risky_idempotent_work(state).empty();
}

}  // namespace runbook
