#include "engine/cli/shared/dry_run.h"

#include <fmt/core.h>

#include "engine/base/text/shown_text.h"
#include "engine/cli/reference/definitions.h"
#include "engine/cli/shared/profile.h"
#include "engine/cli/shared/root_choice.h"
#include "engine/cli/shared/run_check.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/start/once_for.h"
#include "engine/plan/plan_json.h"
#include "engine/plan/plan_text.h"
#include "engine/plan/planner.h"
#include "engine/session/admission.h"
#include "engine/session/opened_run.h"
#include "engine/store/memory_store.h"
#include "engine/testing/served_mocks.h"
#include "engine/view/errors/failure_card.h"

namespace runbook {
namespace {

constexpr std::string_view kClearLine = "\r\x1b[K";

bool is_output(const Arguments& arguments, std::string_view format) {
  return arguments.has("output") && arguments.text("output") == format;
}

/// Returns the error, with the step that has it and the last lines that its command printed.
std::string plan_failure_text(Error error, const StateOption& state_option) {
  if (!error.path.empty()) {
    error.message = fmt::format("step \"{}\": {}", error.path, error.message);
  }
  if (error.detail.is_object()) {
    for (const Json& line : error.detail.value("lines", Json::array())) {
      error.message += "\n  " + value_text(line);
    }
  }
  return error_lines(error, state_option);
}

void print_plan(Context& context, Plan plan) {
  const Arguments& arguments = context.arguments;
  if (!is_output(arguments, "json")) {
    for (Notice& note : plan.notes) {
      note.text = context.state_option.text(note.text);
    }
  }
  if (is_output(arguments, "json")) {
    context.out.write(json_line(plan_json(plan)));
  } else if (is_output(arguments, "markdown")) {
    context.out.write(plan_markdown(plan, arguments.has("verbose")));
  } else if (!is_output(arguments, "quiet")) {
    const OutputFormat format =
        context.out.is_terminal() ? OutputFormat::tree : OutputFormat::plain;
    context.out.write(plan_text(plan, screen_style(arguments, format), arguments.has("verbose")));
  }
  if (plan.failure && plan.failure->error) {
    context.err.write(plan_failure_text(
        *plan.failure->error,
        context.state_option.for_run(plan.resumed_run, Continuation::repeat_command)));
  }
}

}  // namespace

std::vector<CommandParameter> with_plan_parameters(std::vector<CommandParameter> own) {
  using enum CommandParameter::Count;
  const std::initializer_list<CommandParameter> of_plans{
      {"--exit-code", "",
       "in a dry run, exit 0 if there is nothing to do, 4 if there are changes, and 5 if there are "
       "only unknowns",
       optional},
      {"--fork", "", "in a dry run, execute transactions on a local anvil fork of each chain",
       optional}};
  own.insert(own.end(), of_plans);
  return own;
}

void check_dry_run_options(const Arguments& arguments) {
  if (arguments.has("dry-run")) {
    for (const char* name : {"step", "until"}) {
      if (arguments.has(name)) {
        refuse(Code::usage, fmt::format("--{} cannot be used with --dry-run", name),
               fmt::format("remove --{}; a dry run lists all steps", name));
      }
    }
    return;
  }
  for (const char* name : {"exit-code", "fork"}) {
    if (arguments.has(name)) {
      refuse(Code::usage, fmt::format("--{} applies only to a dry run", name), "add --dry-run");
    }
  }
  if (is_output(arguments, "markdown")) {
    refuse(Code::usage, "--output markdown applies only to a dry run", "add --dry-run");
  }
}

int plan_new_run(Context& context) {
  const Arguments& arguments = context.arguments;
  const Project project = project_of(arguments);
  RunOptions options = session_options(arguments, project);
  options.recipe = find_recipe(project, std::filesystem::current_path(), arguments.text("recipe"),
                               context.modules);
  reject_ambiguous_root(arguments, options);
  const std::unique_ptr<Store> store =
      has_store(project) ? open_store(project, OpenMode::read_only) : make_memory_store();
  if (const std::optional<RunRow> own = existing_run_for(context, *store, options)) {
    if (static_cast<RunPhase>(own->state) == RunPhase::ok) {
      say_done_for(context, *store, *own);
      if (is_output(arguments, "json")) {
        Plan nothing;
        nothing.recipe = own->recipe;
        nothing.resumed_run = own->id;
        print_plan(context, nothing);
      }
      return 0;
    }
    go_on_with(options, project, *store, *own);
  } else if (arguments.has("continue")) {
    RunOptions new_run = options;
    if (store->shared() != nullptr && arguments.has("profile")) {  // it may set the lock
      choose_profile(context, *store, new_run);
    }
    const auto unfinished = find_run_to_continue(context.clock, *store, context.modules, new_run);
    if (unfinished && options.once_for.empty()) {
      go_on_with(options, project, *store, unfinished->run);
    } else if (unfinished) {
      context.err.write(fmt::format(
          "Run {} is unfinished and would be finished first. This plan is for the new run.\n",
          unfinished->run.id));
      options.beside_others = true;
    }
  }
  return report_plan(context, *store, std::move(options));
}

int report_plan(Context& context, Store& store, RunOptions options) {
  const Arguments& arguments = context.arguments;
  choose_profile(context, store, options);
  announce_project(context, options);
  std::unique_ptr<CallAnswers> mocks;
  if (arguments.has("mocks")) {
    mocks = testing::connect_to_mocks(options.state_folder);
    options.call_answers = mocks.get();
  }
  if (in_github()) {
    context.out.guard_commands();
    context.err.guard_commands();
  }
  enable_run_check(options, context);
  PlanRequest request{context.clock, store, context.modules, std::move(options),
                      arguments.has("fork")};
  request.annotations = checker_definitions;
  const bool shows_progress = output_format(Arguments(), true) == OutputFormat::tree;
  if (shows_progress) {
    request.on_step = [&context](const std::string& step) {
      const std::size_t room = context.err.size().columns / 2;
      context.err.write(fmt::format("{}planning: {}", kClearLine, one_line(step, room)));
    };
  }
  const Plan plan = make_plan(std::move(request));
  if (shows_progress) {
    context.err.write(kClearLine);
  }
  print_plan(context, plan);
  if (plan.failure) {
    return plan.failure->exit;
  }
  return arguments.has("exit-code") ? plan.drift_exit_code() : 0;
}

}  // namespace runbook
