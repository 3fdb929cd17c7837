#include "engine/journal/expected_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/loops/loop_progress.h"
#include "engine/journal/undo_order.h"

namespace runbook {
namespace {

constexpr std::string_view kComputedPart = "…";

/// A computed part matches any text within one segment.
bool matches_outline_path(std::string_view pattern, std::string_view path) {
  const std::size_t computed = pattern.find(kComputedPart);
  if (computed == std::string_view::npos) {
    return pattern == path;
  }
  if (!path.starts_with(pattern.substr(0, computed))) {
    return false;
  }
  pattern.remove_prefix(computed + kComputedPart.size());
  const std::size_t segment_end = std::min(path.find('/', computed), path.size());
  for (std::size_t end = computed; end <= segment_end; ++end) {
    if (matches_outline_path(pattern, path.substr(end))) {
      return true;
    }
  }
  return false;
}

struct OutlineRange {
  std::size_t first = 0, last = 0;
};

/// Returns the entries at and below a path. Computed names count only if no literal one matches.
std::optional<OutlineRange> outline_range(const RecipeOutline& outline, std::string_view path) {
  const bool is_literal = names_step(outline, path);
  std::optional<OutlineRange> range;
  for (std::size_t index = 0; index < outline.steps.size(); ++index) {
    for (std::string_view part = outline.steps[index].path; !part.empty();
         part = parent_path(part)) {
      if (is_literal ? part == path : matches_outline_path(part, path)) {
        range = OutlineRange{range ? range->first : index, index};
      }
    }
  }
  return range;
}

bool is_outline_loop(const RecipeOutline& outline, std::string_view path) {
  return std::ranges::any_of(outline.steps, [path](const RecipeOutline::Step& step) {
    return (step.function == "each" || step.function == "parallel") &&
           matches_outline_path(step.path, path);
  });
}

/// How far a run has got with each step of an outline.
class OutlineProgress {
 public:
  OutlineProgress(const RecipeOutline& outline, const RunState& state)
      : steps_(outline.steps),
        has_gap_(!outline.gap.empty()),
        state_(state),
        marks_(steps_.size()) {
    for (std::size_t index = 0; index < steps_.size(); ++index) {
      by_path_.emplace(steps_[index].path, index);
    }
    const LoopsByPath loops = loop_progress(state);
    std::set<std::string_view> seen_loops;
    for (const StepState& step : state.steps) {
      const std::string_view parent = parent_path(step.path);
      if (step.is_moved || is_ending(step.path) || is_in_finished_step(parent)) {
        continue;
      }
      if (const auto loop = loops.find(parent);
          loop != loops.end() && seen_loops.insert(parent).second) {
        add_loop(parent, loop->second);
      }
      add_step(step);
    }
  }

  std::vector<ExpectedSteps::Step> remaining() const {
    std::vector<ExpectedSteps::Step> remaining;
    std::set<std::string_view> covered;
    for (std::size_t index = 0; index < steps_.size(); ++index) {
      const RecipeOutline::Step& step = steps_[index];
      const Mark& mark = marks_[index];
      if (is_under_any(parent_path(step.path), covered)) {
        continue;
      }
      const bool is_expected = mark.is_discarded || (!mark.has_started && !is_passed(index));
      if (is_expected) {
        remaining.push_back({step.path, name_of(step)});
      } else if (mark.items_left > 0 && !is_passed(index)) {
        remaining.push_back({step.path,
                             fmt::format("{}: {} more item{}", name_of(step), mark.items_left,
                                         mark.items_left == 1 ? "" : "s"),
                             mark.items_left});
      }
      if (is_expected || !mark.is_active) {
        covered.insert(step.path);
      }
    }
    return remaining;
  }

 private:
  struct Mark {
    bool has_started = false;
    bool is_active = false;     ///< it has started, and has no result
    bool is_discarded = false;  ///< a rewind or a rerun has discarded its result
    std::size_t items_left = 0;
  };

  static std::string name_of(const RecipeOutline::Step& step) {
    return one_line(step.path, 1000) +
           (last_segment(step.path) == kComputedPart ? " named at " + one_line(step.site) : "");
  }

  bool is_in_finished_step(std::string_view path) const {
    for (; !path.empty(); path = parent_path(path)) {
      if (const StepState* step = state_.find_step(path);
          step != nullptr && has_result(step->state)) {
        return true;
      }
    }
    return false;
  }

  /// Several computed names can match a path. The one at its site wins, and then the nearest one
  /// from the latest match on. Returns null if there is none.
  Mark* mark_of(std::string_view path, std::string_view site) {
    std::size_t found = steps_.size();
    if (const auto literal = by_path_.find(path); literal != by_path_.end()) {
      found = literal->second;
    } else {
      for (std::size_t offset = 0; offset < steps_.size(); ++offset) {
        const std::size_t index = (latest_ + offset) % steps_.size();
        const bool is_better =
            found == steps_.size() || (steps_[index].site == site && steps_[found].site != site);
        // A name that is all computed would also match the steps that the outline lacks.
        const bool is_doubtful =
            has_gap_ && steps_[index].path == kComputedPart && steps_[index].site != site;
        if (is_better && !is_doubtful && matches_outline_path(steps_[index].path, path)) {
          found = index;
        }
      }
    }
    if (found == steps_.size()) {
      return nullptr;
    }
    latest_ = found;
    return &marks_[found];
  }

