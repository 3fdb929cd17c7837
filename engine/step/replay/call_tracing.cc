#include "engine/step/replay/call_tracing.h"

#include <cstdint>
#include <utility>

#include "engine/step/replay/concurrent_writes.h"
#include "engine/step/replay/overwritten_edits.h"

namespace runbook {

/// The journal is enough for a successful once call that has no earlier call to be compared with.
/// This is the most common call, so it should cost nothing more.
bool CallTracing::is_traced_only_on_failure() const {
  for (const Attempt* at = scope_.attempt; at != nullptr && at->number != 0; at = at->parent) {
    if (at->replay || at->number > 1) {
      return false;
    }
  }
  const ReplayTraits& traits = *spec_.traced.traits;
  if (traits.deploys != nullptr || traits.rolls_back != nullptr || is_ending(scope_.path)) {
    return false;  // see rollback_watch.h
  }
  return spec_.effect == Effect::once && !session_.settings.resumed && !spec_.confirm;
}

std::optional<Json> CallTracing::start() {
  if (spec_.traced.traits == nullptr || !ReplayedCall::is_traced(session_, scope_)) {
    return std::nullopt;
  }
  const bool uses_content =
      spec_.traced.traits->reads_content || spec_.traced.traits->replaces_content;
  if (uses_content && session_.dry_run == nullptr && !session_.settings.replay_only) {
    write_ = ConcurrentWrites::of(session_).add_call(*scope_.attempt, spec_);
  }
  std::optional<Json> earlier = start_trace();
  if (write_ && !earlier) {
    // A rejected write is not traced, so a new attempt reads the file again without a conflict.
    ConcurrentWrites::of(session_).check(*write_);
  }
  return earlier;
}

std::optional<Json> CallTracing::start_trace() {
  Attempt& attempt = *scope_.attempt;
  if (attempt.replay && attempt.replay->running_body) {
    enclosing_ = attempt.replay->running_body.get();
    enclosing_->add_inner_call(spec_);
    return std::nullopt;
  }
  is_deferred_ = is_traced_only_on_failure();
  if (is_deferred_) {
    return std::nullopt;
  }
  own_ = std::make_unique<ReplayedCall>(session_, attempt, spec_);
  std::optional<Json> earlier = own_->replay();
  if (!earlier && !own_->earlier_directory().empty()) {
    spec_.traced.use_directory(own_->earlier_directory());
  }
  return earlier;
}

void CallTracing::finish(Json& result) {
  if (write_) {
    ConcurrentWrites::of(session_).finish(*write_, result);
  }
  if (own_) {
    own_->finish(result);
  } else if (enclosing_ != nullptr) {
    enclosing_->finish_inner_call(spec_, result);
  }
}

Json CallTracing::fail(const Error& error) {
  if (is_deferred_) {
    // The call's key has the number of equal calls before it.
    std::uint32_t& count = scope_.attempt->occurrences.at({spec_.primitive, spec_.fingerprint()});
    --count;
    own_ = std::make_unique<ReplayedCall>(session_, *scope_.attempt, spec_);
    ++count;
    own_->begin_effect();
  }
  if (own_) {
    if (std::optional<Json> earlier = own_->fail(error)) {
      return std::move(*earlier);
    }
  } else if (enclosing_ != nullptr) {
    enclosing_->fail_inner_call(error);
  }
  throw Error(error);
}

void CallTracing::interrupt() {
  if (own_) {
    own_->interrupt();
  }
}

}  // namespace runbook
