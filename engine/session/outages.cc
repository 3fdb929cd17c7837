#include "engine/session/outages.h"

#include <fmt/core.h>

#include <chrono>
#include <string>

#include "engine/base/duration.h"
#include "engine/store/lock_holder.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

/// The JSON and quiet formats drop notices, and the live view would overwrite a line on stderr.
void tell_outage(RunReporter& reporter, const std::string& sentence) {
  if (reporter.observer.is_live()) {
    reporter.notice(sentence);
  } else {
    say_on_stderr(sentence);
  }
}

Task<void> wait_for_validity(EngineParts& parts, bool is_valid) {
  const CancelPtr never = Cancel::root();
  while (parts.journal.shared_store()->is_lease_valid(parts.run_id) != is_valid) {
    co_await parts.loop.sleep(std::chrono::milliseconds(100), never);
  }
}

Task<void> watch_outages(EngineParts& parts, RunReporter& reporter) {
  for (;;) {
    co_await wait_for_validity(parts, false);
    const auto left = std::chrono::ceil<std::chrono::seconds>(
        parts.journal.shared_store()->lease_of(parts.run_id)->time_left());
    if (left.count() > 0) {
      const std::string cause = parts.journal.shared_store()->lease_failure(parts.run_id);
      tell_outage(reporter,
                  fmt::format("warning: {}\nRetrying for {}; running commands continue until then, "
                              "and nothing new starts",
                              cause.empty() ? "the database is not responding" : cause,
                              format_duration(left)));
    }
    co_await wait_for_validity(parts, true);
    tell_outage(reporter, "The database is reachable again, and the run continues.");
  }
}

Task<void> stop_once_expired(EngineParts& parts, RunReporter& reporter, StopLevel level) {
  co_await wait_for_validity(parts, false);
  if (level == StopLevel::kill) {
    parts.journal.shared_store()->lease_of(parts.run_id)->revoke();
  } else {
    tell_outage(reporter,
                fmt::format("Waiting for the database, to record the stop. To exit without that, "
                            "press Ctrl-C {}.",
                            level == StopLevel::interrupt ? "two more times" : "again"));
  }
}

}  // namespace

void report_outages(EngineParts& parts, RunReporter& reporter) {
  if (parts.journal.shared_store() != nullptr) {
    parts.loop.spawn(watch_outages(parts, reporter));
  }
}

void stop_during_outage(EngineParts& parts, RunReporter& reporter, StopLevel level) {
  if (parts.journal.shared_store() != nullptr) {
    parts.loop.spawn(stop_once_expired(parts, reporter, level));
  }
}

}  // namespace runbook
