// Steps are kept in the order in which they first began. That is the order of the recipe, except
// for the items of an each or parallel, which run side by side.

#include "engine/journal/rewind.h"

#include <fmt/core.h>

#include <algorithm>
#include <limits>
#include <optional>
#include <set>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/suggestion.h"
#include "engine/journal/loops/loop_records.h"
#include "engine/journal/records/change_options.h"
#include "engine/journal/shown_step.h"

namespace runbook {
namespace {

/// A step of a fan-out. What was settled by hand before it began has no kind of its own: what lies
/// beside it tells.
bool is_item(const RunState& state, std::string_view path) {
  const StepState* step = state.find_step(path);
  if (step != nullptr && step->attempts > 0) {
    return step->kind == Kind::item;
  }
  return std::ranges::any_of(state.steps, [prefix = parent_path(path)](const StepState& other) {
    return other.kind == Kind::item && parent_path(other.path) == prefix;
  });
}

/// The fan-outs that `path` runs in as (prefix, item): what lies under a prefix and not under its
/// item runs beside `path`.
class Beside {
 public:
  Beside(const RunState& state, std::string_view path) {
    for (; !path.empty(); path = parent_path(path)) {
      if (is_item(state, path)) {
        items_.push_back({path, batch_of_item(state, path)});
      }
    }
  }
  bool holds(std::string_view path) const {
    return std::ranges::any_of(items_, [&](const Item& item) {
      const std::string_view loop = parent_path(item.path);
      if (!is_under(path, loop) || path == loop || is_under(path, item.path)) {
        return false;
      }
      const std::string_view rest = path.substr(loop.size() + 1);
      return item.batch.empty() || item.batch.contains(rest.substr(0, rest.find('/')));
    });
  }

 private:
  struct Item {
    std::string_view path;
    std::set<std::string, std::less<>> batch;  ///< only these ran beside it; empty: all items did
  };
  std::vector<Item> items_;
};

bool is_in_reserved(std::string_view path, std::string_view first) {
  return path.size() > first.size() && is_under(path, first);
}

/// What a rewind to a path forgets besides the results above it.
class Followers {
 public:
  Followers(const RunState& state, std::string_view path)
      : state_(state), path_(path), beside_(state, path) {
    const StepState* known = state.find_step(path);
    std::string_view placed = path;
    if (known != nullptr && known->attempts == 0) {  // settled by hand, before it ever began
      if (is_item(state, path)) {
        placed = parent_path(path);  // beside the others
      } else {
        settled_ = known->finished;  // no place in the order
      }
    }
    for (std::uint32_t i = 0; i < state.steps.size(); ++i) {
      const StepState& step = state.steps[i];
      if (is_under(step.path, placed) && step.attempts > 0) {
        first_ = std::min(first_, i);
      }
    }
  }

  bool holds(std::uint32_t index) const {
    const StepState& step = state_.steps[index];
    // This decides most steps of a long run, whose failure report asks several times.
    if (index < first_ && step.attempts > 0 && settled_ == 0 && !step.path.starts_with("undo/")) {
      return false;
    }
    if (is_under(step.path, path_)) {
      return true;
    }
    // An `on_fail` belongs to its session, which is over.
    if (step.attempts == 0 || is_in_reserved(step.path, "on_fail") || beside_.holds(step.path)) {
      return false;
    }
    if (is_in_reserved(step.path, "undo")) {
      return undoes_one(step.path);
    }
    return index > first_ || (settled_ != 0 && step.started > settled_);
  }

 private:
  /// "undo/a/b", or "undo/undo/a/b", goes with step "a/b" or "a".
  bool undoes_one(std::string_view path) const {
    std::string_view undone = path;
    while (is_in_reserved(undone, "undo")) {
      undone = undone.substr(undone.find('/') + 1);
    }
    for (; !undone.empty(); undone = parent_path(undone)) {
      const StepState* step = state_.find_step(undone);
      if (step != nullptr && holds(step->index)) {
        return true;
      }
    }
    return false;
  }

