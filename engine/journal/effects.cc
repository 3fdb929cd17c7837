#include "engine/journal/effects.h"

#include <type_traits>
#include <utility>

#include "engine/base/error.h"
#include "engine/journal/decided_calls.h"
#include "engine/journal/given_up.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/signed_nonce.h"
#include "engine/journal/submission.h"

namespace runbook {
namespace {

/// What an event changes in the store besides itself.
class EffectsOf {
 public:
  EffectsOf(Append& append, const Event& event, const RunState& before)
      : append_(append), event_(event), before_(before) {}

  /// What open calls have signed may still happen, and nobody wants it. What finished ones did
  /// stays done, unless the target has lost it.
  void give_up(const std::vector<const CallState*>& calls) {
    const Json& error = before_.error;
    const bool is_lost =
        error.is_object() && error.value("code", "") == code_text(Code::target_changed);
    for (const CallState* call : calls) {
      if (call->end == CallState::End::open) {
        keep_nonce(*call, SignedNonce::State::unwanted);
      } else if (is_lost) {
        if (std::optional<SignedNonce> paid = made_again(append_.run, *call)) {
          append_.nonces.push_back(std::move(*paid));
        }
      }
    }
  }

  void operator()(const event::SessionStarted& session) {
    set_row(RunPhase::running, is_job_session(session) ? kExitWhileSubmitted : -1);
    apply_enclosing_decisions();
  }
  void operator()(const event::SessionEnded& session) {
    if (!outlasts_session(before_, session)) {
      set_row(session.state, session.exit);
    }
  }
  // A finished run stays finished until the session of its undo or --rerun starts.
  void operator()(const event::ValueRecorded& recorded) {
    if (records::kSubmission.matches(recorded) && !before_.finished) {
      set_row(RunPhase::running, kExitWhileSubmitted);
    } else if (records::kSubmissionEnd.matches(recorded)) {
      set_row(before_.phase, before_.exit);
    }
  }
  void operator()(const event::RunFinished& run) {
    append_.run_state = static_cast<int>(run.state);
  }
  void operator()(const event::CallBegun& call) {
    if (!call.resource.empty()) {
      open(event_.sequence, event_.step, call.primitive, call.resource, call.intent);
    }
  }
  void operator()(const event::CallAmended& amended) {
    const CallState* call = find(amended.call);
    if (call != nullptr && !call->resource.empty()) {
      open(call->begun, call->step, call->primitive, call->resource, amended.intent);
    }
  }
  void operator()(const event::CallEnded& ended) {
    const CallState* call = find(ended.call);
    if (call != nullptr && !call->resource.empty()) {
      append_.closed.push_back(ended.call);
      if (ended.error.is_null()) {
        const bool is_mark = ended.settled == kSettledByCallDone;
        keep_nonce(*call, is_mark ? SignedNonce::State::left : SignedNonce::State::paid);
      }
    }
  }
  // A person's word is no receipt.
  void operator()(const event::StepMarked& marked) {
    if (marked.state == State::ok && marked.renamed_from.empty()) {
      for (const CallState* call : open_calls_under(before_, event_.step)) {
        if (call->step == event_.step || !is_given_up(before_, *call, event_.step)) {
          keep_nonce(*call, SignedNonce::State::left);
        }
      }
    } else if (marked.state == State::interrupted) {
      withdraw_mark();
    }
    if (!marked.renamed_from.empty()) {
      apply_decisions_at_new_name(marked.renamed_from);
    }
  }
  void operator()(const event::CallMarked& marked) {
    const CallState* call = find(marked.call);
    if (marked.done && call != nullptr && call->end == CallState::End::open) {
      keep_nonce(*call, SignedNonce::State::left);
    }
  }
  void operator()(const event::StatePut& put) {
    append_.state.push_back({.key = put.key,
                             .value = dump_json(put.value),
                             .run = append_.run,
                             .step = event_.step,
                             .time = event_.time});
  }
  struct None {};
  template <typename Other>
  None operator()(const Other& /*event*/) {
    return {};
  }

 private:
  /// A payment below the step no longer counts as done, unless it has a mark of its own.
  void withdraw_mark() {
    for (const CallState* call : unmarked_calls_under(before_, event_.step)) {
      if (!call->said_done.value_or(false)) {
        keep_nonce(*call, SignedNonce::State::unwanted);
      }
    }
  }
  /// A rename can move an open payment to a path that was skipped or marked in advance.
  void apply_decisions_at_new_name(const std::string& former) {
    for (const CallState* call : open_calls_under(before_, former)) {
      CallState moved = *call;
      moved.step = event_.step + call->step.substr(former.size());
      if (deciding_step(before_, *call) == nullptr && deciding_step(before_, moved) != nullptr) {
        keep_nonce(*call, is_given_up(before_, moved) ? SignedNonce::State::unwanted
                                                      : SignedNonce::State::left);
      }
    }
  }
  /// Up to version 0.6.0, a skip or mark did not change the nonces of the steps below it.
  void apply_enclosing_decisions() {
    for (const std::uint32_t index : before_.open_calls) {
      const CallState& call = before_.calls[index];
      const StepState* above = decided_ancestor(before_, call.step);
      const StepState* own = before_.find_step(call.step);
      if (above != nullptr && (own == nullptr || above->finished > own->finished)) {
        keep_nonce(call, is_given_up(before_, call) ? SignedNonce::State::unwanted
                                                    : SignedNonce::State::left);
      }
    }
  }
  void set_row(RunPhase phase, int exit) {
    append_.run_state = static_cast<int>(phase);
    append_.run_exit = exit;
  }
  const CallState* find(Sequence sequence) const {
    const auto entry = before_.call_index.find(sequence);
    return entry == before_.call_index.end() ? nullptr : &before_.calls[entry->second];
  }
  void keep_nonce(const CallState& call, SignedNonce::State state) {
    if (std::optional<SignedNonce> nonce = signed_nonce(append_.run, call, state)) {
      append_.nonces.push_back(std::move(*nonce));
    }
  }
  void open(Sequence call, const std::string& step, const std::string& primitive,
            const std::string& resource, const Json& intent) {
    append_.opened.push_back({.run = append_.run,
                              .call = call,
                              .step = step,
                              .primitive = primitive,
                              .resource = resource,
                              .intent = dump_json(intent)});
  }

  Append& append_;
  const Event& event_;
  const RunState& before_;
};

}  // namespace

bool has_effects(const Payload& payload) {
  return gives_up_calls(payload) || std::visit(
                                        [](const auto& event) {
                                          using Result =
                                              std::invoke_result_t<EffectsOf&, decltype(event)>;
                                          return !std::is_same_v<Result, EffectsOf::None>;
                                        },
                                        payload);
}

void collect_effects(Append& append, const Event& event, const RunState& before) {
  EffectsOf effects(append, event, before);
  effects.give_up(calls_given_up(event, before));
  std::visit([&](const auto& payload) { effects(payload); }, event.payload);
}

}  // namespace runbook
