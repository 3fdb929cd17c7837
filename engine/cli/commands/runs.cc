// runbook runs: the runs of the project, the newest first.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <set>

#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/suggestion.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cluster/schedule_history.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/session/run_parameters.h"
#include "engine/session/run_search.h"
#include "engine/store/lost_events.h"
#include "engine/store/run_cursor.h"
#include "engine/view/answered_question.h"
#include "engine/view/errors/stop_reason.h"
#include "engine/view/run_json.h"
#include "engine/view/schedule_table.h"

namespace runbook {

namespace {

/// Each costs a query, so only the newest unfinished runs show their parameters.
constexpr int kRunsWithParameters = 20;

/// A run and the pid of who drives it, 0 if nobody does.
struct RunEntry {
  RunRow row;
  int driver = 0;
};

constexpr std::array<std::pair<const char*, RunPhase>, 4> kStates = {
    {{"failed", RunPhase::failed},
     {"waiting", RunPhase::waiting},
     {"unknown", RunPhase::unknown},
     {"running", RunPhase::running}}};

/// Returns what the line of a run adds to its state; usually nothing.
std::string remark_on(const Arguments& arguments, const Project& project, Store& store,
                      const RunEntry& listed) {
  if (row_phase(listed.row, listed.driver) != RunPhase::waiting) {
    return arguments.has("failed") ? listed_failure(store, listed.row) : std::string();
  }
  const RunState state = read_intact_run_state(store, listed.row.id).value_or(RunState());
  std::string waits = waits_summary(suspended_waits(state));
  if (!waits.empty()) {
    waits = secret_name_redactor(project, listed.row.id, state)->redact(waits);
  }
  std::string remark = waits;
  for (const auto& [path, question] : state.questions) {
    const StepState* step = state.find_step(path);
    if (step == nullptr || step->state != State::waiting) {
      continue;
    }
    if (!question.answer) {
      return waits;  // it still waits for a person
    }
    remark = answered_text(state, *step);
  }
  return !remark.empty() && find_lost_events(store, listed.row.id)
             ? "the database has lost events of this run"
             : remark;
}

/// In one of the states that were asked for; in any, if none was.
bool has_wanted_state(const Arguments& arguments, Store& store, const RunEntry& listed) {
  if (arguments.has("failed") && !listed_failure(store, listed.row).empty()) {
    return true;
  }
  bool any = true;
  for (const auto& [option, phase] : kStates) {
    if (arguments.has(option)) {
      any = false;
      if (row_phase(listed.row, listed.driver) == phase) {
        return true;
      }
    }
  }
  return any;
}

/// Returns the recorded states in which a wanted run can be; empty for all.
std::vector<int> candidate_states(const Arguments& arguments) {
  std::vector<int> states = arguments.has("running") ? unfinished_states() : std::vector<int>();
  for (const auto& [option, phase] : kStates) {
    if (arguments.has(option)) {
      states.push_back(static_cast<int>(phase));
    }
  }
  if (arguments.has("failed")) {
    states.push_back(static_cast<int>(RunPhase::cancelled));
    states.push_back(static_cast<int>(RunPhase::running));  // a rejected tick
    states.push_back(static_cast<int>(RunPhase::unknown));  // a replay conflict
  }
  return states;
}

void check_recipe(Store& store, const Project& project, const std::string& recipe) {
  const auto is_meant = recipe_name_test(project, recipe);
  std::vector<std::string> known;
  std::set<std::string> seen;
  RunCursor rows(store, {});
  while (const RunRow* row = rows.next()) {
    if (is_meant(*row)) {
      return;
    }
    for (const std::string* name : {&row->recipe, &row->name}) {
      if (seen.insert(*name).second) {
        known.push_back(*name);
      }
    }
  }
  throw Error(Code::run_not_found, fmt::format("no runs found for recipe \"{}\"{}", recipe,
                                               did_you_mean(recipe, known)));
}

Timestamp listed_since(const Context& context) {
  const Arguments& arguments = context.arguments;
  return arguments.has("since")
             ? context.clock.now() - parse_duration(arguments.text("since")).count()
             : 0;
}

/// For --failed: the ticks that were skipped, or failed before they had a run.
std::string missed_tick_section(const Context& context, Store& store, const Project& project) {
  const Arguments& arguments = context.arguments;
  if (!arguments.has("failed")) {
    return {};
  }
  std::vector<Tick> ticks = ticks_without_run(store, {}, context.clock.now());
  std::erase_if(ticks, [&](const Tick& tick) {
    RunRow row;
    row.recipe = tick.recipe;
    return tick.state == "queued" || tick.time < listed_since(context) ||
           (arguments.has("recipe") && !is_of_recipe(project, row, arguments.text("recipe")));
  });
  return ticks.empty() ? "" : "Ticks without a run\n" + tick_lines(ticks_json(ticks));
}

/// Calls `visit` for each wanted run, the newest first, until stdout is closed.
void visit_wanted_runs(Context& context, Store& store, const Project& project,
                       const std::function<void(const RunEntry&)>& visit) {
  const Arguments& arguments = context.arguments;
  const std::string recipe = arguments.has("recipe") ? arguments.text("recipe") : "";
  if (!recipe.empty()) {
    check_recipe(store, project, recipe);
  }
  const auto is_meant = recipe_name_test(project, recipe);
  const Timestamp since = listed_since(context);
  RunCursor rows(store, {.states = candidate_states(arguments)});
  for (const RunRow* row = rows.next(); row != nullptr && context.out.failure() == 0;
       row = rows.next()) {
    if (row->updated < since || !(recipe.empty() || is_meant(*row))) {
      continue;
    }
    const RunEntry listed{*row, listed_driver(store, *row)};
    if (has_wanted_state(arguments, store, listed)) {
      visit(listed);
    }
  }
}

/// What is known of a run whose journal is damaged.
RunState state_of_row(const RunRow& row) {
  RunState state;
  state.created.recipe = row.recipe;
  if (!row.once_for.empty()) {
    state.created.once_for = row.once_for;
  }
  state.created_time = row.created;
  state.updated = row.updated;
  state.phase = row_phase(row, 0);
  state.exit = row.exit;
  return state;
}

std::string as_json(Context& context, Store& store, const Project& project) {
  OrderedJson list = OrderedJson::array();
  visit_wanted_runs(context, store, project, [&](const RunEntry& listed) {
    RunFacts facts;
    facts.row = listed.row;
    facts.driver = listed.driver;
    facts.now = context.clock.now();
    const std::optional<RunState> state = read_intact_run_state(store, listed.row.id);
    list.push_back(run_head_json(state ? *state : state_of_row(listed.row), facts));
  });
  return list.dump() + "\n";
}

int runs(Context& context) {
  const OutputFormat format = output_format(context.arguments, false);
  const Project project = existing_project(context.arguments);
  const std::unique_ptr<Store> store = open_store(project, OpenMode::read_only);
  const std::string missed = missed_tick_section(context, *store, project);
  if (format == OutputFormat::json) {
    context.out.write(as_json(context, *store, project));
    context.err.write(missed);  // scripts expect only runs in the list
    return 0;
  }
  bool has_runs = false;
  int described = 0;
  visit_wanted_runs(context, *store, project, [&](const RunEntry& listed) {
    has_runs = true;
    std::string line = run_line(*store, listed.row, listed.driver, context.clock.now(), "");
    if (is_unfinished(listed.row) && ++described <= kRunsWithParameters) {
      const std::string parameters = distinct_parameters(*store, listed.row.id);
      line.insert(line.size() - 1, parameters.empty() ? "" : "  " + parameters);
    }
    if (const std::string remark = remark_on(context.arguments, project, *store, listed);
        !remark.empty()) {
      line.insert(line.size() - 1, fmt::format("  ({})", remark));
    }
    context.out.write(line);
  });
  context.out.write(missed);
  if (!has_runs && missed.empty()) {
    context.err.write("no matching runs\n");
  }
  return 0;
}

}  // namespace

Command runs_command() {
  using enum CommandParameter::Count;
  return {
      "Inspect",
      "runs",
      "list the project's runs",
      {{"--failed", "",
        "only failed runs, including runs cancelled because of an error or blocked by a replay "
        "conflict, and skipped ticks",
        optional},
       {"--waiting", "", "only runs that are waiting for operator input or a condition", optional},
       {"--unknown", "", "only runs with an unknown outcome", optional},
       {"--running", "", "only runs that are currently executing", optional},
       {"--recipe", "RECIPE", "only runs of this recipe", optional},
       {"--since", "DURATION", "only runs that were active within this period, such as 7d",
        optional},
       kOutputParameter,
       kStateParameter},
      runs};
}

}  // namespace runbook
