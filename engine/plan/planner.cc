#include "engine/plan/planner.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/fs/temporary_directory.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/load.h"
#include "engine/journal/shared_rows.h"
#include "engine/journal/shown_step.h"
#include "engine/operator/typed_secrets.h"
#include "engine/plan/command_input.h"
#include "engine/plan/plan_session.h"
#include "engine/plan/unreached_calls.h"
#include "engine/resume/resumption.h"
#include "engine/resume/run_rewind.h"
#include "engine/session/admission.h"
#include "engine/session/mocked_run.h"
#include "engine/session/recipe_lock.h"
#include "engine/session/repeated_command.h"
#include "engine/session/run_reporter.h"
#include "engine/session/store_secrets.h"
#include "engine/step/masked_diff.h"
#include "engine/store/driver_text.h"
#include "engine/store/memory_store.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

/// Collects what a session says outside the recipe's steps.
class PlanObserver final : public RunObserver {
 public:
  PlanObserver(const PlanRequest& request, DryRun& dry_run, Plan& plan)
      : request_(request), dry_run_(dry_run), plan_(plan) {}

  void event(const Event& event, const RunState& state) override {
    if (request_.on_step && std::holds_alternative<event::StepStarted>(event.payload)) {
      request_.on_step(redactor->redact(shown_step(state, event.step)));
    }
  }
  void notice(const Sentence& sentence) override { plan_.notes.push_back(Notice::note(sentence)); }
  void report(const Notice& notice, bool /*is_essential*/) override {
    plan_.notes.push_back(notice);
  }
  void log(const std::string& step, const std::string& line) override {
    dry_run_.add(log_item(step, line));
  }

 private:
  const PlanRequest& request_;
  DryRun& dry_run_;
  Plan& plan_;
};

/// Throws Error if a real resume of the run would not execute its recipe now.
void require_resumable(Store& store, const RunOptions& options) {
  const std::string& run = options.run;
  if (const Driver driver = store.driver_of(run); driver.pid != 0) {
    refuse_with_advice(
        Code::run_locked,
        fmt::format("run {} is executing ({}), so it cannot be planned", run, driver_text(driver)),
        format_advice("follow it: {}", CommandLine{"logs", run, {{"-f"}}}));
  }
  check_mocks(store, run, options.call_answers != nullptr, "resume");
  if (options.purpose == Purpose::undo) {
    return;
  }
  const RunState state = read_run_state(store, run);
  check_reruns(state, run, options.rerun);
  if (state.cancel) {
    refuse_with_advice(
        Code::run_finished,
        fmt::format("run {} is {}cancelled, and a dry run does not plan finally steps", run,
                    state.finished ? "" : "being "),
        state.finished ? format_advice("to repeat them, remove --dry-run")
                       : format_advice("finish the cancel: {}", CommandLine{"cancel", run}));
  }
}

/// Returns a store in memory with the project state, and with the journal of `run` if it is given.
std::unique_ptr<Store> copy_for_plan(Store& store, const std::string& run) {
  std::unique_ptr<Store> copy = make_memory_store(&store);
  Append append{.run = run, .state = store.list_state("")};
  StateCheck check;
  for (const StateEntry& entry : append.state) {
    check.check(store, entry);
  }
  if (!run.empty()) {
    if (SharedStore* shared = store.shared(); shared != nullptr && !shared->keys().empty()) {
      shared->fetch_files(
          run);  // the plan reads kept secrets and saved plans from the run's directory
    }
    RunRow row = store.find_run(run).value();
    append.head_hash = row.head_hash;
    store.read_events(run, 0,
                      [&append](StoredEvent& event) { append.events.push_back(std::move(event)); });
    row.head = 0;
    copy->create_run(row);
  }
  copy->append(append);
  return copy;
}

/// Notes an unfinished run that would block the real one.
void note_conflict(Store& store, const RunOptions& options, const RunRow& planned, Plan& plan) {
  const Admission asked{.run = planned,
                        .alone_of_recipe = options.run.empty() && !options.beside_others};
  if (const std::optional<Rival> rival = find_rival(store, options.project(), asked)) {
    plan.notes.push_back(Notice::note(format_sentence(
        "The unfinished run {} would block this run. To see its remaining steps: {}", rival->run.id,
        CommandLine{"resume", rival->run.id, {{"--dry-run"}}})));
  }
}

