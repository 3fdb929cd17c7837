#include "engine/advice/correction_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "engine/advice/earlier_work.h"
#include "engine/advice/outdated_work.h"
#include "engine/advice/repeat_from.h"
#include "engine/advice/step_repetition.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/change_options.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/records/replay_warning.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/stop_table.h"

namespace runbook {
namespace {

using PlanVerdict = CorrectionEntry::Verdict;

/// A step that the plan covers.
struct CoveredStep {
  const StepState* step = nullptr;
  PlanVerdict verdict = PlanVerdict::undecided;
  bool is_outdated = false;
  bool has_dependents = false;
  bool is_implied = false;  ///< the flag of a step around it decides it, so it needs no entry
  std::string evidence{};
  std::string prevention{};
  std::vector<std::string> tags{};
  const StepState* saved_plan = nullptr;  ///< the step whose verdict it takes
};
using CoveredSteps = std::vector<CoveredStep>;

/// Finds an added step that neither contains a given one, nor is inside it, nor is in another item
/// of its loop. The caller adds and queries in one direction of the recipe's order.
class SequentialSteps {
 public:
  explicit SequentialSteps(const RunState& state) : state_(state) {}

  void add(const StepState& step) {
    for (std::string_view path = step.path; !path.empty();) {
      path = parent_path(path);
      first_under_.try_emplace(path, &step);
    }
  }

  void clear() { first_under_.clear(); }

  /// Considers only the added steps below `scope`, which must be the step's path or one above it.
  const StepState* find(const StepState& step, std::string_view scope = {}) const {
    for (std::string_view path = step.path; path != scope;) {
      path = parent_path(path);
      const auto first = first_under_.find(path);
      if (first != first_under_.end() && !is_under(step.path, first->second->path) &&
          !is_under(first->second->path, step.path) &&
          !are_in_sibling_items(state_, *first->second, step)) {
        return first->second;
      }
    }
    return nullptr;
  }

 private:
  const RunState& state_;
  std::map<std::string_view, const StepState*> first_under_;
};

/// Returns whether a resume would keep the step's outcome, or one of its once calls.
bool has_kept_work(const RunState& state, const StepState& step) {
  if (step.is_moved || is_ending(step.path)) {
    return false;
  }
  if (step.kind == Kind::gate && step.state == State::waiting) {
    return state.questions.contains(step.path) && state.questions.at(step.path).answer;
  }
  const auto calls = state.calls_of(step);
  return has_result(step.state) || step.handled ||
         std::ranges::count(calls, CallState::End::failed, &CallState::end) < std::ssize(calls);
}

/// An inserted step has started later than the steps that follow it in the recipe.
InputHistory::Steps in_recipe_order(const RunState& state) {
  std::vector<std::tuple<std::uint32_t, int, std::uint32_t>> positions;
  for (const StepState& step : state.steps) {
    const StepState* anchor = &step;
    int insertions = 0;
    for (const StepState* next = step_after_insertion(state, anchor->path);
         next != nullptr && next->index < anchor->index;
         next = step_after_insertion(state, anchor->path)) {
      anchor = next;
      ++insertions;
    }
    positions.emplace_back(anchor->index, -insertions, step.index);
  }
  std::ranges::sort(positions);
  InputHistory::Steps steps;
  for (const auto& position : positions) {
    steps.push_back(&state.steps[std::get<2>(position)]);
  }
  return steps;
}

/// Returns the step whose saved plan the call applies; an empty string for other calls.
std::string saved_plan_of(const CallState& call) {
  return call.intents.empty() ? "" : string_field(call.intents.back(), "rereads_inputs_of");
}

std::string quoted_step(const RunState& state, std::string_view path) {
  return '"' + one_line(shown_step(state, path)) + '"';
}

/// Finds the covered steps, and their verdicts.
class StepCoverage {
 public:
  StepCoverage(const RunState& state, const std::vector<ReplayConflict>& conflicts)
      : state_(state), work_(state), repetition_(state, work_.history()) {
    if (conflicts.empty() || work_.changes().empty() || !work_.changes().front().is_allowed) {
      add_outdated_steps();
    }
    for (const ReplayConflict& conflict : conflicts) {
      const StepState* step = state.find_step(conflict.step);
      if (step != nullptr && asks_about_correction(conflict) && !has_result(step->state) &&
          has_kept_work(state, *step)) {
        outdated_[step];
      }
    }
  }

