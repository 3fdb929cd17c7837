#include "engine/step/calls.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/secrets/secret.h"
#include "engine/base/valid_text.h"
#include "engine/journal/open_call.h"
#include "engine/journal/unattended.h"
#include "engine/step/deadline.h"
#include "engine/step/examination.h"
#include "engine/step/fingerprint.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/replay_only.h"
#include "engine/step/retry_rules.h"
#include "engine/step/step_events.h"

namespace runbook {
namespace {

constexpr std::size_t kInlineResult = std::size_t{256} << 10;  // larger results become blobs

void refuse_wrong_place(const Scope& scope, const CallSpec& spec) {
  if (scope.mode == Mode::look && spec.effect != Effect::read) {
    refuse(Code::not_read_only, fmt::format("{} has side effects ({}); only reads are allowed here",
                                            spec.primitive, effect_name(spec.effect)));
  }
  if (scope.mode == Mode::act && !scope.in_step()) {
    refuse(Code::effect_outside_step, fmt::format("{} is called outside any step", spec.primitive));
  }
}

/// Cancels a once call later than what is around it: when a sibling fails it may finish within the
/// grace time. A stop reaches it at once.
class Shield {
 public:
  /// `outer` must outlive it.
  Shield(Loop& loop, Cancel& outer, std::chrono::milliseconds grace)
      : loop_(loop), outer_(outer), grace_(grace) {
    registration_ = outer.on_change([this] { pass_on(); });
  }
  const CancelPtr& node() const { return node_; }

 private:
  void pass_on() {
    if (outer_.reason() != CancelReason::sibling || outer_.level() != StopLevel::none) {
      node_->request(outer_.reason(), outer_.level());
    } else if (!deadline_) {
      deadline_.emplace(loop_, grace_, node_);
    }
  }

  Loop& loop_;
  Cancel& outer_;
  std::chrono::milliseconds grace_;
  CancelPtr node_ = Cancel::root();
  std::optional<Deadline> deadline_;
  Cancel::Registration registration_;
};

/// One call that the recipe makes. Lives in the frame of make_call().
struct CallRunner {
  Session& session;
  Scope& scope;
  const CallSpec& spec;