void run_recipe_as_plan(const RunContext& context, PlanRequest& request, Plan& plan) {
  RunOptions& options = request.options;
  const auto open_existing = options.purpose == Purpose::undo ? open_record : open_run;
  OpenedRun opened =
      options.run.empty() ? begin_run(context, options) : open_existing(context, options, nullptr);
  note_conflict(request.store, options, context.store.find_run(opened.id).value(), plan);
  mask_store_secrets(request.store.shared(), *opened.vault, *context.reporter.observer.redactor);
  if (opened.resumed) {
    add_kept_secrets(*opened.vault, options.state_folder / "runs" / opened.id);
  }
  CheckedRun run(context, options, std::move(opened));
  run.take_inputs(context.reporter);
  if (options.purpose == Purpose::run && !options.run.empty()) {
    options.shows_null = run.parts.journal.state().old_rules.shows_mentioned_null;
    options.check_recipe(options);
  }
  plan.parameters = recordable(run.parts.vault, run.inputs.values);
  for (const std::string& notice : run.inputs.path_notices) {
    plan.notes.push_back(Notice::note(notice));
  }
  for (const Sentence& notice : run.inputs.notices) {
    plan.notes.push_back(Notice::note(notice));
  }
  run_plan_session(context, options, run, request.store.shared(), plan);
}

/// Lists the steps of the last successful run that an incomplete plan did not get to.
void add_steps_not_reached(Store& store, Plan& plan) {
  const std::optional<RunRow> row = last_successful_run(store, plan.recipe);
  const std::optional<RunState> last = row ? read_intact_run_state(store, row->id) : std::nullopt;
  if (!last) {
    return;
  }
  std::set<std::string_view> reached;
  for (const PlanStep& step : plan.steps) {
    reached.insert(step.path);
  }
  for (const StepState& step : last->steps) {
    if (has_result(step.state) && !is_ending(step.path) && !reached.contains(step.path)) {
      plan.not_reached.push_back(step.path);
    }
  }
  plan.last_run = row->id;
}

PlanItem masked_item(PlanItem item, const Redactor& redactor) {
  for (std::string* text : {&item.step, &item.text, &item.preview.note, &item.prompt}) {
    *text = redactor.redact(*text);
  }
  for (ObjectChange& change : item.changes) {
    change.name = redactor.redact(change.name);
  }
  item.preview.differences.clear();
  item.preview.text.clear();
  item.options = redactor.redact(item.options);
  item.shown = redactor.redact(item.shown);
  return item;
}

/// Keeps the items of each step together, although concurrent steps add theirs in turns. An item
/// that follows a nested step stays after it.
std::vector<const PlanItem*> in_recipe_order(const DryRun& dry_run, const Plan& plan) {
  std::map<std::string_view, std::size_t> ranks;
  for (const PlanStep& step : plan.steps) {
    ranks.emplace(step.path, ranks.size() + 1);
  }
  std::map<std::string_view, std::size_t> latest;  // by step: the highest rank in it or below it
  std::vector<std::pair<std::size_t, const PlanItem*>> ranked;
  for (const PlanItem& item : dry_run.items()) {
    std::size_t rank = std::max(ranks[item.step], latest[item.step]);
    if (rank == 0) {  // a called recipe that has no items yet
      rank = latest[""];
    }
    for (std::string_view above = item.step; !above.empty();) {
      above = parent_path(above);
      latest[above] = std::max(latest[above], rank);
    }
    ranked.emplace_back(rank, &item);
  }
  std::ranges::stable_sort(ranked, {}, &std::pair<std::size_t, const PlanItem*>::first);
  std::vector<const PlanItem*> items;
  items.reserve(ranked.size());
  for (const auto& [rank, item] : ranked) {
    items.push_back(item);
  }
  return items;
}