  CoveredSteps find() {
    if (outdated_.empty()) {
      return {};
    }
    order_ = in_recipe_order(state_);
    for (const StepState& step : state_.steps) {
      for (auto path = parent_path(step.path); parents_.insert(path).second;) {
        path = parent_path(path);
      }
    }
    for (;;) {
      CoveredSteps covered = cover_in_order();
      const std::size_t known = earlier_.size();
      add_earlier_steps(covered);
      add_enclosing_steps(covered);
      if (earlier_.size() == known) {
        ask_about_tagged_work(covered);
        return covered;
      }
    }
  }

  /// Returns whether the step only groups others, so that it needs no verdict.
  bool is_wrapper(const StepState& step) const {
    return parents_.contains(step.path) && !repetition_.has_output(step);
  }

 private:
  using Changes = std::vector<const InputChange*>;

  void add_outdated_steps() {
    for (const StepState* step : work_.outdated()) {
      outdated_[step];
    }
    for (const InputChange& change : work_.changes()) {
      for (const StepState* step : change.steps) {
        outdated_[step].push_back(&change);
      }
    }
    for (const auto& [file, change] : records::kFileChange.all(state_)) {
      if (change.is_tracked) {
        tracked_.insert(file);
        tracked_.insert(change.inputs.begin(), change.inputs.end());
      }
    }
    for (const CallState& call : state_.calls) {
      const StepState* step = state_.find_step(call.step);
      if (!call.forgotten && step != nullptr && !has_result(step->state)) {
        rereading_[saved_plan_of(call)] = call.step;
      }
    }
  }

  bool is_untracked(const InputChange& change) const {
    using enum InputChange::Cause;
    return (change.cause == declared || change.cause == setup || change.cause == read ||
            change.cause == listed || change.cause == unobserved || change.cause == written) &&
           !tracked_.contains(change.file);
  }

  /// Omits the live data that on_replay = 'reuse' accepts.
  Changes changes_of(const StepState& step) const {
    const auto found = outdated_.find(&step);
    Changes changes = found == outdated_.end() ? Changes() : found->second;
    if (!changes.empty() &&
        inherited_option(state_, step.path, &ChangeOptions::on_replay).value == "reuse") {
      std::erase_if(changes, [this](const InputChange* change) { return is_untracked(*change); });
    }
    return changes;
  }

  std::string outdated_text(const StepState& step, const Changes& changes) const {
    if (changes.empty() || work_.changes().size() == 1) {
      return "is outdated";
    }
    // An edit of a tracked file is more likely to be the correction than changed data is.
    const auto tracked = std::ranges::find_if(
        changes, [this](const InputChange* one) { return !is_untracked(*one); });
    InputChange first = tracked == changes.end() ? *changes.front() : **tracked;
    first.steps = {&step};
    return (first.cause == InputChange::Cause::commit ? one_line(first.file)
                                                      : "is outdated: " + first.text()) +
           (changes.size() == 1 ? "" : fmt::format(", and {} more", changes.size() - 1));
  }

  /// The steps that may run again, as of a position in the recipe.
  struct Reach {
    SequentialSteps outputs;  ///< those with a side effect or a result
    SequentialSteps causes;   ///< the outdated ones among those
    SequentialSteps all;
    std::set<std::string_view> paths{};
    std::map<std::string_view, std::size_t> positions{};  ///< among the covered steps
  };

  /// Returns the innermost step around this one that may run again; an empty path if none does.
  static std::string_view repeated_parent(const Reach& reach, const StepState& step) {
    std::string_view path = parent_path(step.path);
    while (!path.empty() && !reach.paths.contains(path)) {
      path = parent_path(path);
    }
    return path;
  }

