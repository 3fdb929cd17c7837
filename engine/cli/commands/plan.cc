// runbook plan RECIPE: lists the side effects of a run without making them.

#include "engine/cli/shared/dry_run.h"
#include "engine/cli/shared/session.h"

namespace runbook {

Command plan_command() {
  using enum CommandParameter::Count;
  std::vector<CommandParameter> own = with_plan_parameters(
      {{"recipe", "", "path or name of the recipe", required},
       {"-o,--output", "FORMAT", "output format: plain, json, markdown or quiet", optional,
        "auto plain json markdown quiet"}});
  return {"Everyday", "plan", "list the changes that a run would make, without making them",
          with_session_parameters(
              std::move(own),
              {"-p,--param", "-P,--params-file", "--state", "--color", "--no-input", "--approve",
               "--answer", "--timeout", "--mocks", "--profile", "--limit", "-v,--verbose"}),
          plan_new_run};
}

}  // namespace runbook
