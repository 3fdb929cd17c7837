#include "engine/resume/resumption.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <utility>

#include "engine/advice/correction_plan.h"
#include "engine/advice/plan_answers.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"
#include "engine/lua/globals/targets.h"
#include "engine/resume/files/rerun_outputs.h"
#include "engine/resume/reverted_deployments.h"
#include "engine/resume/targets.h"
#include "engine/session/run_search.h"
#include "engine/session/run_services.h"
#include "engine/step/replay/changed_inputs.h"
#include "engine/step/replay/finished_work.h"
#include "engine/step/rotated_results.h"
#include "engine/store/run_cursor.h"

namespace runbook {
namespace {

Task<void> check_finished_work(CheckedRun& run) {
  Session& session = run.parts.session;
  if (has_begun_finally(session.state())) {
    run.after_work_check();
    co_return;
  }
  std::vector<OutdatedWork> findings;
  // A target that need not answer may have the deployments, unless it is a chain or a Safe, which
  // have a final check instead.
  const bool is_excused =
      std::ranges::any_of(run.globals.targets, [&run](const lua::Target& target) {
        return !target.final_check && lua::is_excused_target(run.globals, target.name);
      });
  co_await find_reverted_deployments(run.parts, is_excused, findings);
  co_await run.edits.compare();
  find_changed_inputs(session, findings);
  if (!findings.empty()) {
    run.edits.find_result_users();
  }
  resolve_outdated_work(session, std::move(findings));
  run.edits.warn();
  run.after_work_check();
}

constexpr Sequence kLongestRun = 5'000;

/// Returns the paths, with the items of each `each` and `parallel` as one: "fund the team (11 of
/// 12)". `lists`: how many items each of them has now. Only some of the items have been asked for
/// when this is told: the record has the others.
std::vector<std::string> kept_names(const RunState& state, const std::vector<std::uint32_t>& kept,
                                    const std::map<std::string, std::size_t>& lists) {
  std::vector<std::string> names;
  std::map<std::string_view, std::size_t> items;  // of a prefix: which name
  for (const std::uint32_t index : kept) {
    const StepState& step = state.steps[index];
    if (step.kind != Kind::item) {
      names.push_back(step.path);
      continue;
    }
    const std::string_view prefix = parent_path(step.path);
    if (items.try_emplace(prefix, names.size()).second) {
      names.emplace_back(prefix);
    }
  }
  std::map<std::string_view, std::size_t> done;
  for (const StepState& step : state.steps) {
    if (step.kind == Kind::item && has_result(step.state)) {
      ++done[parent_path(step.path)];
    }
  }
  for (const auto& [prefix, name] : items) {
    const auto list = lists.find(std::string(prefix));
    const std::size_t all = list == lists.end() ? done[prefix] : list->second;
    names[name] += done[prefix] < all ? fmt::format(" ({} of {})", done[prefix], all)
                                      : fmt::format(" ({})", all);
  }
  return names;
}

/// Returns a text for each call whose end is not recorded, whatever happened to its step.
std::vector<std::string> open_call_texts(const RunState& state) {
  std::vector<std::string> texts;
  for (const std::uint32_t index : state.open_calls) {
    texts.push_back(open_call_text(state.calls[index]));
  }
  return texts;
}

std::uint32_t next_attempt(const RunState& state, const std::string& step) {
  const StepState* known = state.find_step(step);
  return known == nullptr || known->kind == Kind::gate ? 0 : known->attempts + 1;
}

}  // namespace

std::optional<RunRow> last_successful_run(Store& store, const std::string& recipe) {
  return find_newest_run(
      store,
      {.states = states_of({RunPhase::ok}),
       .file_name = std::filesystem::path(recipe).filename().string()},
      [&recipe](const RunRow& row) { return row.recipe == recipe && row.head <= kLongestRun; });
}

Task<void> look_before_acting(CheckedRun& run, RunReporter& reporter) {
  EngineParts& parts = run.parts;
  if (parts.purpose == Purpose::run) {
    co_await find_services_again(parts);
  }
  co_await check_targets_again(run);
  if (parts.purpose != Purpose::run) {
    co_return;
  }
  co_await check_finished_work(run);
  co_await parts.journal.durable();  // what is shown is durable first
  const ReplayedSteps& replayed = parts.session.replayed;

  const RunState& state = parts.journal.state();
  const NextSession next = next_session(state);
  // Nested steps come first, because a long list is cut. The others are those that the recipe,
  // which may have been edited, has just replayed.
  std::vector<std::string> kept = next.nested_names(parts.loop.clock().now());
  std::ranges::move(kept_names(state, replayed.kept, replayed.lists), std::back_inserter(kept));
  const std::string step = next.innermost(replayed.next);
  // A failed command may have been corrected since, so only its recorded progress is worth a note.
  reporter.observer.resume({std::move(kept), run.changed_files, step, open_call_texts(state),
                            next.definite_notes, next_attempt(state, step)});
}

// Once a `finally` began to tear down, nothing need be there. What is wrong outside is no failure
// of the recipe.
Task<void> look_before_done(CheckedRun& run) {
  run.edits.check_new_results({});
  if (!has_begun_finally(run.parts.journal.state())) {
    check_last_rerun_outputs(run.parts.session);
  }
  if (!run.opened.resumed || !run.parts.session.is_replaying() ||
      has_begun_finally(run.parts.journal.state())) {
    co_return;
  }
  std::optional<Error> failure;  // a coroutine cannot wait inside a handler
  try {
    if (!run.globals.targets.empty()) {
      co_await find_services_again(run.parts);
      co_await check_targets_at_end(run);
    }
    co_await check_finished_work(run);
  } catch (const Error& error) {
    failure = error;
  }
  if (failure) {
    throw SessionStop(RunPhase::failed, *failure);
  }
}

Task<void> find_corrections_after_failure(CheckedRun& run, const RunReport& report) {
  Session& session = run.parts.session;
  const bool has_failed = report.phase == RunPhase::failed && report.error &&
                          report.error->code != Code::items_tolerated;
  if (has_failed && session.is_replaying() && !session.replayed.kept.empty() &&
      !has_begun_finally(session.state())) {
    std::vector<OutdatedWork> findings;
    co_await run.edits.compare();
    try {
      find_changed_inputs(session, findings);
    } catch (const SessionStop& stop) {  // it must not hide the failure, and stops the next resume
      session.notice(stop.error.message);
    }
    if (!findings.empty()) {
      run.edits.find_result_users();
      const CorrectionPlan plan = correction_plan(session.state());
      const auto reruns =
          std::ranges::count(plan, CorrectionEntry::Verdict::rerun, &CorrectionEntry::verdict);
      if (reruns > 0 && !next_question(plan)) {
        resolve_outdated_work(session, std::move(findings));
      }
    }
  }
}

void warn_of_rotated_parameters(const CheckedRun& run) {
  const Json& present = run.inputs.fingerprints;
  for (const auto& first : run.parts.journal.state().created.secrets.items()) {
    if (present.contains(first.key()) && present.at(first.key()) != first.value()) {
      warn_of_rotated_results(run.parts.session, first.key());
    }
  }
}

}  // namespace runbook
