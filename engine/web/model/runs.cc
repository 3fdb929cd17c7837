#include "engine/web/model/runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/load.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/session/opened_run.h"
#include "engine/view/errors/stop_reason.h"
#include "engine/view/job_status.h"
#include "engine/web/http/message.h"
#include "engine/web/model/run_inputs.h"

namespace runbook::web {

namespace {

constexpr std::size_t kFollowedRuns = 128;
constexpr Sequence kFollowedEvents = 1'000'000;
constexpr std::size_t kCachedStatuses = 4096;
constexpr std::chrono::milliseconds kUpdateInterval{750};

const StepState* waiting_step(const RunState& state, bool is_answered) {
  for (const auto& [path, question] : state.questions) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && step->state == State::waiting &&
        question.answer.has_value() == is_answered) {
      return step;
    }
  }
  return nullptr;
}

const StepState* step_with_open_question(const RunState& state, Timestamp now) {
  for (const auto& [path, question] : state.questions) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && step->state == State::waiting && question.is_open(now)) {
      return step;
    }
  }
  return nullptr;
}

std::string error_detail(const RunState& state, const Json& error) {
  const std::string path = shown_step(state, string_field(error, "path"));
  return path + (path.empty() ? "" : ": ") + string_field(error, "message");
}

std::string cancellation_detail(const RunState& state) {
  if (is_cancelled_by_failure(state)) {
    for (const StepState& step : state.steps) {
      if (step.state == State::failed && !step.handled && !step.value.empty()) {
        return error_detail(state, step.value.parse());
      }
    }
  }
  return why_not_moving(state, RunPhase::cancelled, 0, state.updated, "");
}

std::string status_detail(const LiveRun& run, const std::string& shown, const StepState* asking) {
  const RunState& state = run.state();
  if (shown == "cancelled") {
    return cancellation_detail(state);
  }
  if (std::string repair = run.repair_status(); !repair.empty() && asking == nullptr) {
    return repair;
  }
  if (shown == "waiting") {
    if (asking != nullptr) {
      return fmt::format("{}: needs {}", shown_step(state, asking->path),
                         asking->waiting_for.text());
    }
    if (const StepState* step = waiting_step(state, false)) {
      return shown_step(state, step->path) + ": expired, waiting for a resume";
    }
    const StepState* step = waiting_step(state, true);
    return step == nullptr
               ? waits_summary(suspended_waits(state))
               : fmt::format("{}: {}, waiting for a resume", shown_step(state, step->path),
                             state.questions.at(step->path).answer->verdict);
  }
  if (shown == "failed" || shown == "unknown") {
    return error_detail(state, state.error);
  }
  return state.steps.empty() ? "" : "at " + shown_step(state, state.steps.back().path);
}

RunOrigin origin_of(const RunState& state) {
  const event::RunCreated& created = state.created;
  RunOrigin origin{.profile = created.profile.is_string() ? value_text(created.profile) : "",
                   .user = created.user,
                   .parameters = parameters_line(given_parameters(state))};
  const Json parameters = public_parameters(state);
  for (const auto& [name, value] : parameters.items()) {
    origin.all_parameters += fmt::format("{}={} ", name, value_text(value));
  }
  return origin;
}

}  // namespace

std::string displayed_state(const RunState& state, bool driven) {
  return std::string(driven && waiting_step(state, false) != nullptr ? "waiting"
                                                                     : shown_phase(state, driven));
}

void Runs::locked(const std::function<void()>& use) {
  const std::unique_lock lock(mutex_, std::chrono::seconds(10));
  if (!lock.owns_lock()) {
    reject(503, "the store is not responding", "check it with runbook doctor");
  }
  connection_.use(use);
}

void Runs::require_database() {
  if (site_.project.shared) {
    locked([this] { store().select_runs({.limit = 1}); });
  }
}

LiveRun& Runs::updated(const std::string& id) {
  auto known = followed_.extract(id);  // an error discards it
  auto run = known.empty() ? std::make_unique<LiveRun>(site_, id) : std::move(known.mapped().run);
  run->update(store());
  Sequence events = 0;
  for (const auto& entry : followed_) {
    events += entry.second.run->state().last;
  }
  while (followed_.size() >= kFollowedRuns || events > kFollowedEvents) {
    const auto oldest = std::ranges::min_element(
        followed_, {}, [](const auto& entry) { return entry.second.updated; });
    events -= oldest->second.run->state().last;
    followed_.erase(oldest);
  }
  return *(followed_[id] = {std::move(run), site_.clock.steady()}).run;
}

LiveRun& Runs::recent(const std::string& id) {
  const auto found = followed_.find(id);
  if (found != followed_.end() && site_.clock.steady() < found->second.updated + kUpdateInterval) {
    return *found->second.run;
  }
  return updated(id);
}

const RunView& Runs::current(const std::string& id) {
  return updated(id).view(store());
}

RunStatus Runs::status(const RunRow& row) {
  const auto phase = static_cast<RunPhase>(row.state);
  if (is_for_good(phase) && phase != RunPhase::cancelled) {
    return {std::string(phase_name(phase)), ""};
  }
  const bool driven = phase == RunPhase::running && store().driver_of(row.id).pid != 0;
  const std::string key = fmt::format("{} {} {}", row.id, row.head, driven);
  const Timestamp now = site_.clock.now();
  if (const auto found = statuses_.find(key);
      found != statuses_.end() && (found->second.expires == 0 || now < found->second.expires)) {
    return found->second;
  }
  if (statuses_.size() >= kCachedStatuses) {
    statuses_.clear();
  }
  try {
    const LiveRun& run = updated(row.id);
    const std::string shown = displayed_state(run.state(), run.is_driven());
    const StepState* asking = step_with_open_question(run.state(), now);
    const std::string detail =
        site_.redactor(row.id, run.state())->redact(status_detail(run, shown, asking));
    return statuses_[key] = {
               shown, one_line(detail, 160), is_cancelled_by_failure(run.state()),
               asking == nullptr ? 0 : run.state().questions.at(asking->path).asked.expires,
               shown == "unknown" && !unanswered_conflicts(run.state()).empty()};
  } catch (const Error& error) {  // one damaged or pruned run must not hide the others
    if (error.code == Code::store_unreachable) {
      throw;
    }
    return {std::string(phase_name(phase)), one_line(error.message)};
  }
}

RunOrigin Runs::origin(const RunRow& row) {
  if (const auto found = origins_.find(row.id);
      found != origins_.end() && found->second.head == row.head) {
    return found->second;
  }
  if (origins_.size() >= kCachedStatuses) {
    origins_.clear();
  }
  RunOrigin origin;
  try {  // a finished run must not displace the runs that are followed
    origin = is_for_good(static_cast<RunPhase>(row.state))
                 ? origin_of(read_run_state(store(), row.id))
                 : origin_of(updated(row.id).state());
  } catch (const Error& error) {  // a damaged run is still listed, and its page has the error
    if (error.code != Code::journal_corrupt && error.code != Code::run_not_found) {
      throw;
    }
  }
  origin.head = row.head;
  if (!row.started_by.empty()) {
    origin.user = row.started_by;
  }
  return origins_[row.id] = origin;
}

}  // namespace runbook::web
