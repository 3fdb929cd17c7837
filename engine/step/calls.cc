#include "engine/step/calls.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/secrets/protected_values.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/stops/unattended.h"
#include "engine/step/advance_decisions.h"
#include "engine/step/deadline.h"
#include "engine/step/examination.h"
#include "engine/step/fingerprint.h"
#include "engine/step/once_matching.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/replay/call_tracing.h"
#include "engine/step/replay/replayed_call.h"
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
  ReplayedCall* traced = nullptr;  ///< this call, or the primitive written in Lua that makes it
  bool is_inner = false;           ///< the latter

  Task<Json> run();
  Task<Json> run_again();
  Task<Json> run_once();
  Task<void> confirm() const;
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
  if (spec.effect != Effect::read) {
    reject_call_in_decided_group(session, scope, spec.primitive);
  }
  if (spec.effect == Effect::idempotent) {
    require_accounted_work(session, scope);
  }
  if (spec.skip) {
    co_return co_await spec.skip();
  }
  if (spec.confirm) {
    co_await confirm();
  }
  scope.attempt->has_new_values = true;
  if (spec.effect == Effect::idempotent) {
    if (traced != nullptr && traced->begin_effect()) {
      co_await traced->save();
    }
    co_await session.journal.durable();
  }
  Json result = co_await spec.run(scope.cancel, {}, {});
  if (traced != nullptr && traced->ends_in_journal()) {
    co_await session.journal.durable();
  }
  co_return session.vault.conceal(std::move(result));
}

Task<Json> CallRunner::run_once() {
  Attempt& attempt = *scope.attempt;
  const CallRequest request = next_call_request(scope, spec);
  if (const CallState* recorded = match_once_call(session, scope, spec, request, traced)) {
    co_return co_await recorded_result(session, scope, *recorded);
  }
  reject_call_in_decided_group(session, scope, spec.primitive);
  require_accounted_work(session, scope);
  if (spec.skip) {
    co_return co_await spec.skip();
  }
  if (spec.confirm) {
    co_await confirm();
  }
  attempt.has_new_values = true;
  if (traced != nullptr && traced->begin_effect()) {
    co_await traced->save();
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
                         .intent = std::move(recorded),
                         .description = spec.description};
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
    session.journal.append(records::kUnattended.event(is_unattended), attempt.path, attempt.number);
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
  if (traced != nullptr && !is_inner) {
    traced->finish(result);  // the trace has the call's changes before the journal has its end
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
  RawJson recorded = valid_json(result);
  if (session.vault.mentions(recorded.text())) {  // to_references() copies the result
    recorded = valid_json(session.vault.to_references(result));
  }
  if (recorded.text().size() > kInlineResult) {
    if (const auto* values = session.journal.protected_values();
        values != nullptr && !values->empty()) {
      recorded = valid_json(session.journal.protect(session.vault.to_references(result)));
    }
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
  const std::chrono::milliseconds delay = retry_delay(policy, ++retries.failed, error);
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

Task<Json> make_call(Session& session, Scope& scope, CallSpec&& spec) {
  refuse_wrong_place(scope, spec);
  if (scope.cancel->requested()) {
    throw Cancelled(scope.cancel->reason());
  }
  if (spec.effect == Effect::once) {
    spec.recorded_fingerprint = spec.fingerprint();  // hashes the arguments only once
  }
  CallTracing tracing(session, scope, spec);
  if (std::optional<Json> earlier = tracing.start()) {
    co_return std::move(*earlier);
  }
  if (tracing.own() != nullptr && tracing.own()->needs_preview()) {
    const bool is_unchanged = co_await spec.traced.changes_nothing();
    if (std::optional<Json> earlier = tracing.own()->replay_after_preview(is_unchanged)) {
      co_return std::move(*earlier);
    }
  }
  if (session.settings.replay_only && scope.mode == Mode::act &&
      (tracing.own() == nullptr || spec.effect != Effect::read)) {
    co_return co_await replay_call(session, scope, spec);
  }
  CallRunner runner{session, scope, spec, tracing.traced(), tracing.own() == nullptr};
  for (;;) {
    Json result;
    std::optional<Error> failure;  // a coroutine cannot wait inside a handler
    try {
      result = co_await runner.run();
    } catch (const Error& error) {
      failure = error;
    } catch (const std::exception&) {
      tracing.interrupt();
      throw;
    }
    if (!failure) {
      tracing.finish(result);
      co_return result;
    }
    if (!runner.is_repeated(*failure)) {
      co_return tracing.fail(*failure);
    }
    co_await runner.pause(*failure);
  }
}

}  // namespace runbook
