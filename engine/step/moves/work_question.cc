#include "engine/step/moves/work_question.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/fs/installed.h"
#include "engine/base/path.h"
#include "engine/journal/decided_calls.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/given_up.h"
#include "engine/journal/loops/dropped_items.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/work_records.h"
#include "engine/journal/rewind.h"
#include "engine/step/moves/likely_renames.h"
#include "engine/step/moves/work_accounting.h"
#include "engine/step/moves/work_status.h"
#include "engine/step/step_events.h"

namespace runbook {
namespace {

using MissingSteps = std::vector<const StepState*>;

/// A question's message names so many entries, and its commands answer so many. The next question
/// has the others.
constexpr std::size_t kNamedEntries = 10;
constexpr std::size_t kAnsweredEntries = 200;

std::string repetition_text(const RunState& state, const std::string& acting,
                            const CallState& call) {
  std::string text =
      fmt::format(R"(step "{}" is about to repeat a call that "{}" {}: {})", acting, call.step,
                  call.end == CallState::End::ok ? "made" : "may have made", described_call(call));
  if (const StepState* decided = decision_instead_of_result(state, call)) {
    text += fmt::format(". Step \"{}\" was {}; with --same, that applies to the whole new step",
                        decided->path, decision_text(*decided));
  }
  return text;
}

/// Lets the answer --same say that it ends the new step.
void add_decision(Json& detail, const RunState& state, const CallState* call) {
  const StepState* decided = call == nullptr ? nullptr : decision_instead_of_result(state, *call);
  if (decided != nullptr) {
    detail["decision"] = decision_text(*decided);
  }
}

std::string entry_text(const RunState& state, const std::string& path) {
  const StepState* step = state.find_step(path);
  std::string remark;
  if (step != nullptr && has_operator_decision(*step)) {
    remark = fmt::format("{}{}", decision_text(*step), step->attempts == 0 ? " in advance" : "");
  } else if (!undecided_calls_under(state, path).empty()) {
    remark = "has an open call";
  } else if (step != nullptr && !has_result(step->state)) {
    remark = "did not finish";
  }
  return fmt::format("\"{}\"{}", path, remark.empty() ? "" : " (" + remark + ")");
}

std::string entries_text(const RunState& state, const std::vector<std::string>& entries) {
  std::string text;
  for (std::size_t index = 0; index < std::min(entries.size(), kNamedEntries); ++index) {
    text += (index == 0 ? "" : ", ") + entry_text(state, entries[index]);
  }
  return entries.size() <= kNamedEntries
             ? text
             : fmt::format("{} and {} more", text, entries.size() - kNamedEntries);
}

class WorkQuestion {
 public:
  WorkQuestion(Session& session, WorkAccounting& work, std::string acting, MissingSteps missing)
      : session_(session),
        state_(session.state()),
        acting_(std::move(acting)),
        missing_(std::move(missing)),
        likely_(session, work.expected()),
        renames_(likely_.find(missing_)) {}

  /// Returns whether it has applied a bare --same.
  bool apply_same() {
    const std::vector<std::string>& same = state_.said_same;
    for (const Rename& rename : renames_) {
      if (std::ranges::count(same, rename.to) > 0) {
        transfer_work(session_, rename, false);
        return true;
      }
    }
    std::set<std::string> unused;
    for (const std::string& name : same) {
      const Sequence used = records::kTransferred.find(state_, name).value_or(0);
      if (likely_.is_new_path(name) &&
          (used == 0 || was_edited_between(state_, used, state_.last + 1))) {
        unused.insert(name);
      }
    }
    const std::vector<std::string> old = roots();
    if (unused.size() != 1 || old.size() != 1 || *unused.begin() == old.front()) {
      return false;
    }
    transfer_work(session_, {*unused.begin(), old.front()}, false);
    return true;
  }

  void answer_or_ask(const CallState* equal) {
    if (equal == nullptr) {
      if (!apply_same()) {
        ask(std::nullopt, "");
      }
      return;
    }
    const Rename exact{acting_, equal->step};
    const Rename wide = likely_.widened(exact);
    if (!is_named(state_.said_same, acting_)) {
      ask(wide, repetition_text(state_, acting_, *equal), equal);
    }
    const bool is_wide =
        is_named(state_.said_same, wide.to) || decided_ancestor(state_, exact.from) != nullptr;
    transfer_work(session_, is_wide ? wide : exact, true);
  }