void add_difference_to_entry(const Difference& difference, const Redactor& redactor,
                             PlanEntry& entry) {
  constexpr std::size_t kMostShownLines = 10;
  const std::vector<std::string> lines = masked_diff(difference, redactor);
  entry.diff.insert(entry.diff.end(), lines.begin(), lines.end());

  const std::string name = redactor.redact(difference.name);
  const bool is_new = difference.before.empty();
  const std::string& content = is_new ? difference.after : difference.before;
  const auto count = static_cast<std::size_t>(std::ranges::count(content, '\n')) +
                     (content.ends_with('\n') ? 0U : 1U);
  const auto change = std::ranges::find(entry.item.changes, name, &ObjectChange::name);
  const bool is_object = change != entry.item.changes.end();
  if (is_object && change->action != ObjectChange::Action::replace) {
    entry.omitted.push_back({name, change->action == ObjectChange::Action::create, 0});
  } else if (!is_object && (is_new || difference.after.empty()) && count > kMostShownLines &&
             lines.size() > kMostShownLines) {
    entry.omitted.push_back({name, is_new, count});
  } else {
    entry.short_diff.insert(entry.short_diff.end(), lines.begin(), lines.end());
  }
}

/// Runs last, when the redactor knows every secret of the run.
void add_entries_and_mask(const DryRun& dry_run, const Redactor& redactor, Plan& plan) {
  for (const PlanItem* item : in_recipe_order(dry_run, plan)) {
    const bool is_stale = item->type == PlanItem::Type::stale_read;
    const bool is_caveat = is_stale || item->type == PlanItem::Type::unknown_value;
    if ((is_caveat && dry_run.is_abandoned(item->step)) ||
        (is_stale && dry_run.has_used_unknown(item->step))) {
      continue;  // the step counts once
    }
    PlanEntry& entry = plan.entries.emplace_back(PlanEntry{masked_item(*item, redactor), {}});
    add_command_input(redactor, entry);
    for (const Difference& difference : item->preview.differences) {
      add_difference_to_entry(difference, redactor, entry);
    }
  }
  plan.parameters = redactor.redact(plan.parameters);
  plan.assumption = redactor.redact(dry_run.assumption());
  for (const auto& [key, note] : dry_run.simulation.notes) {
    plan.notes.push_back(Notice::note(ForeignText{note}));
  }
  for (const auto& [key, note] : dry_run.simulation.partial_notes) {
    plan.partial_notes[redactor.redact(dry_run.simulation.notes.at(key))] = redactor.redact(note);
  }
  for (Notice& note : plan.notes) {
    note.text = redacted(redactor, note.text + std::exchange(note.details, {}));
  }
  if (plan.stop) {
    plan.stop = masked_item(*plan.stop, redactor);
  }
  if (plan.failure && plan.failure->error) {
    plan.failure->error = Error::from_json(redactor.redact(plan.failure->error->to_json()));
  }
}

}  // namespace

Plan make_plan(PlanRequest request) {
  RunOptions& options = request.options;
  if (!options.run.empty()) {
    require_resumable(request.store, options);
  }
  const std::unique_ptr<Store> copy = copy_for_plan(request.store, options.run);
  if (!options.from.empty()) {
    append_directly(
        *copy, options.run, request.clock,
        {{.payload = rewind_event(read_run_state(*copy, options.run), options.run, options.from)}});
  }
  const TemporaryDirectory scratch("runbook-plan");
  DryRun dry_run(scratch.path());
  dry_run.simulation.forks = request.forks;
  options.dry_run = &dry_run;

  Plan plan{.recipe = options.recorded_recipe(), .resumed_run = options.run};
  plan.is_undo = options.purpose == Purpose::undo;
  PlanObserver observer(request, dry_run, plan);
  RunReporter reporter(observer);
  const JournalHooks no_hooks;
  const RunContext context{request.clock, *copy,    request.modules,
                           reporter,      no_hooks, Journal::Writer::on_loop};
  try {
    run_recipe_as_plan(context, request, plan);
  } catch (const LockNotFound& not_found) {
    plan.failure = not_found.report;
  } catch (const Error& error) {
    const int exit = code_info(error.code).exit;
    plan.failure = RunReport{.exit = exit == 1 ? 3 : exit, .error = error};
  }
  // Without --from, a text's `runbook resume` is shown as "repeat the command".
  if (plan.failure && plan.failure->error &&
      (!options.from.empty() || current_decision(*plan.failure->error) != nullptr)) {
    complete_rejection(*plan.failure->error, options);
  }
  add_entries_and_mask(dry_run, *observer.redactor, plan);
  if (plan.is_incomplete() && !plan.failure && !plan.is_undo) {
    add_steps_not_reached(request.store, plan);
    if (request.annotations) {
      add_unreached_calls(request, *observer.redactor, plan);
    }
  }
  return plan;
}

}  // namespace runbook
