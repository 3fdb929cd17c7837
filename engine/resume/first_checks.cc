#include "engine/resume/first_checks.h"

#include <optional>

#include "engine/resume/checkout/context_capture.h"
#include "engine/session/answer_obstacles.h"
#include "engine/store/lost_events.h"

namespace runbook {

void check_lost_events(const RunContext& context, const RunOptions& options,
                       const std::string& run) {
  const std::optional<LostEvents> lost = find_lost_events(context.store, run);
  if (!lost) {
    return;
  }
  if (options.purpose != Purpose::cancel && options.submission == 0) {
    throw lost->error();
  }
  context.reporter.report(Notice::warning("lost_events", lost->error().message));
}

std::vector<ContextDifference> check_before_session(CheckedRun& run, RunOptions& options,
                                                    DirectoryChange& change, bool is_first,
                                                    bool compares) {
  const RunState& state = run.parts.journal.state();
  change.check_commit();
  change.check_sources();  // first: another version may declare other parameters
  run.take_inputs(run.context.reporter);
  if (options.purpose == Purpose::run && !options.run.empty()) {
    options.shows_null = state.old_rules.shows_mentioned_null;
    options.check_recipe(options);
  }
  change.check_files();
  std::vector<ContextDifference> differences = establish_context(run, options, compares);
  if (options.follows_answer && is_first) {
    reject_answer_obstacles(
        state, {.differences = differences, .is_elsewhere = is_other_directory(options, state)});
  }
  return differences;
}

}  // namespace runbook
