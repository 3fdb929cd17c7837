#include "engine/operator/undoing.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/identity.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/suggestion.h"
#include "engine/journal/given_up.h"
#include "engine/journal/history.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/rewind.h"
#include "engine/journal/signed_nonce.h"
#include "engine/journal/undo_order.h"
#include "engine/operator/cancelling.h"
#include "engine/session/repeated_command.h"
#include "engine/session/session_record.h"
#include "engine/session/stored_recipe.h"
#include "engine/step/examination.h"
#include "engine/step/steps.h"
#include "engine/step/unwind.h"

namespace runbook {
namespace {

void check_exceptions(const std::vector<const StepState*>& steps,
                      const std::vector<std::string>& except) {
  std::vector<std::string_view> names;
  for (const StepState* step : steps) {
    names.emplace_back(step->path);
  }
  for (const std::string& name : except) {
    if (std::ranges::find(names, name) == names.end()) {
      throw Error(Code::step_not_found, fmt::format("\"{}\" is not one of the steps to undo{}",
                                                    name, did_you_mean(name, names)));
    }
  }
}

/// `failure` has ended the replay of the recipe.
[[noreturn]] void refuse_undo(RunOptions options, const std::vector<std::string>& missing,
                              const std::optional<Error>& failure) {
  std::string message = fmt::format("nothing was undone: the undo function of {} was not found",
                                    fmt::join(missing, ", "));
  std::vector<Answer> answers;
  if (failure && failure->path.empty() && !options.accept_changes) {
    message += ", because the stored recipe fails: " + failure->message;
    answers.push_back(current_recipe_answer(options));
  }
  options.except.insert(options.except.end(), missing.begin(), missing.end());
  answers.push_back(
      {fmt::format("{}roll back manually, then run",
                   options.accept_changes ? "restore the recipe's original steps, or " : ""),
       {repeated_command(options, options.run)}});
  Error error =
      answered_error(Code::undo_missing, message, std::move(answers), Json{{"steps", missing}});
  error.path = missing.front();
  throw error;
}

/// The state once the undos of --rerun are forgotten.
RunState without(const RunState& known, const std::vector<std::string>& reruns) {
  RunState state = known;
  for (const std::string& step : reruns) {
    if (!is_under(step, "undo") && !is_under(step, "finally")) {
      throw Error(Code::step_not_found,
                  fmt::format("{} is not an undo or finally step; the paths of those steps have "
                              "the form undo/... or finally/...",
                              step));
    }
    event::RunRewound rewound;
    rewound.to = step;
    rewound.forgotten = forgotten_by_rerun(state, step);
    forget_results(state, rewound);
  }
  return state;
}

}  // namespace

Task<std::vector<Undo>> plan_undo(PreparedRun& run, const RunOptions& options) {
  Session& session = run.parts.session;
  const std::vector<std::string>& except = options.except;
  const RunState state = without(session.state(), options.rerun);
  const bool include_failed = options.include_failed || undo_includes_failed(session.state());
  const std::vector<const StepState*> steps = steps_to_undo(state, include_failed);
  check_exceptions(steps, except);
  session.above_undos.merge(enclosing_paths(steps));
  const std::optional<Error> failure = co_await replay_stored_recipe(run);
  std::vector<Undo> undos;
  std::vector<std::string> missing;
  for (const UndoTarget& target : pending_undos(state, include_failed)) {
    const std::string& step = target.step->path;
    if (std::ranges::count(except, step) > 0 || std::ranges::count(missing, step) > 0) {
      continue;
    }
    const auto function = session.undos.find(step);
    if (function == session.undos.end()) {
      missing.push_back(step);
    } else {
      RawJson result =
          target.record != nullptr ? session.locations.result_of(*target.record) : RawJson("null");
      undos.push_back({step, target.path, std::move(result), function->second});
    }
  }
  if (!missing.empty()) {
    if (failure && options.accept_changes) {
      session.notice("the edited recipe raised an error: " + failure->message);
    }
    refuse_undo(options, missing, failure);
  }
  if (!state.finished && !state.is_reopened_by_undo) {  // otherwise the handlers have run
    check_finally_replay(run, options, failure, last_recipe_error(state));
  }
  co_return undos;
}

void record_undo_options(PreparedRun& run, const RunOptions& options) {
  EngineParts& parts = run.parts;
  const RunState& state = parts.journal.state();
  const bool include_failed = options.include_failed || undo_includes_failed(state);
  if (include_failed != records::kUndoIncludesFailed.find(state).value_or(false)) {
    parts.journal.append(records::kUndoIncludesFailed.event(include_failed));
  }
  record_used_sources(run);
  record_reruns(parts, options.rerun);
  const std::string& reason = options.reason;
  for (const UndoTarget& target : pending_undos(state, include_failed)) {
    if (std::ranges::count(options.except, target.step->path) == 0) {
      continue;
    }
    event::StepSkipped skipped{.reason = reason.empty() ? "--except" : parts.vault.conceal(reason),
                               .actor = actor_name(),
                               .value = RawJson("null")};
    parts.journal.append(std::move(skipped), target.path);
  }
}

Task<void> settle_payments_before_undo(Session& session, const std::vector<Undo>& undos) {
  if (session.state().open_calls.empty()) {
    co_return;
  }
  session.replayed.next = "undo";  // only steps that end the run follow
  try {
    co_await settle_calls(session, OpenCalls::recipe_payments);
  } catch (const SessionStop& stop) {
    if (stop.phase != RunPhase::unknown) {
      throw;
    }
    const auto blocked = std::ranges::find_if(undos, [&session](const Undo& undo) {
      return std::ranges::any_of(open_calls_under(session.state(), undo.step),
                                 [](const CallState* call) { return is_payment(*call); });
    });
    if (blocked != undos.end()) {
      session.notice(format_sentence(
          "nothing is undone while the payment is open. To leave out its step: {}",
          CommandLine{"undo", session.journal.run(), {{"--except", blocked->step}}}));
      throw;
    }
    session.warn("unresolved_payment", "a payment is still unresolved: " + stop.error.message);
  }
}

Task<void> undo_steps(EngineParts& parts, std::vector<Undo> undos) {
  for (const Undo& undo : undos) {
    Scope scope = parts.session.root;
    scope.path = parent_path(undo.path);
    StepSpec spec;
    spec.segment = last_segment(undo.path);
    spec.kind = Kind::undo;
    Body body = [&undo](Scope& inner) { return undo.function(inner, undo.result); };
    co_await run_step(parts.session, scope, std::move(spec), std::move(body));
  }
}

}  // namespace runbook
