#include "engine/resume/first_checks.h"

#include <optional>
#include <utility>

#include "engine/resume/checkout/context_capture.h"
#include "engine/session/answer_obstacles.h"
#include "engine/store/lost_events.h"

namespace runbook {

void admit(const ResumeFinding& finding, RunReporter& reporter) {
  if (finding.warning) {
    reporter.report(*finding.warning);
  }
  if (!finding.stop) {
    return;
  }
  if (!finding.question.empty()) {
    Prompt prompt;
    prompt.lines = {finding.question};
    prompt.add_answers(finding.stop->decision->answers);
    prompt.choices.push_back(choice_of(PromptKey::leave, "change nothing"));
    if (is_key(ask_before_session(reporter, std::move(prompt)), PromptKey::proceed)) {
      return;
    }
  }
  throw Error(*finding.stop);
}

ResumeFinding check_lost_events(Store& store, const RunOptions& options, const std::string& run) {
  const std::optional<LostEvents> lost = find_lost_events(store, run);
  if (!lost) {
    return {};
  }
  if (options.purpose != Purpose::cancel && options.submission == 0) {
    return {.stop = lost->error()};
  }
  return {.warning = Notice::warning("lost_events", lost->error().message)};
}

std::vector<ContextDifference> check_before_session(CheckedRun& run, RunOptions& options,
                                                    DirectoryChange& change, bool is_first,
                                                    bool compares) {
  const RunState& state = run.parts.journal.state();
  RunReporter& reporter = run.context.reporter;
  admit(change.check_commit(), reporter);
  admit(change.check_sources(), reporter);  // first: another version may declare other parameters
  run.take_inputs(reporter);
  if (options.purpose == Purpose::run && !options.run.empty()) {
    options.shows_null = state.old_rules.shows_mentioned_null;
    options.check_recipe(options);
  }
  admit(change.check_uncommitted_files(), reporter);
  admit(change.check_files(), reporter);
  std::vector<ContextDifference> differences = establish_context(run, options, compares);
  if (options.follows_answer && is_first) {
    reject_answer_obstacles(
        state, {.differences = differences, .is_elsewhere = is_other_directory(options, state)});
  }
  return differences;
}

}  // namespace runbook
