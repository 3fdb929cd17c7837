#include "modules/rollback_rule.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/path.h"
#include "engine/step/replay/rules/deployment_log.h"

namespace runbook::tool {
namespace {

using ChangeState = RunChange::State;

Json stored_revision(const ObjectRevision& revision) {
  return {{"number", revision.number},
          {"content", revision.content},
          {"exact", revision.exact},
          {"is_good", revision.is_good}};
}

ObjectRevision read_revision(const Json& stored) {
  return {stored.at("number").get<std::int64_t>(), string_field(stored, "content"),
          string_field(stored, "exact"), stored.at("is_good").get<bool>()};
}

bool is_in_effect(const RunChange& change) {
  return change.state == ChangeState::made;
}

bool is_without_effect(const RunChange& change) {
  return change.state == ChangeState::without_effect;
}

[[noreturn]] void reject_missing_target(const RollbackSubject& subject, const RunChange& change) {
  refuse(subject.missing_code,
         change.good.content.empty()
             ? fmt::format(
                   "{} had no working {} when step \"{}\" changed it, so there is none to restore",
                   subject.name, subject.noun, change.step)
             : fmt::format("{} no longer has {} {}, which step \"{}\" replaced", subject.name,
                           subject.noun, change.good.number, change.step),
         fmt::format("deploy a good release, or set the {0} option. To list the {0}s, run: {1}",
                     subject.noun, subject.history_command));
}

/// `wanted` is empty if no change is left to revert.
[[noreturn]] void reject_foreign_revision(const RollbackSubject& subject,
                                          const ObjectRevision& foreign,
                                          const ObjectRevision& wanted) {
  const std::optional<ObjectRevision> target = subject.find_kept(wanted);
  std::string problem = fmt::format("{} has {} {}, which this run has not recorded as its own",
                                    subject.name, subject.noun, foreign.number);
  if (target) {
    problem += fmt::format("; the run's rollback would replace it with {} {}", subject.noun,
                           target->number);
  }
  std::string hint = fmt::format("review it with: {}. To keep it, skip this step with runbook skip",
                                 subject.history_command);
  if (target) {
    hint += fmt::format(". To replace it, run: {}{}; then continue the run",
                        subject.rollback_command, target->number);
  }
  refuse(subject.conflict_code, problem + ". Nothing was rolled back", hint);
}

}  // namespace

RunChange change_after(const std::vector<ObjectRevision>& history) {
  RunChange change;
  for (const ObjectRevision& revision : history) {
    change.found = revision;
    if (revision.content == kNothingRunning) {
      change.good = {};
    } else if (revision.is_good) {
      change.good = revision;
    }
  }
  return change;
}

std::optional<ObjectRevision> RollbackSubject::find_kept(const ObjectRevision& wanted) const {
  std::optional<ObjectRevision> match;
  for (const ObjectRevision& revision : kept) {
    if (revision.exact == wanted.exact && (!match || match->number != wanted.number)) {
      match = revision;
    }
  }
  return match;
}

void RunChange::close(std::optional<ObjectRevision> created) {
  state = created ? State::made : State::without_effect;
  left = std::move(created).value_or(ObjectRevision());
}

RunChanges::RunChanges(Call& call, std::string id) : call_(call), id_(std::move(id)) {
  const DeploymentLog* log = call.deployments();
  const Json stored = log == nullptr ? Json() : log->revisions(id_);
  if (stored.is_null()) {
    return;
  }
  restored_ = read_revision(stored.at("restored"));
  restoring_step_ = string_field(stored, "restoring_step");
  for (const Json& change : stored.at("changes")) {
    changes_.push_back({string_field(change, "step"), string_field(change, "mark"),
                        read_revision(change.at("found")), read_revision(change.at("good")),
                        read_revision(change.at("left")), change.at("state").get<ChangeState>(),
                        change.value("detail", Json())});
  }
}

void RunChanges::save() {
  if (call_.deployments() == nullptr || (changes_.empty() && restored_.content.empty())) {
    return;
  }
  Json stored{{"restored", stored_revision(restored_)},
              {"restoring_step", restoring_step_},
              {"changes", Json::array()}};
  for (const RunChange& change : changes_) {
    stored["changes"].push_back({{"step", change.step},
                                 {"mark", change.mark},
                                 {"found", stored_revision(change.found)},
                                 {"good", stored_revision(change.good)},
                                 {"left", stored_revision(change.left)},
                                 {"state", change.state},
                                 {"detail", change.detail}});
  }
  call_.deployments()->record_revisions(id_, stored);
}

bool RunChanges::is_rollback_to(const std::string& content) const {
  return std::ranges::any_of(changes_, [&content](const RunChange& change) {
    return is_in_effect(change) && change.good.content == content && change.left.content != content;
  });
}

Task<void> RunChanges::begin(RunChange change) {
  DeploymentLog* log = call_.deployments();
  if (log == nullptr) {
    co_return;
  }
  change.step = log->step();
  settle_rollback(change.found);
  if (!changes_.empty() && changes_.back().state == ChangeState::open &&
      changes_.back().found.number == change.found.number &&
      changes_.back().found.exact == change.found.exact) {
    changes_.back().close(std::nullopt);
  }
  std::erase_if(changes_, [&change](const RunChange& earlier) {
    return is_without_effect(earlier) && earlier.step == change.step &&
           (earlier.mark == kKeptContentMark || change.mark != kKeptContentMark);
  });
  if (!change.found.is_good && !change.found.content.empty()) {
    const auto last = std::find_if(changes_.rbegin(), changes_.rend(), is_in_effect);
    if (change.found.content == restored_.content) {
      change.good = restored_;  // the tool's last good revision may be the one that was reverted
    } else if (last != changes_.rend() && last->left.content == change.found.content &&
               !change.good.is_good && !last->good.content.empty()) {
      change.good = last->good;  // the run itself has broken or stopped it
    }
  }
  restoring_step_.clear();
  changes_.push_back(std::move(change));
  save();
  co_await log->durable();
}

void RunChanges::finish(std::optional<ObjectRevision> created) {
  if (changes_.empty() || changes_.back().state != ChangeState::open) {
    return;
  }
  RunChange& change = changes_.back();
  // An idempotent call that finds nothing to do has identified the work of its interrupted attempt.
  if (!created && changes_.size() > 1) {
    RunChange& earlier = *(changes_.end() - 2);
    if (earlier.state == ChangeState::open && earlier.step == change.step && change.mark.empty()) {
      earlier.close(change.found);
    }
  }
  change.close(std::move(created));
  save();
}

Task<void> RunChanges::note_without_effect(ObjectRevision live) {
  // finish() must still find an open change at the end.
  if (changes_.empty() || changes_.back().state != ChangeState::open) {
    RunChange change{.mark = kKeptContentMark,
                     .found = live,
                     .good = live,
                     .state = ChangeState::without_effect};
    co_await begin(std::move(change));
  }
}

/// A rollback that has failed, or whose end only a probe has seen, counts if its target is live.
void RunChanges::settle_rollback(const ObjectRevision& live) {
  const bool has_succeeded = live.is_good && live.exact == restored_.exact;
  for (RunChange& change : changes_) {
    if (change.state == ChangeState::reverting) {
      change.state = has_succeeded ? ChangeState::reverted : ChangeState::made;
    }
  }
}

std::size_t RunChanges::first_to_revert() const {
  const std::string undone = call_.deployments()->undone_step();
  const auto is_of_undone_step = [&undone](const RunChange& change) {
    return !undone.empty() && is_under(change.step, undone);
  };
  const bool is_for_step = std::ranges::any_of(changes_, is_of_undone_step);
  std::size_t first = changes_.size();
  for (std::size_t index = changes_.size(); index-- > 0;) {
    const RunChange& change = changes_[index];
    if (!is_in_effect(change)) {
      continue;
    }
    const bool is_first_choice = first == changes_.size();
    const bool is_passed_over = !is_first_choice && !changes_[first].found.is_good &&
                                changes_[first].good.exact == change.good.exact;
    if (is_passed_over || (is_for_step ? is_of_undone_step(change) : is_first_choice)) {
      first = index;
    }
  }
  return first;
}

std::optional<ObjectRevision> RunChanges::foreign_revision(std::size_t first,
                                                           const ObjectRevision& live) const {
  std::set<std::string> known;
  for (const RunChange& change : changes_) {
    if (is_in_effect(change)) {
      known.insert(change.left.content);
    }
  }
  if (first < changes_.size()) {
    known.insert(changes_[first].good.content);
  } else {
    known.insert(restored_.content);
    if (is_without_effect(changes_.back())) {
      known.insert(changes_.back().found.content);
    }
  }
  if (!known.contains(live.content)) {
    return live;
  }
  for (std::size_t index = first + 1; index < changes_.size(); ++index) {
    const RunChange& later = changes_[index];
    if (is_in_effect(later) && !later.found.content.empty() &&
        !known.contains(later.found.content)) {
      return later.found;
    }
  }
  return std::nullopt;
}

/// Counts matter only if a change has altered nothing else.
bool RunChanges::is_target_live(std::size_t first, const ObjectRevision& live) const {
  const RunChange& change = changes_[first];
  return live.is_good &&
         (live.exact == change.good.exact ||
          (live.content == change.good.content && change.left.content != change.good.content));
}

void RunChanges::revert_from(std::size_t first, const ObjectRevision& target) {
  for (std::size_t index = first; index < changes_.size(); ++index) {
    if (is_in_effect(changes_[index])) {
      changes_[index].state = ChangeState::reverting;
    }
  }
  restored_ = target;
  save();
}

void RunChanges::name_remaining_changes(const RollbackSubject& subject) const {
  std::vector<std::string> steps;
  for (const RunChange& change : changes_) {
    const std::string step = fmt::format("\"{}\"", change.step);
    if (is_in_effect(change) && change.left.exact != change.good.exact &&
        std::ranges::find(steps, step) == steps.end()) {
      steps.push_back(step);
    }
  }
  if (!steps.empty()) {
    call_.notice(fmt::format("note: this rollback keeps the run's earlier changes of {}, from {}",
                             subject.name, fmt::join(steps, ", ")));
  }
}

ObjectRevision RunChanges::recorded_target(const RollbackSubject& subject) {
  const ObjectRevision& live = subject.live;
  for (RunChange& change : changes_) {
    if (change.state == ChangeState::open) {  // its revision is unknown, and so counts as foreign
      change.close(change.found.exact == live.exact ? std::nullopt
                                                    : std::optional(ObjectRevision()));
    }
  }
  if (std::ranges::all_of(changes_, is_without_effect)) {
    require_unchanged(subject);
    if (changes_.empty()) {
      return live;
    }
  }
  settle_rollback(live);
  const std::size_t first = first_to_revert();
  const bool has_change = first < changes_.size();
  std::optional<ObjectRevision> target = live;
  if (!has_change || !is_target_live(first, live)) {
    const ObjectRevision wanted = has_change ? changes_[first].good : ObjectRevision();
    target = has_change ? subject.find_kept(wanted) : target;
    const bool is_pruned = !target && !wanted.content.empty();
    const std::optional<ObjectRevision> foreign = foreign_revision(first, live);
    if (foreign && !is_pruned) {
      reject_foreign_revision(subject, *foreign, wanted);
    }
  }
  if (!target) {
    reject_missing_target(subject, changes_[first]);
  }
  revert_from(first, *target);
  name_remaining_changes(subject);
  return *target;
}

void RunChanges::begin_rollback(const ObjectRevision& target) {
  std::size_t first = 0;
  for (std::size_t index = 0; index < changes_.size(); ++index) {
    const RunChange& change = changes_[index];
    if (change.left.exact == target.exact) {
      first = index + 1;
    } else if (change.good.exact == target.exact && !is_without_effect(change)) {
      first = index;
    }
  }
  if (first > 0 && changes_[first - 1].left.exact == target.exact) {
    changes_[first - 1].state = ChangeState::made;  // even if it was reverted before
  }
  revert_from(first, target);
}

void RunChanges::finish_rollback() {
  for (RunChange& change : changes_) {
    if (change.state == ChangeState::reverting) {
      change.state = ChangeState::reverted;
    }
  }
  restoring_step_.clear();
  save();
}

void announce_no_rollback(Call& call, const std::string& name, const char* noun,
                          std::int64_t number) {
  call.announce(
      fmt::format("{0} stays at {1} {2}: this run has left no change to roll back. To go back "
                  "further, set the {1} option",
                  name, noun, number));
}

}  // namespace runbook::tool