  /// Returns why a step that is not outdated is covered; an empty string if it is not.
  std::string dependence(const Reach& reach, const StepState& step) const {
    const bool is_gate = step.kind == Kind::gate;
    const bool is_skipped = step.state == State::skipped && has_operator_decision(step);
    if (!has_kept_work(state_, step) || step.kind == Kind::ask || (is_skipped && !is_gate) ||
        is_wrapper(step)) {
      return {};
    }
    if (const std::string_view parent = repeated_parent(reach, step); !parent.empty()) {
      return "is inside " + quoted_step(state_, parent);
    }
    // An approver may have relied on the output of a check.
    const StepState* cause = reach.causes.find(step);
    const StepState* source =
        cause != nullptr ? cause : (is_gate ? reach.all : reach.outputs).find(step);
    const auto earlier = earlier_.find(&step);
    if (cause == nullptr && earlier != earlier_.end()) {
      return earlier->second;
    }
    return source == nullptr ? "" : "follows " + quoted_step(state_, source->path);
  }

  CoveredSteps cover_in_order() const {
    CoveredSteps covered;
    Reach reach{SequentialSteps(state_), SequentialSteps(state_), SequentialSteps(state_)};
    for (const StepState* step : order_) {
      CoveredStep one{.step = step,
                      .is_outdated = outdated_.contains(step),
                      .evidence = dependence(reach, *step)};
      if (!one.is_outdated && one.evidence.empty()) {
        continue;
      }
      decide(one, reach);
      take_verdict_of_saved_plan(one, covered, reach);
      if (one.verdict != PlanVerdict::reuse) {
        const bool has_output = passes_change_on(*step);
        one.has_dependents = has_output || parents_.contains(step->path);
        reach.paths.insert(step->path);
        if (has_output) {
          reach.outputs.add(*step);
        }
        if (has_output && one.is_outdated) {
          reach.causes.add(*step);
        }
        if (step->kind != Kind::gate) {
          reach.all.add(*step);
        }
      }
      reach.positions[step->path] = covered.size();
      covered.push_back(std::move(one));
    }
    return covered;
  }