  /// `by_call` is the rename that `evidence`, an equal call, suggests.
  [[noreturn]] void ask(const std::optional<Rename>& by_call, const std::string& evidence,
                        const CallState* equal = nullptr) const {
    std::vector<std::string> entries = roots();
    const std::string list = entries_text(state_, entries);
    entries.resize(std::min(entries.size(), kAnsweredEntries));
    Json detail{{"missing", entries}, {"same", Json::array()}, {"open", Json::array()}};
    for (const StepState* step : missing_) {
      if (!state_.open_calls_of(step->path).empty() &&
          !undecided_calls_under(state_, step->path).empty()) {
        detail["open"].push_back(step->path);
      }
    }
    for (const Rename& rename : renames_) {
      const auto overlaps = [](const std::string& one, const std::string& other) {
        return is_under(one, other) || is_under(other, one);
      };
      if (detail["same"].size() < kAnsweredEntries &&
          !(by_call &&
            (overlaps(rename.from, by_call->from) || overlaps(rename.to, by_call->to)))) {
        detail["same"].push_back(rename.to + "=" + rename.from);
      }
    }
    if (by_call) {
      detail["step"] = by_call->to;
      detail["renamed_from"] = by_call->from;
      add_decision(detail, state_, equal);
    }
    const std::filesystem::path root = state_.created.root;
    if (is_installed((root / find_named_file(root, state_.created.recipe)).lexically_normal())) {
      detail["is_installed"] = true;
    }
    std::string message = evidence;
    if (!entries.empty()) {
      message = fmt::format("the run has recorded work that the recipe does not request: {}{}",
                            list, evidence.empty() ? "" : "; " + evidence);
    }
    Error question(Code::step_renamed, std::move(message), {}, std::move(detail));
    question.effect = EffectDone::none;
    stop_at(acting_.empty() ? entries.front() : acting_, std::move(question));
  }

 private:
  std::vector<std::string> roots() const {
    std::vector<std::string> paths;
    for (const StepState* step : missing_) {
      if (paths.empty() || !is_under(step->path, paths.back())) {
        paths.emplace_back(likely_.missing_root(step->path));
      }
    }
    return paths;
  }