  Task<Json> run();
  Task<Json> run_again();
  Task<Json> run_once();
  Task<void> confirm() const;
  CallAction decide(const CallRequest& request) const;
  bool is_said_to_be_new(const CallRequest& request) const;
  const CallState* find_former(const CallRequest& request) const;
  CallAction take_moved(const CallRequest& request) const;
  void record_unattended() const;
  Task<Json> act(Sequence call, std::vector<Json> intents);
  Json record_end(Sequence call, Json result) const;
  void record_failure(Sequence call, const Error& error) const;
  bool is_repeated(const Error& error) const;
  bool may_be_repeated(const Error& error) const;
  Task<void> pause(const Error& error) const;
};

Task<Json> CallRunner::run() {
  return spec.effect == Effect::once ? run_once() : run_again();
}

Task<void> CallRunner::confirm() const {
  co_await spec.confirm();
  if (scope.cancel->requested()) {
    throw Cancelled(scope.cancel->reason());
  }
}

Task<Json> CallRunner::run_again() {
  if (spec.skip) {
    co_return co_await spec.skip();
  }
  if (spec.confirm) {
    co_await confirm();
  }
  if (spec.effect == Effect::idempotent) {
    co_await session.journal.durable();
  }
  Json result = co_await spec.run(scope.cancel, {}, {});
  co_return session.vault.conceal(std::move(result));
}

Task<Json> CallRunner::run_once() {
  Attempt& attempt = *scope.attempt;
  const CallRequest request = next_call_request(scope, spec);
  CallAction action = decide(request);
  if (const auto* claim = std::get_if<Claim>(&action)) {
    session.moved_calls.note_replayed(*claim->call);
    co_return co_await recorded_result(session, scope, *claim->call);
  }
  if (auto* stuck = std::get_if<Stuck>(&action)) {
    stop_unknown(session, attempt.path, attempt.number,
                 Error(Code::outcome_unknown, stuck->evidence));
  }
  if (spec.skip) {
    co_return co_await spec.skip();
  }
  if (spec.confirm) {
    co_await confirm();
  }
  Intent intent;
  if (spec.prepare) {
    intent = co_await spec.prepare(scope.cancel, request.occurrence);
  }
  if (scope.cancel->requested()) {
    throw Cancelled(scope.cancel->reason());
  }
  Json recorded = recordable(session.vault, intent.data);
  event::CallBegun begun{.primitive = spec.primitive,
                         .fingerprint = request.fingerprint,
                         .resource = intent.resource,
                         .occurrence = request.occurrence,
                         .arguments = spec.arguments,
                         .intent = std::move(recorded)};
  record_unattended();
  const Sequence call = session.journal.append(std::move(begun), attempt.path, attempt.number);
  attempt.claimed.insert(call);
  co_await session.journal.durable();
  if (scope.cancel->requested()) {
    record_failure(
        call, Error(Code::cancelled, "cancelled before it began").with_effect(EffectDone::none));
    throw Cancelled(scope.cancel->reason());
  }
  std::vector<Json> intents;
  intents.push_back(std::move(intent.data));
  co_return co_await act(call, std::move(intents));
}

/// Returns the finished call that differs from the request only in holding a value that has become
/// a secret since, or null. Earlier versions recognised fewer secrets in responses.
const CallState* recorded_before_it_was_secret(const Session& session, const Scope& scope,
                                               const CallRequest& request) {
  const RunState& state = session.state();
  for (const CallState* call : state.calls_of(*state.find_step(request.step))) {
    if (call->end == CallState::End::ok && call->primitive == request.primitive &&
        call->occurrence == request.occurrence && !scope.attempt->claimed.contains(call->begun) &&
        fingerprint(recordable(session.vault, call->arguments)) == request.fingerprint) {
      return call;
    }
  }
  return nullptr;
}

/// Asks the record, and stops the session if the call may be a former step's under another name.
CallAction CallRunner::decide(const CallRequest& request) const {
  const RunState& state = session.state();
  CallAction action = next_call_action(state, request, scope.attempt->claimed);
  if (std::holds_alternative<Stuck>(action)) {
    if (const CallState* same = recorded_before_it_was_secret(session, scope, request)) {
      return Claim{same};
    }
  }
  if (!std::holds_alternative<Act>(action) || is_said_to_be_new(request)) {
    return action;
  }
  const CallState* former = find_former(request);
  if (former == nullptr) {
    return take_moved(request);
  }
  if (!is_named(state.said_same, request.step)) {
    stop_at(request.step,
            looks_former(request.step, former->step,
                         fmt::format("the new step \"{}\" is about to repeat a call that the "
                                     "removed step \"{}\" {}: {} {}",
                                     request.step, former->step,
                                     former->end == CallState::End::ok ? "made" : "may have made",
                                     former->primitive, arguments_text(*former))));
  }
  record_rename(session, request.step, std::string(former->step));
  return next_call_action(state, request, scope.attempt->claimed);
}

/// Returns whether the step's calls need not be compared with those of other steps.
bool CallRunner::is_said_to_be_new(const CallRequest& request) const {
  const RunState& state = session.state();
  const StepState* step = state.find_step(request.step);
  return !session.settings.resumed || session.settings.accept_new || step == nullptr ||
         step->is_new || is_named(state.said_new, request.step);
}

/// Stops the session if an edit may have moved the call here from another step. After --same, takes
/// that call over; if it is still open, throws CutShort so that it is examined.
CallAction CallRunner::take_moved(const CallRequest& request) const {
  const RunState& state = session.state();
  const CallState* moved = session.moved_calls.find(state, session.view, request);
  if (moved == nullptr) {
    return Act{};
  }
  if (!is_named(state.said_same, request.step)) {
    stop_at(request.step, looks_moved(request.step, *moved));
  }
  session.journal.append(event::ValueRecorded{.function = std::string(kMovedCall),
                                              .key = std::to_string(moved->begun),
                                              .value = request.occurrence},
                         request.step, scope.attempt->number);
  if (moved->end == CallState::End::open) {
    throw CutShort(Error(
        Code::cancelled,
        fmt::format(
            "the {} call was interrupted in another step and has since been moved to this step",
            moved->primitive)));
  }
  return Claim{moved};
}

/// Returns the equal call of a step that the recipe no longer asks for; null if there is none.
const CallState* CallRunner::find_former(const CallRequest& request) const {
  const RunState& state = session.state();
  if (!session.former_calls || session.former_calls->is_outdated(state)) {
    session.former_calls.emplace(state);
  }
  return session.former_calls->find(state, session.view, request);
}

/// With --cancel-on-failure, the next run cancels this one after a crash without loading the
/// recipe. So the journal must say whether the step needs a person if the call is left open.
void CallRunner::record_unattended() const {
  const Json& flags = session.state().session.options;
  const Attempt& attempt = *scope.attempt;
  if (!flags.is_object() || !flags.value("cancel_on_failure", false) ||
      attempt.retries == nullptr) {
    return;
  }
  const StepOptions& options = attempt.retries->options;
  const bool is_unattended = options.on_unknown != OnUnknown::ask || options.idempotent;
  if (is_unattended != is_unattended_step(session.state(), attempt.path)) {
    session.journal.append(
        event::ValueRecorded{
            .function = std::string(kUnattended), .key = {}, .value = is_unattended},
        attempt.path, attempt.number);
  }
}

/// Does what a durable intent says, and records the end; none if nobody knows whether it happened.
Task<Json> CallRunner::act(Sequence call, std::vector<Json> intents) {
  const Shield shield(session.loop, *scope.cancel, session.settings.grace);
  CallSpec::Amend amend = [&of = session, call, path = scope.attempt->path,
                           number = scope.attempt->number](Json intent) -> Task<void> {
    Json recorded = recordable(of.vault, intent);
    of.journal.append(event::CallAmended{.call = call, .intent = std::move(recorded)}, path,
                      number);
    co_await of.journal.durable();
  };
  Json result;
  std::optional<Error> failure;  // a coroutine cannot wait inside a handler
  try {
    result = co_await spec.run(shield.node(), std::move(intents), amend);
  } catch (const Error& error) {
    failure = error;
  }
  const bool is_open = failure && failure->effect == EffectDone::unknown;
  if (is_open && spec.asks_at_once && !scope.cancel->requested() && session.dry_run == nullptr) {
    const CallState& begun = session.state().calls[session.state().call_index.at(call)];
    failure = co_await examine_failure(session, begun, std::move(*failure), scope.cancel);
    if (!failure) {
      co_return co_await recorded_result(session, scope, begun);
    }
  }
  if (failure && failure->effect == EffectDone::unknown) {
    throw CutShort(*failure);
  }
  if (failure) {
    record_failure(call, *failure);
    throw *failure;
  }
  result = record_end(call, std::move(result));
  if (scope.cancel->requested()) {
    throw Cancelled(scope.cancel->reason());
  }
  co_return result;
}

/// Returns the result as the recipe may see it.
Json CallRunner::record_end(Sequence call, Json result) const {
  result = session.vault.conceal(std::move(result));
  RawJson recorded =
      session.vault.empty() ? valid_json(result) : valid_json(session.vault.to_references(result));
  if (recorded.text().size() > kInlineResult) {
    recorded = RawJson::of({{"$blob", session.journal.put_blob(recorded.text())}});
  }
  session.journal.append(
      event::CallEnded{
          .call = call, .result = std::move(recorded), .error = nullptr, .settled = {}},
      scope.attempt->path, scope.attempt->number);
  return result;
}

void CallRunner::record_failure(Sequence call, const Error& error) const {
  event::CallEnded ended{.call = call, .result = {}, .error = {}, .settled = {}};
  ended.error = recordable(session.vault, error.to_json());
  session.journal.append(std::move(ended), scope.attempt->path, scope.attempt->number);
}

/// Returns whether the call alone is made again. After a transient error the whole body is instead.
bool CallRunner::is_repeated(const Error& error) const {
  const Retries* retries = scope.attempt->retries;
  if (scope.mode == Mode::look || spec.is_handled || retries == nullptr) {
    return false;
  }
  const RetryPolicy& policy = retries->options.retry;
  return retries->failed + 1 < policy.attempts && policy.on.empty() && !error.transient &&
         may_pass(error) && !is_refused_login(error) && may_be_repeated(error);
}

/// Returns whether two calls leave the world as one would; if not, notes why.
bool CallRunner::may_be_repeated(const Error& error) const {
  Retries& retries = *scope.attempt->retries;
  if (spec.effect != Effect::once || retries.options.idempotent || retries.options.reads ||
      proves_nothing_done(error)) {
    return true;
  }
  retries.refused = error.message;
  retries.why = fmt::format("{} may have taken effect; set idempotent = true to allow retries",
                            spec.primitive);
  return false;
}

/// What the body did before the call is not done again.
Task<void> CallRunner::pause(const Error& error) const {
  Retries& retries = *scope.attempt->retries;
  const RetryPolicy& policy = retries.options.retry;
  const std::chrono::milliseconds delay = policy.delay(++retries.failed);
  session.show_wait(scope,
                    fmt::format("attempt {} of {} failed: {} {}", retries.failed, policy.attempts,
                                code_text(error.code), error.message),
                    session.loop.clock().now() + delay.count());
  co_await session.loop.sleep(delay, scope.cancel);
  session.show_wait(scope, "", 0);
  if (spec.effect == Effect::once) {
    --scope.attempt->occurrences[{spec.primitive, spec.fingerprint()}];  // it is the same call
  }
}

}  // namespace

std::string CallSpec::fingerprint() const {
  const Json& compared = identity.is_null() ? arguments : identity;
  return recorded_fingerprint.empty() ? runbook::fingerprint(compared) : recorded_fingerprint;
}

Task<Json> make_call(Session& session, Scope& scope, CallSpec spec) {
  refuse_wrong_place(scope, spec);
  if (scope.cancel->requested()) {
    throw Cancelled(scope.cancel->reason());
  }
  if (session.settings.replay_only && scope.mode == Mode::act) {
    co_return co_await replay_call(session, scope, std::move(spec));
  }
  CallRunner runner{session, scope, spec};
  for (;;) {
    std::optional<Error> failure;
    try {
      co_return co_await runner.run();
    } catch (const Error& error) {
      if (!runner.is_repeated(error)) {
        throw;
      }
      failure = error;  // a coroutine cannot wait inside a handler
    }
    co_await runner.pause(*failure);
  }
}

CallRequest next_call_request(const Scope& scope, const CallSpec& spec) {
  std::string print = spec.fingerprint();
  const std::uint32_t occurrence = scope.attempt->occurrences[{spec.primitive, print}]++;
  return {.step = scope.attempt->path,
          .primitive = spec.primitive,
          .fingerprint = std::move(print),
          .occurrence = occurrence};
}

}  // namespace runbook
