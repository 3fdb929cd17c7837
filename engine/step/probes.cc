#include "engine/step/probes.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/base/duration.h"
#include "engine/base/log.h"
#include "engine/io/process/unstoppable.h"
#include "engine/step/recorded_ends.h"

namespace runbook {
namespace {

constexpr std::chrono::milliseconds kFirstWait{1'000};
constexpr std::chrono::milliseconds kLongestWait{30'000};

/// Returns what the probe says. One that fails has not said "no": an error that may pass counts as
/// in progress, any other as "cannot tell".
Task<Outcome> ask_once(const Probe& probe) {
  try {
    co_return co_await probe();
  } catch (const Error& error) {
    co_return error.transient ? Outcome::in_progress(error.message)
                              : Outcome::cannot_tell(error.message);
  }
}

/// Returns what the step's own probe is given: {primitive, arguments, intent, result?} of each
/// call, in order.
Task<Json> describe_calls(Session& session, const Scope& scope) {
  Json list = Json::array();
  for (const CallState* call : session.state().calls_of(*session.state().find_step(scope.path))) {
    Json arguments = session.present_arguments ? session.present_arguments(*call) : call->arguments;
    Json entry{{"primitive", call->primitive},
               {"arguments", std::move(arguments)},
               {"intent", call->intents.back()}};
    if (call->end == CallState::End::ok) {
      Json result = co_await recorded_result(session, scope, *call);
      entry["result"] = std::move(result);
    }
    list.push_back(std::move(entry));
  }
  Json described = session.vault.from_references(std::move(list));
  co_return described;
}

}  // namespace

Task<Outcome> ask_until_settled(Session& session, Probe probe, std::string path,
                                std::chrono::milliseconds limit, CancelPtr cancel) {
  const auto deadline = session.loop.clock().steady() + limit;
  std::chrono::milliseconds wait = kFirstWait;
  for (;;) {
    log_debug(fmt::format("probe of step \"{}\" started", path));
    Outcome outcome = Outcome::in_progress(unstoppable_processes(path));
    if (outcome.text.empty()) {  // otherwise the evidence may still change
      outcome = co_await ask_once(probe);
    }
    log_debug(fmt::format("probe of step \"{}\": {}{}{}", path, verdict_of(outcome),
                          outcome.text.empty() ? "" : ": ", outcome.text));
    if (outcome.kind != Outcome::Kind::in_progress) {
      co_return outcome;
    }
    if (session.loop.clock().steady() + wait > deadline) {
      co_return Outcome::cannot_tell(
          fmt::format("still in progress after {}: {}", format_duration(limit), outcome.text));
    }
    session.notice(fmt::format(
        "{}: a call from an earlier attempt is still in progress: {}; checking again in {}", path,
        outcome.text, format_duration(wait)));
    co_await session.loop.sleep(wait, cancel);
    wait = std::min(wait * 2, kLongestWait);
  }
}

Task<Outcome> ask_step_probe(Session& session, const std::string& path, const StepSpec& spec,
                             std::chrono::milliseconds limit, CancelPtr cancel) {
  Attempt looking;
  looking.path = path;
  looking.number = session.state().find_step(path)->attempts;
  Scope scope{.path = path, .attempt = &looking, .cancel = cancel->child(), .mode = Mode::look};
  const Json calls = co_await describe_calls(session, scope);
  Probe probe = [&spec, &scope, &calls] { return spec.options.probe(scope, calls); };
  co_return co_await ask_until_settled(session, std::move(probe), path, limit, cancel);
}

}  // namespace runbook
