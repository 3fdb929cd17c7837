// runbook logs [-f] [RUN] [STEP]: what the commands of steps printed.

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <thread>
#include <utility>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/cli/commands/log_follower.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/named_step.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/journal/load.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/submission.h"
#include "engine/step/step_log.h"

namespace runbook {

namespace fs = std::filesystem;

namespace {

constexpr std::chrono::milliseconds kLookEvery{100};
constexpr std::chrono::milliseconds kSharedLookEvery{250};

fs::path log_of(const fs::path& logs, const StepState& step, std::uint32_t attempt) {
  return logs / step_log_name(step.index + 1, step.path, attempt);
}

std::uint32_t wanted_attempt(const Arguments& arguments, const StepState& step,
                             const std::string& name) {
  if (!arguments.has("attempt")) {
    return step.attempts;
  }
  const std::string& text = arguments.text("attempt");
  const unsigned long attempt = std::strtoul(text.c_str(), nullptr, 10);
  if (attempt == 0 || attempt > step.attempts) {
    throw Error(Code::usage,
                fmt::format("{} has {} {}; there is no attempt \"{}\"", name, step.attempts,
                            step.attempts == 1 ? "attempt" : "attempts", text));
  }
  return static_cast<std::uint32_t>(attempt);
}

/// Whether there is a log. One that cannot be looked at counts: reading it says why.
bool is_there(const fs::path& log) {
  std::error_code hidden;
  return fs::status(log, hidden).type() != fs::file_type::not_found;
}

/// For an attempt without a log: names the latest earlier attempt that has one. Returns false if
/// there is none.
bool name_earlier_log(Context& context, const std::string& run, const fs::path& logs,
                      const StepState& step, const std::string& name, std::uint32_t attempt) {
  for (std::uint32_t earlier = attempt; earlier-- > 1;) {
    if (is_there(log_of(logs, step, earlier))) {
      context.err.write(
          fmt::format("{} printed nothing in attempt {}. To see the output of attempt {}: {}\n",
                      name, attempt, earlier,
                      context.state_option.line(
                          {"logs", run, {{fmt::format("--attempt {}", earlier)}}, name})));
      return true;
    }
  }
  return false;
}

/// The log of the newest attempt of each step that wrote one.
void print_all(Context& context, const std::string& run, const fs::path& logs,
               const std::vector<const StepState*>& steps, const RunState& state) {
  bool printed = false;
  for (const StepState* step : steps) {
    const std::string name = typed_step(state, step->path);
    const fs::path file = log_of(logs, *step, step->attempts);
    if (is_there(file)) {
      printed = true;
      context.out.write(fmt::format("== {} (attempt {})\n", name, step->attempts));
      print_log(context.out, file);
    } else if (name_earlier_log(context, run, logs, *step, name, step->attempts)) {
      printed = true;
    }
  }
  if (!printed) {
    context.err.write("these steps produced no output\n");
  }
}

void print_one(Context& context, const std::string& run, const fs::path& logs,
               const StepState& step, const std::string& name) {
  const std::uint32_t attempt = wanted_attempt(context.arguments, step, name);
  const fs::path file = log_of(logs, step, attempt);
  if (is_there(file)) {
    print_log(context.out, file);
  } else if (!name_earlier_log(context, run, logs, step, name, attempt)) {
    context.err.write(fmt::format("{} printed nothing in that attempt\n", name));
  }
}

/// --attempt N means one of a step's.
void refuse_attempt(const Arguments& arguments, const std::string& run, const std::string& step) {
  if (arguments.has("follow")) {
    throw Error(Code::usage, "--attempt and --follow cannot be used together",
                "use --attempt for one attempt, or --follow for current and future output");
  }
  throw advised_error(
      Code::usage,
      step.empty()
          ? "--attempt requires a step"
          : fmt::format("--attempt requires a single step, but {} contains several steps", step),
      format_advice(
          "{}", CommandLine{"logs", run, {{"--attempt " + arguments.text("attempt")}}, "STEP"}));
}

/// What was typed as run and step. `logs X`: a run if one is called so, else a step of the newest,
/// else the newest run of that recipe.
struct LogTarget {
  RunRow row;
  std::string step;
};

LogTarget meant(const Arguments& arguments, const Project& project, Store& store) {
  std::string run = arguments.has("run") ? arguments.text("run") : "";
  std::string step = arguments.has("step") ? arguments.text("step") : "";
  if (step.empty() && !run.empty() && !names_a_run(store, run) &&
      (has_step_meant(read_run_state(store, choose_run(store, "").id), run) ||
       !newest_run_of(store, project, run))) {
    step.swap(run);
  }
  return {choose_run_or_recipe(store, project, run), step};
}

/// Follows until no process or job is executing the run. A step that was asked for may begin later.
int follow(Context& context, const Project& project, Store& store, const LogTarget& what) {
  const fs::path logs = run_folder(project, what.row.id) / "logs";
  LogFollower follower(store, what.row.id, logs, what.step, context.out);
  bool said = what.step.empty();
  for (bool awaited_job = false;;) {
    // Asked before looking: what the driver wrote before it went is then there to be read.
    const bool driven = store.driver_of(what.row.id).pid != 0;
    const bool awaits_job = !driven && is_submitted(store.find_run(what.row.id).value_or(RunRow()));
    if (!std::exchange(awaited_job, awaits_job) && awaits_job) {
      context.err.write(fmt::format("Waiting for the run's job. To check it: {}\n",
                                    context.state_option.line({"status", what.row.id})));
    }
    update_logs(store, what.row.id);
    follower.look();
    if ((!driven && !awaits_job) || context.out.failure() != 0) {
      break;
    }
    if (!said && !follower.has_begun()) {
      context.err.write(
          fmt::format("{} has not started yet\n", typed_step(follower.state(), what.step)));
      said = true;
    }
    std::this_thread::sleep_for(store.shared() != nullptr ? kSharedLookEvery : kLookEvery);
  }
  if (!what.step.empty() && !follower.has_begun()) {
    get_step(follower.state(), what.step);
  }
  return 0;
}

int logs(Context& context) {
  const Arguments& arguments = context.arguments;
  const Project project = existing_project(arguments);
  const std::unique_ptr<Store> store = open_store(project, OpenMode::read_only);
  LogTarget what = meant(arguments, project, *store);
  const RunState state = read_run_state(*store, what.row.id);
  const fs::path folder = run_folder(project, what.row.id) / "logs";
  if (arguments.has("follow")) {
    if (arguments.has("attempt")) {
      refuse_attempt(arguments, what.row.id, what.step);
    }
    what.step = recorded_step(state, what.step);
    if (has_step_meant(state, what.step)) {
      if (const auto steps = steps_meant(state, what.step); steps.size() == 1) {
        what.step = steps.front()->path;
      }
    }
    return follow(context, project, *store, what);
  }
  update_logs(*store, what.row.id);
  std::vector<const StepState*> steps;
  if (what.step.empty()) {
    for (const StepState& step : state.steps) {
      steps.push_back(&step);
    }
  } else {
    steps = steps_meant(state, what.step);
  }
  if (!what.step.empty() && steps.size() == 1) {
    print_one(context, what.row.id, folder, *steps.front(), typed_step(state, steps.front()->path));
  } else if (arguments.has("attempt")) {
    refuse_attempt(arguments, what.row.id, what.step);
  } else {
    print_all(context, what.row.id, folder, steps, state);
  }
  return 0;
}

}  // namespace

Command logs_command() {
  using enum CommandParameter::Count;
  return {"Everyday",
          "logs",
          "show step output (sanitized on a terminal and in GitHub Actions)",
          {{"run", "RUN|STEP",
            "run ID or ID prefix, @last, @failed, or a recipe name, which selects the recipe's "
            "latest run (default: the latest run)",
            optional},
           {"step", "", "path of a step or group (default: all steps)", optional},
           {"-f,--follow", "", "stream new output, including retries, while the run is executing",
            optional},
           {"--attempt", "N", "show the output of this attempt of the step", optional},
           kStateParameter},
          logs};
}

}  // namespace runbook
