// Chooses between the target that a rollback's option names, that of its unfinished attempt, and
// the one that the run has recorded.

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/command_text.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/step/replay/rules/deployment_log.h"
#include "modules/rollback_rule.h"

namespace runbook::tool {
namespace {

constexpr const char* kPrevious = "previous";

std::optional<ObjectRevision> previous_release(const RollbackSubject& subject) {
  std::optional<ObjectRevision> match;
  for (const ObjectRevision& revision : subject.kept) {
    if (revision.is_good && revision.number < subject.live.number &&
        revision.content != subject.live.content) {
      match = revision;
    }
  }
  return match;
}

}  // namespace

void RunChanges::require_unchanged(const RollbackSubject& subject) const {
  const DeploymentLog* log = call_.deployments();
  const bool is_missing = subject.live.content.empty() ||
                          (subject.live.content == kNothingRunning && subject.live.number == 0);
  if (changes_.empty() && is_missing) {
    refuse(subject.missing_code,
           fmt::format("{} does not exist. Nothing was rolled back", subject.name),
           "check its name and namespace");
  }
  if (log == nullptr || (changes_.empty() && !log->follows_failure())) {
    refuse(
        subject.missing_code,
        fmt::format("this run has recorded no change of {}. Nothing was rolled back", subject.name),
        fmt::format(
            "to go back to the release before the live one, set {0} = 'previous', or a number. "
            "To list the {0}s, run: {1}",
            subject.noun, subject.history_command));
  }
  // A deployment without effect shows that the object is as the recipe declares it. A restart or a
  // scaling shows only that its own step has nothing to undo.
  const std::string undone = log->undone_step();
  const bool is_recorded = std::ranges::any_of(changes_, [&](const RunChange& change) {
    return (!undone.empty() && is_under(change.step, undone)) ||
           (change.mark != kKeptContentMark && subject.live.is_good);
  });
  if (!is_recorded && (log->has_run_commands() || subject.has_unrecorded_changes)) {
    refuse(subject.missing_code,
           fmt::format("this run has recorded no change of {}, but its other commands may have "
                       "changed it. Nothing was rolled back",
                       subject.name),
           fmt::format(
               "review it with: {}\nto replace {} {}, run: {}NUMBER\nthen, or to keep it: {}",
               subject.history_command, subject.noun, subject.live.number, subject.rollback_command,
               command_text("skip", {"@last"}, shell_word(log->step()) + " --reason reviewed")));
  }
}

ObjectRevision RunChanges::named_target(const RollbackSubject& subject, const Json& wanted) const {
  std::optional<ObjectRevision> target;
  std::string missing = fmt::format("{} {}", subject.noun, wanted.dump());
  if (wanted.is_number_integer()) {
    const auto match =
        std::ranges::find(subject.kept, wanted.get<std::int64_t>(), &ObjectRevision::number);
    target = match == subject.kept.end() ? target : *match;
  } else if (wanted != kPrevious) {
    refuse(Code::option_invalid, fmt::format("the {} option must be a number or 'previous', not {}",
                                             subject.noun, wanted.dump()));
  } else if (!restoring_step_.empty() && restoring_step_ == call_.deployments()->step()) {
    // After an unfinished rollback, the previous release is the one that it was meant to replace.
    target = restored_.exact == subject.live.exact ? subject.live : subject.find_kept(restored_);
    missing = fmt::format("{} {}", subject.noun, restored_.number);
  } else {
    target = previous_release(subject);
    missing = fmt::format("earlier working {} with other content", subject.noun);
  }
  if (!target) {
    refuse(subject.missing_code, fmt::format("{} has no {}", subject.name, missing),
           fmt::format("to list the {}s, run: {}", subject.noun, subject.history_command));
  }
  return *target;
}

ObjectRevision RunChanges::choose_target(const RollbackSubject& subject) {
  const DeploymentLog* log = call_.deployments();
  const std::string step = log == nullptr ? "" : log->step();
  if (call_.has(subject.noun)) {
    ObjectRevision target = named_target(subject, call_.options().at(subject.noun));
    restoring_step_ = step;
    begin_rollback(target);
    return target;
  }
  // A new attempt finishes its rollback, and does not continue with the change before.
  const auto is_reverting = [this] {
    return std::ranges::count(changes_, RunChange::State::reverting, &RunChange::state) > 0;
  };
  if (is_reverting() && restoring_step_ == step && subject.live.exact == restored_.exact) {
    return subject.live;
  }
  ObjectRevision target = recorded_target(subject);
  if (is_reverting()) {
    restoring_step_ = step;
    save();
  }
  return target;
}

Option target_option(std::string_view noun) {
  return {noun, Type::data, Required::no,
          "what to restore: a number, or 'previous' for the last earlier release that did not fail "
          "and whose content differs; default: what was serving before the run's change"};
}

bool wants_previous(const Call& call, const std::string& noun) {
  return call.has(noun) && call.options().at(noun) == kPrevious;
}

}  // namespace runbook::tool
