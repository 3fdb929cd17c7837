#include "engine/resume/run_rewind.h"

#include <fmt/core.h>

#include <optional>
#include <utility>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/base/identity.h"
#include "engine/journal/load.h"
#include "engine/journal/permitted_commands.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/rewind.h"
#include "engine/journal/shown_step.h"
#include "engine/resume/checked_run.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/resume/first_checks.h"
#include "engine/session/admission.h"

namespace runbook {
namespace {

/// Prints nothing, because the session repeats the checks and their notices.
class RewindCheckObserver final : public RunObserver {
 public:
  explicit RewindCheckObserver(bool can_ask) : can_ask_(can_ask) {}
  bool can_ask() const override { return can_ask_; }

 private:
  bool can_ask_;
};

std::vector<Answer> answers_for_open_call(const RunState& state, const std::string& run,
                                          const CallState& call) {
  if (!call.resource.empty()) {
    return {{"determine the outcome first", {CommandLine{"resume", run}}}};
  }
  const std::string step = typed_step(state, call.step);
  return {{"if the call has finished",
           CommandLine{"mark", run, {{"--reason '...'"}}, step, {"call-done"}}},
          {"if it did not take effect",
           CommandLine{"mark", run, {{"--reason '...'"}}, step, {"not-done"}}}};
}

/// The outcome of a call must be known before the call may be repeated.
void reject_open_call_in_rewind(const RunState& state, const Repetitions& calls,
                                const std::string& run) {
  if (const CallState* call = call_blocking_rewind(calls)) {
    const std::string message = fmt::format(
        "the outcome of {} in {} (attempt {}) is unknown, and rewinding would repeat the call",
        call->primitive, typed_step(state, call->step), call->attempt);
    throw answered_error(Code::outcome_unknown, message, answers_for_open_call(state, run, *call));
  }
}

}  // namespace

std::vector<Answer> answers_before_rewind(const RunState& state, const std::string& run,
                                          const std::string& to) {
  const CallState* call =
      call_blocking_rewind(repeated_by_rewind(state, to, forgotten_by_rewind(state, to)));
  return call == nullptr ? std::vector<Answer>() : answers_for_open_call(state, run, *call);
}

event::RunRewound rewind_event(const RunState& state, const std::string& run, const std::string& to,
                               std::string reason) {
  require_permitted(state, run, RunCommand::rewind);
  std::vector<std::string> forgotten = forgotten_by_rewind(state, to);
  reject_steps_below_decision(state, run, {to});
  reject_open_call_in_rewind(state, repeated_by_rewind(state, to, forgotten), run);
  return {.kind = "rewind",
          .to = to,
          .reason = std::move(reason),
          .actor = actor_name(),
          .forgotten = std::move(forgotten)};
}

void check_reruns(const RunState& state, const std::string& run,
                  const std::vector<std::string>& reruns) {
  require_permitted(state, run, resume_command_for(reruns));
  reject_steps_below_decision(state, run, reruns);
}

std::unique_ptr<RunLock> rewind_before_session(const RunContext& context, RunOptions options,
                                               OpenedRun opened) {
  Store& store = context.store;
  if (const std::optional<Rival> rival = find_rival(
          store, options.project(), Admission{.run = store.find_run(options.run).value()})) {
    throw rival->refusal({});
  }
  RewindCheckObserver observer(context.reporter.observer.can_ask());
  RunReporter reporter(observer);
  const RunContext checking{context.clock, store,         context.modules,
                            reporter,      context.hooks, context.writer};
  CheckedRun run(checking, options, std::move(opened));
  DirectoryChange change(checking, options, run, store.shared());
  admit(change.check_commit(), reporter);
  admit(change.check_sources(), reporter);
  run.take_inputs(context.reporter);
  const RunState& state = run.parts.journal.state();
  const event::RunRewound rewound = rewind_event(state, options.run, options.from);
  run.parts.journal.close();
  append_directly(store, options.run, context.clock, {{.payload = rewound}});
  if (!options.is_from_prompt) {
    context.reporter.notice(rewound_notice(state, options));
  }
  return std::move(run.opened.lock);
}

std::string rewound_notice(const RunState& state, const RunOptions& options) {
  return fmt::format("rewound to {}; if the run stops, resume it without --from",
                     typed_step(state, options.from));
}

}  // namespace runbook
