#include "engine/step/replay/attempt_replay.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/next_session.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/step/examination.h"
#include "engine/step/replay/concurrent_writes.h"
#include "engine/step/replay/file_conversion.h"
#include "engine/step/replay/kept_reactions.h"
#include "engine/step/replay/replayed_call.h"
#include "engine/step/replay/rollback_watch.h"

namespace runbook {
namespace {

constexpr std::size_t kMostListedRepeats = 10;

bool takes_details(const Error& error) {
  return error.detail.is_null() || error.detail.is_object();
}

/// Records the conflict at which the next attempt is certain to stop. A flag that answers it in
/// advance also decides every other conflict of the attempt, so there must be no other: no earlier
/// read, caught failure, nested step or probe.
void predict_stop(const Session& session, const Attempt& attempt, const replay::Trace& trace,
                  Error& error) {
  const bool may_have_others =
      std::ranges::any_of(trace.calls, [&](const replay::TracedCall& call) {
        const bool has_failed = call.end.status == replay::CallStatus::failed;
        return has_failed ? call.key != trace.calls.back().key
                          : call.type == replay::CallClass::read;
      });
  const CallState* failed =
      partly_done_call(session.state(), *session.state().find_step(attempt.path));
  const bool repeats = error.detail.contains("repeats");
  if (may_have_others || attempt.nested_steps > 0 || attempt.has_probe ||
      repeats == (failed != nullptr && is_partial_load(*failed))) {
    return;
  }
  const StopKind kind = repeats ? StopKind::repeated_change : StopKind::partial_load;
  if (must_stop(kind, {.on_replay = attempt.on_replay})) {
    error.detail["next_stop"] = {{"kind", stop_name(kind)}, {"step", attempt.path}};
  }
}

/// Returns the changes that are conflicts if their files are still as the step left them.
std::vector<const replay::TracedCall*> predict_repeated_changes(const replay::Trace& trace,
                                                                const replay::EarlierCalls& calls) {
  std::vector<const replay::TracedCall*> changes;
  for (const replay::TracedCall& call : trace.calls) {
    if (!call.is_own() || calls.at(call.key).finished != &call || is_conversion(call)) {
      continue;
    }
    const replay::EarlierCall& earlier = calls.at(call.key);
    const replay::PresentCall next{.is_temporary = call.primitive == "fs.temp",
                                   .target_stamp = earlier.target_left,
                                   .source_stamp = earlier.source_left};
    if (judge_change(earlier, next) == replay::Verdict::repeated_change) {
      changes.push_back(&call);
    }
  }
  return changes;
}

/// Returns whether an attempt before the last one has used an earlier result and then ended.
bool has_ended_after_reuse(const replay::Trace& trace) {
  return std::ranges::any_of(trace.calls, [&trace](const replay::TracedCall& call) {
    return call.is_own() && call.is_skipped && call.attempt + 1 < trace.attempts.size() &&
           trace.attempts[call.attempt].has_ended &&
           (call.type != replay::CallClass::once || call.end.status == replay::CallStatus::failed);
  });
}

/// Returns whether a probe may have failed for lack of a secret that the enclosing step's body
/// declares, or of a library that a called recipe loads.
bool probe_may_need_body(const RunState& state, const std::string& enclosing,
                         const Error& unknown) {
  const std::vector<const CallState*> open = state.open_calls_of(unknown.path);
  const bool is_probed_in_lua = !open.empty() && open.front()->intents.front().contains("known");
  for (std::string_view at = unknown.path; at.size() > enclosing.size(); at = parent_path(at)) {
    if (is_probed_in_lua && records::kChildCall.exists(state, at)) {
      return true;
    }
  }
  return unknown.detail.contains("needs_secret");
}

}  // namespace

AttemptReplay::AttemptReplay(Session& the_session, Attempt& the_attempt)
    : session(the_session),
      attempt(the_attempt),
      tracer(session, attempt),
      conflicts(session, attempt, tracer) {}

AttemptReplay::~AttemptReplay() = default;

AttemptReplay& AttemptReplay::of(Session& session, Attempt& attempt) {
  if (!attempt.replay) {
    attempt.replay = std::make_shared<AttemptReplay>(session, attempt);
  }
  return *attempt.replay;
}

bool AttemptReplay::has_trace(const Session& session, const Attempt& attempt) {
  return records::kTrace.exists(session.state(), attempt.path);
}

Task<void> AttemptReplay::begin(const Scope& scope) {
  std::string problem;
  try {
    trace = tracer.load();
  } catch (const Error& error) {
    problem = error.message;
  }
  if (session.settings.replay_only && !problem.empty()) {
    session.notice(fmt::format("{}: cannot replay its calls: {}", attempt.path, problem));
  } else if (!problem.empty()) {
    conflicts.load_answers(trace);
    is_trace_lost_ = true;  // a question must not replace a trace that another machine can read
    conflicts.resolve({.kind = StopKind::changed_read,
                       .call = "all calls",
                       .text = "the record of the earlier attempt cannot be read, so the step may "
                               "revert or misread its own work: " +
                               problem,
                       .can_reuse = false},
                      kAllConflicts, [] { return std::string(); });
    is_trace_lost_ = false;
  } else if (!session.settings.replay_only) {
    conflicts.load_answers(trace);
    co_await tracer.save();
    co_await examine_nested_calls(scope);
  }
  earlier_ = replay::analyze(trace, finality_of(session.state(), attempt.path, trace));
  for (const replay::TracedCall& call : trace.calls) {
    const replay::EarlierCall* earlier = call.is_own() ? &earlier_.at(call.key) : nullptr;
    if (earlier != nullptr && earlier->finished == &call && earlier->follower != nullptr) {
      followed_[call.primitive + call.target].push_back(earlier);
    }
  }
}

// A step with its own probe or on_unknown is left alone: only the body knows those options.
Task<void> AttemptReplay::examine_nested_calls(const Scope& scope) {
  const RunState& state = session.state();
  std::set<std::string> steps;
  bool follows_change = false;
  for (const replay::TracedCall& call : trace.calls) {
    follows_change |= call.is_own() && call.type == replay::CallClass::idempotent;
    if (follows_change && call.needs_operator && !is_edited_since(call.sequence)) {
      steps.insert(join_path(attempt.path, call.step));
    }
  }
  const StepSpec without_options;
  std::optional<SessionStop> unknown;
  for (const std::string& path : steps) {
    if (session.dry_run != nullptr || state.open_calls_of(path).empty() ||
        has_recorded_end(state, *state.find_step(path))) {
      continue;
    }
    try {
      co_await examine_step(session, scope, path, without_options);
    } catch (const SessionStop& stop) {
      if (!unknown && !probe_may_need_body(state, attempt.path, stop.error)) {
        unknown = stop;
      }
    }
  }
  if (unknown) {
    throw *unknown;
  }
}

void AttemptReplay::check_used_fields() {
  for (auto field = doubtful_fields.begin(); field != doubtful_fields.end();) {
    if (*field->first) {
      const std::function<void()> resolve = std::move(field->second);
      field = doubtful_fields.erase(field);
      resolve();
    } else {
      ++field;
    }
  }
}

bool AttemptReplay::must_end(bool has_succeeded) const {
  if (is_trace_lost_ || session.dry_run != nullptr) {
    return false;
  }
  return tracer.stored.exists() || conflicts.has_asked() ||
         (has_change && (!has_succeeded || attempt.nested_steps > 0));
}

Task<void> AttemptReplay::end(bool has_succeeded, Error* error) {
  if (has_succeeded && attempt.nested_steps == 0) {
    co_return;
  }
  if (running_body) {
    running_body->interrupt();
  }
  if (has_succeeded || error != nullptr) {
    tracer.end_attempt(error);
  }
  co_await tracer.save();
  if (error != nullptr && conflicts.has_reused()) {
    session.notice(
        fmt::format("{}: if the failure is due to a reused result, resume with --repeat {}",
                    attempt.path, shell_word(attempt.path)));
  }
  if (error != nullptr) {
    review_failure(*error);
  }
}

Task<void> AttemptReplay::clean_up() {
  if (attempt.nested_steps == 0) {
    co_await tracer.stored.remove();
  }
}

void AttemptReplay::review_failure(Error& error) {
  replay::Trace whole;
  try {
    whole = tracer.stored.load();
  } catch (const Error& unreadable) {
    session.warn("trace_error", unreadable.message);
    return;
  }
  if (!whole.attempts.empty()) {
    RollbackWatch::of(session).note_failed_attempt(attempt, whole);
    note_kept_reaction(session.state(), attempt, whole, error);
  }
  if (!conflicts.is_decided_by_recipe() && takes_details(error)) {
    list_repeated_changes(whole, error);
    predict_stop(session, attempt, whole, error);
    if (conflicts.has_reused() && has_ended_after_reuse(whole)) {
      error.detail["reused_in"] = attempt.path;  // the same answer may never help
    }
  }
}

void AttemptReplay::list_repeated_changes(const replay::Trace& whole, Error& error) const {
  const replay::EarlierCalls calls =
      replay::analyze(whole, finality_of(session.state(), attempt.path, whole));
  for (const replay::TracedCall* call : predict_repeated_changes(whole, calls)) {
    Json& listed = error.detail["repeats"];
    const Json name = call->name();
    if (listed.size() < kMostListedRepeats && std::count(listed.begin(), listed.end(), name) == 0) {
      listed.push_back(name);
    }
  }
}

std::vector<const replay::TracedCall*> AttemptReplay::conflicting_changes_after(
    const replay::TracedCall& current) const {
  std::vector<const replay::TracedCall*> changes = predict_repeated_changes(trace, earlier_);
  std::erase_if(changes, [&](const replay::TracedCall* change) {
    return change == &current || has_reached(*change);
  });
  return changes;
}

const replay::EarlierCall* AttemptReplay::match(const std::string& key) {
  matched_.insert(key);
  const auto found = earlier_.find(key);
  return found == earlier_.end() ? nullptr : &found->second;
}

bool AttemptReplay::has_passed(const replay::TracedCall& follower) const {
  if (follower.is_own()) {
    return has_reached(follower);
  }
  const std::string path = join_path(attempt.path, follower.step);
  for (std::string_view at = path; at != attempt.path; at = parent_path(at)) {
    const StepState* step = session.state().find_step(at);
    if (step != nullptr && attempt.names.contains(step, at)) {
      return true;
    }
  }
  return false;
}

const replay::EarlierCall* AttemptReplay::match_by_position(const MadeCall& call) {
  std::list<const replay::EarlierCall*>& candidates = followed_[call.primitive + call.target];
  while (!candidates.empty()) {
    const replay::EarlierCall* earlier = candidates.front();
    candidates.pop_front();
    if (!has_reached(*earlier->finished) && !has_passed(*earlier->follower)) {
      return earlier;
    }
  }
  return nullptr;
}

bool AttemptReplay::is_edited_since(Sequence sequence) const {
  const std::vector<Sequence>& edits = session.state().edits;
  return !edits.empty() && edits.back() > sequence;
}

bool AttemptReplay::was_made_elsewhere(const CallState& recorded, const std::string& site) const {
  return !is_edited_since(recorded.begun) &&
         std::ranges::any_of(trace.calls, [&](const replay::TracedCall& call) {
           return call.is_own() && call.is_effect() && call.sequence < recorded.begun &&
                  recorded.begun <= call.end.sequence && call.site != site;
         });
}

replay::PresentCall AttemptReplay::present(const replay::TracedCall& call) {
  if (call.type == replay::CallClass::read) {
    return {.input_is_rewritten = replay::covers(rewritten, call.target)};
  }
  return {.target_stamp = tracer.targets.stamp_of(call.target),
          .source_stamp = call.source_stamp,
          .input_is_rewritten = replay::covers(rewritten, call.source),
          .target_is_touched = touched.contains(call.target),
          .target_was_reused = !call.target.empty() && reused.contains(call.target),
          .target_was_misread = misread.contains(call.target),
          .has_new_input = has_new_input};
}

replay::TracedCall nested_form(const replay::TracedCall& call, const Attempt& maker,
                               const Attempt& enclosing) {
  const StepOptions& options = maker.retries->options;
  replay::TracedCall nested = call;
  nested.key.clear();
  nested.source_stamp.clear();
  nested.step = maker.path.substr(enclosing.path.size() + 1);
  nested.needs_operator =
      !options.probe && !options.idempotent && options.on_unknown == OnUnknown::ask;
  for (const Attempt* attempt = &maker; attempt != &enclosing; attempt = attempt->parent) {
    nested.follows_read |= attempt->replay && attempt->replay->has_reader;
  }
  return nested;
}

Task<void> save_enclosing_calls(const Scope& outer) {
  for (Attempt* attempt = outer.attempt; attempt != nullptr; attempt = attempt->parent) {
    if (attempt->replay && attempt->replay->tracer.has_calls()) {
      co_await attempt->replay->tracer.save();
    }
  }
}

void trace_nested_failure(Session& session, const Scope& outer, const std::string& path,
                          const Error& error) {
  if (ReplayedCall::is_traced(session, outer)) {
    ReplayedCall(session, *outer.attempt, path).fail(error);
  }
}

void explain_next_attempt(const Attempt& attempt, Error& error) {
  if (!takes_details(error)) {
    return;
  }
  if (attempt.replay && !error.message.empty() && attempt.replay->failed_script == error.message) {
    error.detail["script"] = true;
  }
  if (error.detail.contains("finished") && !error.detail.at("finished").empty() &&
      attempt.retries != nullptr) {
    const StepOptions& options = attempt.retries->options;
    if (!options.idempotent && !options.probe && options.on_unknown != OnUnknown::rerun) {
      error.detail["needs_answer"] = true;  // see command_consent.h
    }
  }
  const bool has_reused = attempt.replay && attempt.replay->conflicts.has_reused();
  if (!has_reused && attempt.number > 1 && attempt.nested_steps == 0 &&
      attempt.has_recorded_values && !attempt.has_new_values) {
    error.detail["replayed"] = true;
  }
}

}  // namespace runbook
