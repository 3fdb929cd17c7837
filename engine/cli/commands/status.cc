// runbook status [RUN]: state, why it is not moving, steps, and what to type next.

#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cluster/launcher.h"
#include "engine/journal/load.h"
#include "engine/journal/submission.h"
#include "engine/step/item_limit.h"
#include "engine/view/run_json.h"

namespace runbook {

namespace {

int status(Context& context) {
  const Arguments& arguments = context.arguments;
  const OutputFormat format = output_format(arguments, false);
  const Project project = existing_project(arguments);
  const std::unique_ptr<Store> store = open_store(project, OpenMode::read_only);
  const RunRow row =
      choose_run_or_recipe(*store, project, arguments.has("run") ? arguments.text("run") : "");
  const RunState state = read_run_state(*store, row.id);
  RunFacts facts = run_facts(context, project, *store, row, state);
  facts.all_steps = arguments.has("all");
  facts.item_limit = recorded_limit(state);
  if (is_submitted(state) && facts.driver == 0) {
    facts.job = inspect_job(cluster_context(context, project, *store), *state.submission);
  }
  if (format == OutputFormat::json) {
    context.out.write(status_json(state, facts).dump() + "\n");
  } else {
    show_secret_names(context, project, row.id, state);
    context.out.write(status_page(state, facts));
  }
  return 0;
}

}  // namespace

Command status_command() {
  using enum CommandParameter::Count;
  return {"Everyday",
          "status",
          "show a run's progress, why it stopped, and what to do next",
          {{"run", "",
            "run ID or ID prefix, @last, @failed, or a recipe name, which selects the recipe's "
            "latest run (default: the latest run)",
            optional},
           {"--all", "", "list every item of large loops", optional},
           kOutputParameter,
           kStateParameter},
          status};
}

}  // namespace runbook
