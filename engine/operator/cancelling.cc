#include "engine/operator/cancelling.h"

#include <fmt/format.h>

#include "engine/base/identity.h"
#include "engine/base/path.h"
#include "engine/journal/open_call.h"
#include "engine/step/examination.h"

namespace runbook {

void request_cancel(EngineParts& parts) {
  if (parts.purpose != Purpose::cancel) {
    parts.session.root.cancel->request(CancelReason::stop, StopLevel::terminate);
  }
}

void record_cancel(EngineParts& parts, const std::string& reason) {
  if (!parts.journal.state().cancel) {
    parts.journal.append(
        event::CancelRequested{.reason = parts.vault.conceal(reason), .actor = actor_name()});
  }
}

std::vector<std::string> reruns_of_cancel(const RunState& state,
                                          const std::vector<std::string>& reruns) {
  for (const std::string& step : reruns) {
    if (!is_under(step, "finally")) {
      throw Error(Code::run_finished, fmt::format("the run was cancelled by {}: only its finally "
                                                  "steps can run, and {} is not a finally step",
                                                  state.cancel->actor, step));
    }
  }
  return reruns;
}

Task<void> settle_payments(EngineParts& parts, bool force) {
  if (!force) {
    co_await settle_calls(parts.session, OpenCalls::payments);
    co_return;
  }
  const RunState& state = parts.journal.state();
  for (const std::uint32_t index : state.open_calls) {
    const CallState& call = state.calls[index];
    if (!call.resource.empty() && parts.session.notice) {
      parts.session.notice("this call may still take effect: " + open_call_text(call));
    }
  }
}

bool is_cancelled(const RunState& state) {
  return state.cancel && !state.finished;
}

}  // namespace runbook