  Session& session_;
  const RunState& state_;
  const std::string acting_;
  const MissingSteps missing_;  ///< in the order of their paths
  const LikelyRenames likely_;
  const std::vector<Rename> renames_;
};

bool may_act_anyway(const Session& session, const std::string& acting) {
  return session.settings.replay_only || is_ending(acting) ||
         is_named(session.state().said_new, acting);
}

/// Returns whether --accept-new has dismissed the work.
bool dismiss_all(Session& session, const MissingSteps& missing) {
  if (session.settings.accept_new) {
    for (const StepState* step : missing) {
      set_work_status(session, *step, records::kRemovedWork);
    }
  }
  return session.settings.accept_new;
}

bool has_new_step_before_finished_one(const RunState& state, const ExpectedRequests& expected) {
  std::vector<const ExpectedRequest*> added;  // the first of them, and the first outside an item
  for (const ExpectedRequest& request : expected.all()) {
    const StepState* step = state.find_step(request.path);
    const auto precedes = [&request](const ExpectedRequest* earlier) {
      return !is_under(request.path, earlier->path) && !(earlier->is_in_item && request.is_in_item);
    };
    if (step != nullptr && step->state == State::ok && std::ranges::any_of(added, precedes)) {
      return true;
    }
    const bool is_new = (step == nullptr || step->is_moved) && request.renamed_from.empty();
    if (is_new && !request.is_scope && (added.empty() || added.back()->is_in_item)) {
      added.resize(std::min<std::size_t>(added.size(), 1));
      added.push_back(&request);
    }
  }
  return false;
}

/// Both evaluations have the present results, and give a list that a call supplies its recorded
/// items. So they differ only if the recipe itself no longer has the item.
bool was_deleted_by_edit(const Session& session, const StepState& item) {
  const auto has_item = [&item](const LookAhead& version) {
    return ExpectedRequests(version, {item.path}).find(item.path) != nullptr;
  };
  return was_edited_between(session.state(), item.started, session.state().last + 1) &&
         !has_item(session.look_ahead) &&
         (!session.look_back || has_item(session.look_back(item.started)));
}

}  // namespace

bool ask_about_missing_work(Session& session, const std::string& acting, const CallState* equal) {
  if (may_act_anyway(session, acting)) {
    return false;
  }
  WorkAccounting& work = WorkAccounting::of(session);
  MissingSteps missing = work.find(acting);
  if ((missing.empty() && equal == nullptr) || dismiss_all(session, missing)) {
    work.record_if_complete();
    return false;
  }
  WorkQuestion(session, work, acting, std::move(missing)).answer_or_ask(equal);
  return true;
}

void ask_about_unused_same(Session& session, const std::string& acting) {
  const RunState& state = session.state();
  const auto name = std::ranges::find_if(state.said_same, [&](const std::string& same) {
    return is_under(acting, same) && !records::kTransferred.exists(state, same);
  });
  if (name == state.said_same.end() || may_act_anyway(session, acting)) {
    return;
  }
  std::vector<std::string> decided;
  for (const StepState& step : state.steps) {
    if (is_advance_decision(step) && !step.is_moved && !is_under(step.path, *name)) {
      decided.push_back(step.path);
    }
  }
  if (!decided.empty()) {
    Error question(Code::step_renamed,
                   fmt::format(R"(--same does not say which step "{}" replaces. It may be {})",
                               *name, entries_text(state, decided)),
                   {}, Json{{"missing", Json::array()}, {"step", *name}});
    question.effect = EffectDone::none;
    stop_at(acting, std::move(question));
  }
}

void ask_about_work_at_end(Session& session) {
  WorkAccounting& work = WorkAccounting::of(session);
  for (;;) {
    MissingSteps missing = work.find("");
    for (const StepState* item : dropped_items(session.state(), session.view)) {
      if (!has_work_status(session.state(), *item, records::kRemovedWork) &&
          std::ranges::count(missing, item) == 0 && !was_deleted_by_edit(session, *item)) {
        missing.push_back(item);
      }
    }
    if (missing.empty() || dismiss_all(session, missing)) {
      return;
    }
    std::ranges::sort(missing, [](const StepState* one, const StepState* other) {
      return PathOrder()(one->path, other->path);
    });
    WorkQuestion(session, work, "", std::move(missing)).answer_or_ask(nullptr);
  }
}

// These searches use a copy, because the finished steps have not been compared with the edit yet.

bool ask_before_inserted_step(Session& session, const std::string& next) {
  if (session.settings.accept_new || may_act_anyway(session, next) ||
      !WorkAccounting::of(session).has_pending("")) {
    return false;
  }
  WorkAccounting work = WorkAccounting::of(session);
  MissingSteps missing = work.find(next);
  if (missing.empty() || !has_new_step_before_finished_one(session.state(), work.expected())) {
    return false;
  }
  WorkQuestion(session, work, next, std::move(missing)).answer_or_ask(nullptr);
  return true;
}

void ask_about_renamed_call(Session& session, const std::string& path,
                            const std::function<bool(std::string_view old)>& is_equal_call) {
  if (session.settings.accept_new || may_act_anyway(session, path) ||
      !WorkAccounting::of(session).has_pending("")) {
    return;
  }
  WorkAccounting work = WorkAccounting::of(session);
  const MissingSteps missing = work.find(path);
  for (const StepState* step : missing) {
    for (std::string_view old = parent_path(step->path);
         !old.empty() && !session.view.scopes.contains(old); old = parent_path(old)) {
      if (!is_equal_call(old) || work.expected().find(old) != nullptr) {
        continue;
      }
      const Rename rename{path, std::string(old)};
      if (!is_named(session.state().said_same, path)) {
        WorkQuestion(session, work, path, missing)
            .ask(rename,
                 fmt::format(R"("{}" calls the same recipe with the same parameters as "{}")", path,
                             old));
      }
      transfer_work(session, rename, true);
      return;
    }
  }
}

void apply_clear_renames(Session& session, const std::string& next) {
  for (bool has_applied = !session.state().said_same.empty(); has_applied;) {
    WorkAccounting work = WorkAccounting::of(session);
    MissingSteps missing = work.find(next);
    has_applied =
        !missing.empty() && WorkQuestion(session, work, next, std::move(missing)).apply_same();
  }
}

Error moved_call_question(const RunState& state, const std::string& acting, const CallState& call) {
  Error question(Code::step_renamed, repetition_text(state, acting, call),
                 "the recipe was edited, and that step may no longer make the call",
                 Json{{"step", acting}, {"renamed_from", call.step}, {"moved_call", true}});
  add_decision(question.detail, state, &call);
  question.effect = EffectDone::none;
  return question;
}

}  // namespace runbook