  const RunState& state_;
  std::string_view path_;
  Beside beside_;
  std::uint32_t first_ = std::numeric_limits<std::uint32_t>::max();
  Sequence settled_ = 0;
};

/// Returns the paths of the steps at, below and above `path`, and with `rewinds` of the later ones.
std::vector<std::string> paths_in_reach(const RunState& state, std::string_view path,
                                        bool rewinds) {
  const std::optional<Followers> followers =
      rewinds ? std::optional<Followers>(std::in_place, state, path) : std::nullopt;
  std::vector<std::string> forgotten;
  bool found = false;
  for (std::uint32_t i = 0; i < state.steps.size(); ++i) {
    const std::string& candidate = state.steps[i].path;
    found |= is_under(candidate, path);
    if (is_under(path, candidate) ||
        (followers ? followers->holds(i) : is_under(candidate, path))) {
      forgotten.push_back(candidate);
    }
  }
  if (!found) {
    refuse_step(state, path);
  }
  if (state.find_step(path) == nullptr) {
    forgotten.emplace_back(path);  // a prefix: what was recorded in its own scope
  }
  return forgotten;
}

bool is_decision(const StepState& step) {
  const bool is_question =
      step.kind == Kind::gate || step.kind == Kind::ask || step.kind == Kind::manual;
  return has_operator_decision(step) && !is_question;
}

std::vector<std::string> forgotten_paths(const RunState& state, std::string_view path,
                                         bool rewinds) {
  std::vector<std::string> paths = paths_in_reach(state, path, rewinds);
  const std::set<std::string_view> named{path};
  std::erase_if(paths,
                [&](const std::string& step) { return is_kept_by_decision(state, step, named); });
  return paths;
}

}  // namespace

std::string near_step(const RunState& state, std::string_view path) {
  std::vector<std::string> names;
  for (const StepState& step : state.steps) {
    names.push_back(typed_step(state, step.path));
  }
  return did_you_mean(path, names);
}

void refuse_step(const RunState& state, std::string_view path) {
  throw Error(Code::step_not_found,
              fmt::format("the run has no step \"{}\"{}", path, near_step(state, path)));
}

std::vector<std::string> forgotten_by_rerun(const RunState& state, std::string_view path,
                                            const std::vector<std::string>& reused) {
  std::vector<std::string> paths = forgotten_paths(state, path, false);
  std::erase_if(
      paths, [&](const std::string& step) { return is_reused_inside(state, step, path, reused); });
  return paths;
}

bool is_reused_inside(const RunState& state, std::string_view path, std::string_view outer,
                      const std::vector<std::string>& reused) {
  for (; path != outer && is_under(path, outer); path = parent_path(path)) {
    if (std::ranges::count(reused, path) > 0 ||
        records::kChangeOptions.find(state, path).value_or(ChangeOptions()).on_change == "reuse") {
      return true;
    }
  }
  return false;
}

std::vector<std::string> forgotten_by_rewind(const RunState& state, std::string_view path) {
  return forgotten_paths(state, path, true);
}

bool is_kept_by_decision(const RunState& state, std::string_view path,
                         const std::set<std::string_view>& named) {
  for (; !path.empty(); path = parent_path(path)) {
    const auto is_inside = [path](std::string_view name) { return is_under(name, path); };
    const StepState* step = state.find_step(path);
    if (step != nullptr && is_decision(*step) && std::ranges::none_of(named, is_inside)) {
      return true;
    }
  }
  return false;
}

std::vector<const StepState*> decisions_in_reach(const RunState& state, std::string_view path,
                                                 bool rewinds) {
  std::vector<const StepState*> steps;
  for (const std::string& reached : paths_in_reach(state, path, rewinds)) {
    if (const StepState* step = state.find_step(reached); step != nullptr && is_decision(*step)) {
      steps.push_back(step);
    }
  }
  return steps;
}

void reject_steps_below_decision(const RunState& state, const std::string& run,
                                 const std::vector<std::string>& paths) {
  for (const std::string& path : paths) {
    for (auto above = parent_path(path); !above.empty(); above = parent_path(above)) {
      const StepState* step = state.find_step(above);
      if (step == nullptr || !is_decision(*step) || std::ranges::count(paths, above) > 0) {
        continue;
      }
      const std::string outer = typed_step(state, above);
      const Answer rerun{"to run all of it again",
                         {CommandLine{"resume", run, {{"--rerun", outer}}}}};
      const Answer withdraw{"to withdraw that decision first",
                            {CommandLine{"mark", run, {{"--reason '...'"}}, outer, {"not-done"}}}};
      throw answered_error(
          Code::record_protected,
          fmt::format(R"("{}" cannot run, because "{}" is {}. Nothing was changed)",
                      typed_step(state, path), outer, decision_text(*step)),
          {state.finished ? rerun : withdraw});
    }
  }
}

std::string_view decision_text(const StepState& step) {
  return step.state == State::skipped ? "skipped"
         : step.state == State::ok    ? "marked done"
                                      : "marked failed";
}

}  // namespace runbook
