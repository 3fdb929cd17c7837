#include "engine/session/stops.h"

#include <fmt/core.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <utility>

#include "engine/journal/open_call.h"
#include "engine/session/outages.h"

namespace runbook {
namespace {

/// "pid 4133, 4140"; empty if nothing runs.
std::string named_pids(const std::vector<int>& pids) {
  constexpr std::size_t kNamed = 5;
  std::string text = pids.empty() ? "" : "pid ";
  for (std::size_t i = 0; i < std::min(pids.size(), kNamed); ++i) {
    text += fmt::format("{}{}", i == 0 ? "" : ", ", pids[i]);
  }
  return pids.size() > kNamed ? fmt::format("{} and {} more", text, pids.size() - kNamed) : text;
}

std::string what_a_stop_does(StopLevel level, const Processes& processes) {
  const std::string saving = processes.saving();
  if (level > StopLevel::interrupt && !saving.empty()) {
    return saving +
           ", and receives no further signals until then. To stop it immediately, use kill -9";
  }
  const std::vector<int> children = processes.alive();
  const std::string pids = named_pids(children);
  switch (level) {
    case StopLevel::interrupt:
      return pids.empty()
                 ? "stopping; press Ctrl-C again to stop without waiting for requests in progress"
                 : fmt::format(
                       "sent SIGINT to {}, waiting for it to exit; press Ctrl-C again to stop "
                       "waiting (the outcome may then be unknown)",
                       pids);
    case StopLevel::terminate:
      return pids.empty()
                 ? "stopping now; press Ctrl-C again to kill the remaining processes"
                 : fmt::format(
                       "sent SIGTERM to {}; press Ctrl-C again to kill the remaining processes",
                       pids);
    default:
      return "killing the remaining processes" + (pids.empty() ? "" : ": " + pids);
  }
}

/// A signal only closes the connection to a command on another host.
void report_remote_commands(const RunState& state, RunReporter& reporter) {
  for (const std::uint32_t index : state.open_calls) {
    const CallState& call = state.calls[index];
    const Json& intent = call.intents.front();  // "known" has the data of a Lua module
    if (intent.contains("known") && intent.at("known").contains("keeps_running")) {
      reporter.notice("a remote command keeps running, and a resume waits for it: " +
                      open_call_text(call));
    }
  }
}

Task<void> stop_after(Loop& loop, std::chrono::milliseconds limit, CancelPtr root, bool& passed) {
  co_await loop.sleep(limit, Cancel::root());
  passed = true;
  root->request(CancelReason::stop, StopLevel::terminate);
}

}  // namespace

Stops::Stops(EngineParts& parts, RunReporter& reporter,
             std::optional<std::chrono::milliseconds> timeout, std::function<void()> on_hang_up)
    : signals_(
          parts.loop,
          [this, &reporter, &parts, root = parts.session.root.cancel](StopLevel level, int signal) {
            const bool is_first = signal_ == 0;
            signal_ = is_first ? signal : signal_;
            root->request(CancelReason::stop, level);
            next_signal_->request(CancelReason::stop, level);
            reporter.notice(what_a_stop_does(level, parts.processes));
            if (is_first) {
              report_remote_commands(parts.session.state(), reporter);
            }
            stop_during_outage(parts, reporter, level);
          },
          std::move(on_hang_up)) {
  report_outages(parts, reporter);
  if (timeout) {
    parts.loop.spawn(stop_after(parts.loop, *timeout, parts.session.root.cancel, timed_out_));
  }
}

RunReport Stops::ending() const {
  RunReport ending;
  ending.phase = RunPhase::interrupted;
  ending.exit = timed_out_ ? 124 : signal_ == SIGINT ? 130 : 143;
  if (timed_out_) {
    ending.error = Error(Code::timed_out, "the session reached its time limit");
  }
  return ending;
}

}  // namespace runbook