  void add_loop(std::string_view path, const LoopProgress& loop) {
    if (Mark* mark = mark_of(path, {})) {
      mark->has_started = true;
      executed_.insert(latest_);
      mark->is_active = loop.done < std::max(loop.total, loop.started);
      if (steps_[latest_].function != "parallel") {  // its branches are steps of the outline
        mark->items_left = loop.total - std::min(loop.total, loop.started);
      }
    }
  }

  void add_step(const StepState& step) {
    if (Mark* mark = mark_of(step.path, step.site.text())) {
      const bool is_pending = step.state == State::pending;
      mark->is_discarded = mark->is_discarded || is_pending;
      mark->has_started = mark->has_started || !is_pending;
      mark->is_active = mark->is_active || (!is_pending && !has_result(step.state));
      if (!is_pending && step.attempts > 0) {  // an operator can skip a step in advance
        executed_.insert(latest_);
      }
    }
  }

  bool are_concurrent(std::string_view path, std::string_view other) const {
    while (!is_under(other, path)) {
      path = parent_path(path);
    }
    const auto common = by_path_.find(path);
    return common != by_path_.end() && steps_[common->second].function == "parallel";
  }

  /// Returns whether a step that follows this one has started.
  bool is_passed(std::size_t index) const {
    const std::string& path = steps_[index].path;
    return std::any_of(executed_.upper_bound(index), executed_.end(), [&](std::size_t later) {
      const std::string& other = steps_[later].path;
      return !is_under(parent_path(other), path) && !are_concurrent(path, other);
    });
  }

  const std::vector<RecipeOutline::Step>& steps_;
  bool has_gap_;
  const RunState& state_;
  std::vector<Mark> marks_;
  std::map<std::string_view, std::size_t> by_path_;
  std::set<std::size_t> executed_;
  std::size_t latest_ = 0;
};

}  // namespace

bool names_step(const RecipeOutline& outline, std::string_view path) {
  return std::ranges::any_of(
      outline.steps, [path](const RecipeOutline::Step& step) { return is_under(step.path, path); });
}

bool may_have_step(const RecipeOutline& outline, std::string_view path) {
  return outline_range(outline, path) || is_outline_loop(outline, parent_path(path));
}

bool is_placed_after(const RecipeOutline& outline, std::string_view step, std::string_view other) {
  if (is_under(step, other) || is_under(other, step)) {
    return false;
  }
  while (!is_under(other, parent_path(step))) {
    step = parent_path(step);
  }
  while (parent_path(other) != parent_path(step)) {
    other = parent_path(other);
  }
  if (!parent_path(step).empty() && is_outline_loop(outline, parent_path(step))) {
    return false;
  }
  const std::optional<OutlineRange> later = outline_range(outline, step);
  const std::optional<OutlineRange> earlier = outline_range(outline, other);
  return later && earlier && later->first > earlier->last;
}

bool expects_more_steps(const RunState& state) {
  return !state.finished && !state.cancel && !is_being_undone(state);
}

ExpectedSteps expected_steps(const RecipeOutline& outline, const RunState& state) {
  if (!expects_more_steps(state)) {
    return {};
  }
  return {OutlineProgress(outline, state).remaining(), outline.gap.empty()};
}

std::vector<RecipeOutline::Step> restricted_questions_below(const RecipeOutline& outline,
                                                            const RunState& state,
                                                            std::string_view path) {
  std::vector<RecipeOutline::Step> questions;
  for (RecipeOutline::Step question : outline.steps) {
    if (question.approvers.empty() && !question.excludes_starter) {
      continue;
    }
    bool is_in_step = false;  // the function of a skipped group still runs
    std::string_view outer = parent_path(question.path);
    for (; !outer.empty(); outer = parent_path(outer)) {
      is_in_step =
          is_in_step || std::ranges::any_of(outline.steps, [outer](const auto& step) {
            const bool is_loop = step.function == "each" || step.function == "parallel";
            return step.path == (is_loop ? parent_path(outer) : outer) && step.function != "group";
          });
      if (matches_outline_path(outer, path)) {
        break;
      }
    }
    if (outer.empty() || !is_in_step) {
      continue;
    }
    question.path = std::string(path) + question.path.substr(outer.size());
    const bool is_in_later_items =
        parent_path(question.path).find(kComputedPart) != std::string::npos;
    const bool was_asked = std::ranges::any_of(state.questions, [&question](const auto& asked) {
      return matches_outline_path(question.path, asked.first);
    });
    if (!was_asked || is_in_later_items) {
      questions.push_back(std::move(question));
    }
  }
  return questions;
}

std::vector<std::string> expected_step_lines(const ExpectedSteps& expected, bool lists_all) {
  constexpr std::size_t kListedSteps = 12;
  std::vector<std::string> lines;
  for (const ExpectedSteps::Step& step : expected.steps) {
    if (!lists_all && lines.size() == kListedSteps) {
      lines.push_back(
          fmt::format("and {} more (--all lists them)", expected.steps.size() - kListedSteps));
      return lines;
    }
    lines.push_back(step.name);
  }
  if (!lines.empty() && !expected.is_complete) {
    lines.emplace_back("and perhaps others");
  }
  return lines;
}

std::string expected_steps_text(const ExpectedSteps& expected) {
  constexpr std::size_t kNamedSteps = 8;
  std::string text;
  std::size_t count = 0;
  for (const ExpectedSteps::Step& step : expected.steps) {
    if (step.items == 0 && ++count <= kNamedSteps) {
      text += (count == 1 ? "" : ", ") + step.name;
    }
  }
  if (count > kNamedSteps) {
    return fmt::format("{} and {} more", text, count - kNamedSteps);
  }
  return count == 0 || expected.is_complete ? text : text + " and perhaps others";
}

}  // namespace runbook
