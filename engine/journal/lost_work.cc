#include "engine/journal/lost_work.h"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/journal/events/event.h"
#include "engine/journal/fold.h"
#include "engine/journal/signed_nonce.h"
#include "engine/journal/submission.h"

namespace runbook {
namespace {

bool is_signed_payment(const CallState& call) {
  return signed_nonce({}, call, SignedNonce::State::paid).has_value();
}

RunState state_left_by(Store& store, const std::string& run, const LostSession& lost) {
  RunState state;
  store.read_events(run, 0, [&](StoredEvent& event) {
    if (event.sequence <= lost.last) {
      apply(state, decode(std::move(event)));
    }
  });
  return state;
}

}  // namespace

std::vector<std::string> steps_under_way(Store& store, const std::string& run,
                                         const LostSession& lost) {
  const RunState state = state_left_by(store, run, lost);
  std::vector<const StepState*> active;
  std::set<std::string> parents;  // their bodies are waiting for an inner step
  for (const StepState& step : state.steps) {
    if (step.started >= lost.first &&
        (step.state == State::running || step.state == State::waiting)) {
      active.push_back(&step);
      for (std::size_t end = step.path.find('/'); end != std::string::npos;
           end = step.path.find('/', end + 1)) {
        parents.insert(step.path.substr(0, end));
      }
    }
  }
  std::vector<std::string> steps;
  for (const StepState* step : active) {
    const std::vector<const CallState*> open = state.open_calls_of(step->path);
    const bool is_paying = std::ranges::any_of(open, [&](const CallState* call) {
      return call->begun >= step->started && is_signed_payment(*call);
    });
    if (state.session_open && !only_waits(step->kind) && !is_paying &&
        !parents.contains(step->path)) {
      steps.push_back(step->path);
    }
  }
  return steps;
}

bool has_job_stopped(Store& store, const std::string& run, const LostSession& lost) {
  return lost.remaining.count() == 0 && is_job_session(state_left_by(store, run, lost).session);
}

bool may_still_act(const LostSession& lost, const CallState& call) {
  return call.end == CallState::End::open && call.begun >= lost.first && call.begun <= lost.last &&
         !is_signed_payment(call);
}

}  // namespace runbook
