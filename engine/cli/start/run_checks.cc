#include "engine/cli/start/run_checks.h"

#include "engine/cli/shared/terminal.h"
#include "engine/cli/start/answer_loop.h"
#include "engine/cli/start/restart.h"
#include "engine/resume/checkout/other_checkout.h"
#include "engine/resume/other_runs/outdated_run.h"
#include "engine/view/wording.h"

namespace runbook {

TypedResume typed_resume(const Context& context) {
  const Arguments& arguments = context.arguments;
  return {.placement = typed_placement(arguments),
          .environment = typed_environment(arguments),
          .can_ask = can_ask(arguments),
          .has_yes = arguments.has("yes"),
          .has_once_for = arguments.has("once-for"),
          .has_continue = arguments.has("continue"),
          .is_dry_run = arguments.has("dry-run"),
          .age = [&context](Timestamp time) { return ago(time, context.clock.now()); }};
}

void check_run_directory(Context& context, const Project& project, RunOptions& options,
                         std::string_view command) {
  resolve_finding(context, options, [&] {
    ResumeFinding finding = find_other_directory(project, options, command);
    if (!finding.note.empty() && output_format(context.arguments, true) == OutputFormat::quiet) {
      finding.note.clear();
    }
    return finding;
  });
}

void check_newer_run(Context& context, Store& store, const RunRow& row, RunOptions options) {
  resolve_finding(context, options,
                  [&] { return find_newer_run(typed_resume(context), store, row, options); });
}

void reject_stopped_run(Context& context, const RunState& state, RunOptions options) {
  resolve_finding(context, options,
                  [&] { return find_stop_by_operator(typed_resume(context), state, options); });
}

}  // namespace runbook