  /// A rerun also executes the steps around it. A corrected list keeps its finished items, and the
  /// session asks again if the new result affects them.
  bool passes_change_on(const StepState& step) const {
    for (const StepState* one = &step; one != nullptr && step.kind != Kind::gate;
         one = enclosing_step(state_, *one)) {
      if ((one == &step || has_result(one->state)) &&
          (work_.corrects_list() ? repetition_.has_effect(*one) : repetition_.has_output(*one))) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether on_change = 'reuse' shields the step from the reruns before it. The option of
  /// a step or loop does not shield its nested steps from each other, or from its own rerun.
  static bool is_shielded(const Reach& reach, const StepState& step,
                          const InheritedOption& option) {
    return option.value == "reuse" && option.path.size() > repeated_parent(reach, step).size() &&
           reach.outputs.find(step, option.path) == nullptr;
  }

  void decide(CoveredStep& one, const Reach& reach) const {
    const StepState& step = *one.step;
    const Changes changes = changes_of(step);
    const bool has_only_live_data =
        one.is_outdated && changes.empty() && !outdated_.at(&step).empty();
    const bool is_unchanged = !one.is_outdated || has_only_live_data;
    const bool is_merely_listed = std::ranges::all_of(changes, [](const InputChange* change) {
      return change->cause == InputChange::Cause::listed && !change->is_new;
    });
    const bool can_reuse = step.kind != Kind::gate && step.kind != Kind::manual &&
                           (is_unchanged || (!changes.empty() && is_merely_listed));
    const InheritedOption option = inherited_option(state_, step.path, &ChangeOptions::on_change);
    const bool is_kept = is_shielded(reach, step, option);
    if ((has_only_live_data && one.evidence.empty()) || (is_kept && can_reuse)) {
      one.verdict = PlanVerdict::reuse;
      return;
    }
    const bool is_reused = option.value == "reuse" && step.kind != Kind::gate;
    one.is_implied = !one.is_outdated && !repeated_parent(reach, step).empty() && !is_reused &&
                     repetition_.own_obstacles(step).empty();
    const RerunObstacles obstacles =
        one.is_implied ? RerunObstacles() : repetition_.obstacles(step);
    if (!has_kept_work(state_, step) || (obstacles.empty() && !is_reused)) {
      one.verdict = PlanVerdict::rerun;
      return;
    }
    one.evidence = is_unchanged ? one.evidence : outdated_text(step, changes);
    one.evidence += is_kept ? "; on_change = 'reuse' does not cover a change that it has used" : "";
    describe(one, changes, obstacles, !is_reused, can_reuse);
  }

  /// Completes the evidence of an undecided step, and lists the options that would decide it.
  void describe(CoveredStep& one, const Changes& changes, const RerunObstacles& obstacles,
                bool can_rerun, bool can_reuse) const {
    const StepState& step = *one.step;
    one.evidence += obstacles.risk.empty() ? "" : "; " + obstacles.risk;
    if (!state_.open_calls_of(step.path).empty()) {
      one.evidence += "; its interrupted call may have taken effect, which --reuse checks later";
    }
    if (const auto reader = rereading_.find(step.path); reader != rereading_.end()) {
      one.evidence +=
          fmt::format("; {} is partly done, and continues from the current files even with --reuse",
                      quoted_step(state_, reader->second));
    }
    one.tags = obstacles.tags;
    const auto is_live = [this](const InputChange* change) { return is_untracked(*change); };
    std::vector<std::string> options{can_rerun ? obstacles.options : "",
                                     can_reuse ? "on_change = 'reuse'" : "",
                                     !changes.empty() && std::ranges::all_of(changes, is_live)
                                         ? "on_replay = 'reuse' if the file is live data"
                                         : ""};
    std::erase(options, "");
    one.prevention = fmt::format("{}", fmt::join(options, "; or "));
  }

  /// The gate between them shows the new plan, so applying it needs no other answer.
  void take_verdict_of_saved_plan(CoveredStep& one, const CoveredSteps& covered,
                                  const Reach& reach) const {
    std::set<std::string> sources;
    for (const CallState* call : state_.calls_of(*one.step)) {
      sources.insert(saved_plan_of(*call));
    }
    const auto source =
        sources.size() == 1 ? reach.positions.find(*sources.begin()) : reach.positions.end();
    if (one.verdict != PlanVerdict::undecided || source == reach.positions.end() ||
        inherited_option(state_, one.step->path, &ChangeOptions::on_change).value == "reuse") {
      return;
    }
    const auto plan = covered.begin() + static_cast<std::ptrdiff_t>(source->second);
    if (std::any_of(plan, covered.end(), [&](const CoveredStep& other) {
          return other.step->kind == Kind::gate && other.verdict == PlanVerdict::rerun &&
                 !are_in_sibling_items(state_, *other.step, *one.step);
        })) {
      one.verdict = plan->verdict;
      one.saved_plan = plan->step;
      one.evidence = "applies the plan of " + quoted_step(state_, plan->step->path) +
                     ", and needs the same answer";
      one.prevention.clear();
    }
  }

  /// Returns a changed file that Git does not track, and that an earlier step may have built.
  std::string built_input(const StepState& step) const {
    const bool has_git = !records::kBaseline.find(state_).value_or(BaselineRecord()).commit.empty();
    for (const InputChange* change : changes_of(step)) {
      const bool is_opened = change->cause == InputChange::Cause::read ||
                             change->cause == InputChange::Cause::declared;
      if (is_opened && is_untracked(*change) && (has_git || change->is_deleted)) {
        return change->file;
      }
    }
    return {};
  }

  bool has_acted(const StepState& step) const {
    return (has_result(step.state) || has_finished_call(state_, step)) &&
           has_kept_work(state_, step) && repetition_.has_effect(step);
  }

  /// Adds the side effects that precede one which may run again. It or a later one may have undone
  /// them, as a start undoes a stop. If the recipe lets the last side effect run again, the earlier
  /// ones are added only if they need no question either.
  void add_preparations(const std::map<const StepState*, PlanVerdict>& open) {
    SequentialSteps effects(state_);
    SequentialSteps prepared(state_);
    SequentialSteps last(state_);
    Sequence latest_effect = 0;  // nothing has undone a step that has run since
    for (auto position = order_.rbegin(); position != order_.rend(); ++position) {
      const StepState& step = **position;
      if (!has_acted(step)) {
        continue;
      }
      const bool is_needed = prepared.find(step) != nullptr ||
                             (last.find(step) != nullptr && repetition_.obstacles(step).empty());
      if (is_needed && step.started < latest_effect) {
        earlier_.try_emplace(&step, "precedes the outdated work, which may need it again");
      }
      if (const auto own = open.find(&step); own != open.end()) {
        const bool is_last = own->second == PlanVerdict::rerun && effects.find(step) == nullptr;
        (is_last ? last : prepared).add(step);
      }
      effects.add(step);
      latest_effect =
          std::max(latest_effect,
                   has_result(step.state) ? step.finished : state_.calls_of(step).back()->begun);
    }
  }

  /// Writes are not traced, so any earlier side effect may have built an untracked input.
  void add_builders(const std::map<const StepState*, PlanVerdict>& open) {
    SequentialSteps readers(state_);
    for (auto position = order_.rbegin(); position != order_.rend(); ++position) {
      const StepState& step = **position;
      const StepState* reader = has_acted(step) ? readers.find(step) : nullptr;
      if (reader != nullptr && step.started > reader->finished) {
        readers.clear();  // this step has run again, and has changed the file
      } else if (reader != nullptr) {
        earlier_.try_emplace(&step, "may have built " + one_line(built_input(*reader)));
      }
      if (open.contains(&step) && !built_input(step).empty()) {
        readers.add(step);
      }
    }
  }

  void add_earlier_steps(const CoveredSteps& covered) {
    std::map<const StepState*, PlanVerdict> open;
    for (const CoveredStep& one : covered) {
      if (one.verdict != PlanVerdict::reuse && one.has_dependents) {
        open[one.step] = one.verdict;
      }
    }
    add_builders(open);
    add_preparations(open);
    // Otherwise the repeated steps would label the corrected content with the old commit.
    for (const auto& [path, key, warning] : records::kReplayWarning.all(state_)) {
      const StepState* step = state_.find_step(path);
      if (!open.empty() && step != nullptr && warning.kind == kOutdatedCommit &&
          !warning.text.empty()) {
        earlier_.try_emplace(step, "names an earlier commit");
      }
    }
  }

  /// An operator who keeps a tag of the old commit must be able to keep that release as a whole.
  void ask_about_tagged_work(CoveredSteps& covered) const {
    const auto tag = std::ranges::find_if(
        covered, [](const CoveredStep& one) { return one.is_outdated && !one.tags.empty(); });
    for (CoveredStep& one : covered) {
      if (tag != covered.end() && one.verdict == PlanVerdict::rerun && !one.is_implied &&
          has_acted(*one.step)) {
        one.verdict = PlanVerdict::undecided;
        one.evidence = fmt::format("belongs to the release of {}, and needs the same answer",
                                   quoted_step(state_, tag->step->path));
      }
    }
  }

  /// A rerun of a nested step only replays the once calls of the steps around it.
  void add_enclosing_steps(const CoveredSteps& covered) {
    for (const CoveredStep& one : covered) {
      const auto follows = [&one](const CallState* call) {
        return call->end != CallState::End::failed && call->begun > one.step->started;
      };
      for (const StepState* outer = enclosing_step(state_, *one.step);
           one.verdict != PlanVerdict::reuse && one.has_dependents && outer != nullptr;
           outer = enclosing_step(state_, *outer)) {
        if (std::ranges::any_of(state_.calls_of(*outer), follows)) {
          earlier_.try_emplace(outer,
                               "has made a call after " + quoted_step(state_, one.step->path));
        }
      }
    }
  }

  const RunState& state_;
  OutdatedSteps work_;
  StepRepetition repetition_;
  std::map<const StepState*, Changes> outdated_;
  std::set<std::string> tracked_;       ///< the changed files that Git tracks, and their inputs
  std::set<std::string_view> parents_;  ///< the paths that have steps below them
  std::map<std::string, std::string> rereading_;  ///< unfinished steps, by their saved plan
  InputHistory::Steps order_;
  /// The steps that a later one has added to the plan, with their evidence.
  std::map<const StepState*, std::string> earlier_;
};

/// Returns the path with * for the key of each item.
std::string pattern_of(const RunState& state, std::string_view path) {
  if (path.empty()) {
    return {};
  }
  const StepState* step = state.find_step(path);
  return join_path(pattern_of(state, parent_path(path)),
                   step != nullptr && step->kind == Kind::item ? "*" : last_segment(path));
}

/// What a single flag for a whole loop would decide.
struct LoopVerdicts {
  std::set<PlanVerdict> verdicts{};
  std::set<std::string> undecided{};  ///< patterns
  std::size_t undecided_steps = 0;
  bool has_other_work = false;  ///< that the plan does not cover
  bool has_partial_work = false;
  std::set<const StepState*> items{}, outdated_items{};  ///< with covered steps

  /// If only some items are outdated, an operator may want to repeat only those.
  bool separates_outdated_items() const {
    return !undecided.empty() && !outdated_items.empty() && outdated_items.size() < items.size();
  }

  /// Returns nothing if the items need flags of their own.
  std::optional<PlanVerdict> common() const {
    // A backup and a deployment in each item need different answers, if the command has room.
    constexpr std::size_t kMostFlags = 8;
    if (has_other_work || (undecided.size() > 1 && undecided_steps <= kMostFlags) ||
        (verdicts.contains(PlanVerdict::reuse) && verdicts.size() > 1)) {
      return std::nullopt;
    }
    if (!undecided.empty()) {
      return PlanVerdict::undecided;
    }
    if (verdicts.contains(PlanVerdict::reuse)) {
      return PlanVerdict::reuse;
    }
    return has_partial_work ? std::nullopt : std::optional(PlanVerdict::rerun);
  }
};

/// Names the covered steps with few flags, and makes one entry of each step of a loop.
class EntryList {
 public:
  EntryList(const RunState& state, const StepCoverage& coverage, const CoveredSteps& covered)
      : state_(state) {
    std::map<const StepState*, const CoveredStep*> by_step;
    for (const CoveredStep& one : covered) {
      by_step[one.step] = &one;
    }
    const InputHistory history(state);
    for (const StepState& step : state.steps) {
      const auto found = by_step.find(&step);
      for (const StepState* item = item_around(state, &step); item != nullptr;
           item = item_around(state, enclosing_step(state, *item))) {
        LoopVerdicts& loop = loops_[parent_path(item->path)];
        if (found != by_step.end()) {
          add_verdict(loop, *item, *found->second);
        } else if (has_kept_work(state, step)) {
          loop.has_other_work = loop.has_other_work || !coverage.is_wrapper(step);
        } else if (step.state != State::pending && !only_waits(step.kind)) {
          // Starting it over would lose its calls, or the evidence of its replay conflicts.
          const StepUsage* usage = history.usage_of(step);
          loop.has_partial_work = loop.has_partial_work || !step.calls.empty() ||
                                  usage == nullptr || usage->has_several_effects;
        }
      }
    }
    for (const CoveredStep& one : covered) {
      add(one);
    }
  }

  CorrectionPlan take() {
    for (CorrectionEntry& entry : plan_) {
      entry.has_dependents = entry.has_dependents || has_following_gate_;
      entry.title = title_of(entry.steps);
    }
    return std::move(plan_);
  }

 private:
  void add_verdict(LoopVerdicts& loop, const StepState& item, const CoveredStep& one) const {
    if (one.verdict == PlanVerdict::reuse && !one.is_outdated) {  // it has no flag
      const InheritedOption option =
          inherited_option(state_, one.step->path, &ChangeOptions::on_change);
      loop.has_other_work =
          loop.has_other_work || option.path.size() <= parent_path(item.path).size();
      return;
    }
    loop.verdicts.insert(one.verdict);
    loop.items.insert(&item);
    if (one.is_outdated) {
      loop.outdated_items.insert(&item);
    }
    if (one.verdict == PlanVerdict::undecided) {
      loop.undecided.insert(pattern_of(state_, one.step->path));
      ++loop.undecided_steps;
    }
  }

  /// Returns the outermost loop whose flag decides the step, or else the step itself.
  std::pair<std::string_view, PlanVerdict> flag_of(const CoveredStep& one) const {
    std::pair<std::string_view, PlanVerdict> flag(one.step->path, one.verdict);
    for (const StepState* item = item_around(state_, one.step); item != nullptr;
         item = item_around(state_, enclosing_step(state_, *item))) {
      const LoopVerdicts& loop = loops_.at(parent_path(item->path));
      if (const auto verdict = loop.common();
          verdict && !(loop.separates_outdated_items() && loop.outdated_items.contains(item))) {
        flag = {parent_path(item->path), *verdict};
      }
    }
    return flag;
  }

  // Without --reuse, the session asks later if a kept step has read an output that now differs.
  void add(const CoveredStep& one) {
    const auto [name, verdict] = flag_of(one);
    if (one.is_implied || (one.verdict == PlanVerdict::reuse && !one.is_outdated)) {
      return;
    }
    const auto [position, is_new] =
        positions_.try_emplace({pattern_of(state_, name), verdict}, plan_.size());
    CorrectionEntry& entry =
        is_new ? plan_.emplace_back(CorrectionEntry{.verdict = verdict}) : plan_[position->second];
    if (entries_.try_emplace(name, position->second).second) {
      entry.steps.emplace_back(name);
    }
    if (entry.evidence.empty() && one.verdict == PlanVerdict::undecided) {
      entry.evidence = one.evidence + covered_steps_text(name);
      entry.prevention = one.prevention;
    }
    entry.is_outdated = entry.is_outdated || one.is_outdated;
    entry.has_dependents = entry.has_dependents || one.has_dependents;
    entry.tags.insert(entry.tags.end(), one.tags.begin(), one.tags.end());
    if (one.saved_plan != nullptr && entries_.contains(one.saved_plan->path)) {
      entry.same_as = entries_.at(one.saved_plan->path);
    }
    has_following_gate_ = has_following_gate_ || (one.step->kind == Kind::gate && !one.is_outdated);
  }

  std::string covered_steps_text(std::string_view name) const {
    const auto loop = loops_.find(name);
    if (loop == loops_.end() || loop->second.undecided.size() < 2) {
      return {};
    }
    return one_line(fmt::format(R"(; its answer covers "{}", unless they have on_change)",
                                fmt::join(loop->second.undecided, R"(", ")")),
                    400);
  }

  std::string title_of(const std::vector<std::string>& steps) const {
    if (steps.size() == 1) {
      const auto loop = loops_.find(steps.front());
      const bool is_rest = loop != loops_.end() && loop->second.separates_outdated_items();
      return quoted_step(state_, steps.front()) + (is_rest ? " (its other items)" : "");
    }
    return fmt::format("{} ({} items)", quoted_step(state_, pattern_of(state_, steps.front())),
                       steps.size());
  }

  const RunState& state_;
  std::map<std::string_view, LoopVerdicts> loops_;
  CorrectionPlan plan_;
  std::map<std::pair<std::string, PlanVerdict>, std::size_t> positions_;
  std::map<std::string_view, std::size_t> entries_;  ///< by the name in a flag
  bool has_following_gate_ = false;
};

}  // namespace

bool asks_about_correction(const ReplayConflict& conflict) {
  return std::ranges::count(conflict.row().answers, StopRemedy::Type::update_inputs,
                            &StopRemedy::type) > 0;
}

bool asks_about_corrections(const std::vector<ReplayConflict>& conflicts) {
  return !conflicts.empty() && std::ranges::all_of(conflicts, asks_about_correction);
}

CorrectionPlan correction_plan(const RunState& state,
                               const std::vector<ReplayConflict>& conflicts) {
  StepCoverage coverage(state, conflicts);
  const CoveredSteps covered = coverage.find();
  return covered.empty() ? CorrectionPlan() : EntryList(state, coverage, covered).take();
}

bool may_repeat_whole_run(const RunState& state) {
  if (!state.calls.empty()) {
    return false;
  }
  const InputHistory history(state);
  const StepRepetition repetition(state, history);
  if (repetition.has_top_level_random_value()) {
    return false;
  }
  return std::ranges::all_of(state.steps, [&](const StepState& step) {
    if (step.is_moved || is_ending(step.path) || step.kind == Kind::gate ||
        (step.attempts == 0 && !has_operator_decision(step))) {
      return true;
    }
    const bool is_reused =
        inherited_option(state, step.path, &ChangeOptions::on_change).value == "reuse";
    return !(is_reused && has_result(step.state)) && repetition.obstacles(step).empty();
  });
}

}  // namespace runbook
