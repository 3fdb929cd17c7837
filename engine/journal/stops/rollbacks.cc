#include "engine/journal/stops/rollbacks.h"

#include <fmt/core.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/journal.h"
#include "engine/journal/next_action.h"
#include "engine/journal/records/record.h"

namespace runbook {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Rollback, step, failed, changes, effects, restart,
                                                needs_rewind, is_certain, failure, status,
                                                continued_at, question, reacting_steps)

namespace {

constexpr records::ScopedRecord<Rollback> kRollback{"changed", "rollback "};

}  // namespace

std::string Rollback::text() const {
  std::string subject = reacting_steps.empty() ? effects : reacting_steps;
  std::string object = changes;
  if (failed.empty() ? !reacting_steps.empty() : failed != step) {
    constexpr std::string_view kEarlier = " or an earlier step";
    subject += failed.empty() ? "" : fmt::format(" in step \"{}\"", failed);
    object = fmt::format("step \"{}\"{}", step, changes.ends_with(kEarlier) ? kEarlier : "");
  }
  return fmt::format("after a failure, {} {} {}, which a resume does not repeat", subject,
                     is_certain ? "rolled back" : "may have rolled back", object);
}

std::string Rollback::summary() const {
  return fmt::format(
      "calls after a failure {} rolled back the work of step \"{}\", which a resume does not "
      "repeat",
      is_certain ? "have" : "may have", step);
}

void record_rollback(Journal& journal, const Rollback& rollback) {
  // "/" is not a path. It keeps the key valid when the step is renamed.
  const std::string key = rollback.failed == rollback.step ? "/" : rollback.failed;
  const auto known = kRollback.find(journal.state(), rollback.step, key);
  if (!known || Json(*known) != Json(rollback)) {
    journal.append(kRollback.event(rollback, key), rollback.step);
  }
}

std::vector<Rollback> recorded_rollbacks(const RunState& state) {
  std::vector<Rollback> rollbacks;
  for (auto& [scope, key, rollback] : kRollback.all(state)) {
    const std::string former_name = std::exchange(rollback.step, scope);
    for (std::string* path : {&rollback.failed, &rollback.restart, &rollback.question}) {
      if (*path == former_name) {
        *path = scope;
      }
    }
    rollbacks.push_back(std::move(rollback));
  }
  std::ranges::stable_sort(rollbacks, std::greater<>(), &Rollback::is_certain);
  return rollbacks;
}

std::vector<Rollback> open_rollbacks(const RunState& state) {
  std::vector<Rollback> rollbacks = recorded_rollbacks(state);
  std::erase_if(rollbacks, [&state](const Rollback& rollback) {
    return state.finished || state.cancel || rollback.status == Rollback::Status::dismissed ||
           (is_only_replayed(state, rollback.failed) && !is_bypassed(state, rollback)) ||
           is_only_replayed(state, rollback.continued_at);
  });
  return rollbacks;
}

bool is_bypassed(const RunState& state, const Rollback& rollback) {
  for (std::string_view path = rollback.failed; !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && has_operator_decision(*step) && has_result(step->state)) {
      return rollback.stops_session() && !is_under(rollback.step, path);
    }
  }
  return false;
}

bool is_only_replayed(const RunState& state, std::string_view path) {
  for (; !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && has_recorded_end(state, *step)) {
      return true;
    }
  }
  return false;
}

}  // namespace runbook
