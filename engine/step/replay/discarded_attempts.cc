#include "engine/step/replay/discarded_attempts.h"

#include <fmt/core.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/path.h"
#include "engine/journal/fold.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/step/replay/rollback_watch.h"
#include "engine/step/replay/stored_trace.h"
#include "engine/store/store.h"

namespace runbook {
namespace {

/// A rewind or --rerun.
struct Discard {
  Sequence sequence = 0;
  event::RunRewound rewound{};
  std::vector<std::string> unfinished{};  ///< the steps whose traces are to be examined
  std::optional<RunState> before{};       ///< set if there are any

  bool has_discarded(const std::string& step) const {
    const bool is_above = step != rewound.to && is_under(rewound.to, step);  // it keeps its calls
    return !is_above && std::ranges::count(rewound.forgotten, step) > 0;
  }
};

std::vector<std::string> unfinished_with_trace(const RunState& state,
                                               std::vector<std::string> paths) {
  std::erase_if(paths, [&state](const std::string& path) {
    return !records::kTrace.exists(state, path) || is_only_replayed(state, path);
  });
  return paths;
}

std::vector<Discard> read_discards(Store& store, const std::string& run, const RunState& present) {
  std::vector<Discard> discards;
  RunState state;
  store.read_events(run, 0, [&](StoredEvent& stored) {
    Event event = decode(std::move(stored));
    if (const auto* rewound = std::get_if<event::RunRewound>(&event.payload)) {
      Discard& discard = discards.emplace_back(Discard{event.sequence, *rewound});
      if (rewound->kind == "rewind") {
        discard.unfinished = unfinished_with_trace(state, rewound->forgotten);
      }
      std::erase_if(discard.unfinished, [&](const std::string& path) {
        const StepState* step = present.find_step(path);
        return step == nullptr || step->started > event.sequence;
      });
      if (!discard.unfinished.empty()) {
        discard.before = state;
      }
    }
    apply(state, std::move(event));
  });
  return discards;
}

/// `is_expected`: no session can have deleted the trace yet.
std::optional<Rollback> rollback_in_trace(Session& session, const RunState& state,
                                          const StepChanges& changes, const std::string& step,
                                          bool is_expected) {
  Attempt attempt;
  attempt.path = step;
  replay::Trace trace;
  try {
    trace = StoredTrace(session, attempt).load(records::kTrace.find(state, step).value());
  } catch (const Error& unreadable) {  // discarding it is the answer to an unreadable trace
    if (is_expected) {
      session.warn("trace_error", unreadable.message);
    }
  }
  return find_interrupted_rollback(state, changes, step, trace);
}

/// No session has seen the side effects of the state's last session.
StepChanges recorded_changes(const RunState& state) {
  StepChanges changes(state);
  const InputHistory history(state);
  for (const StepState& step : state.steps) {
    if (step.state == State::ok && !only_waits(step.kind) && history.may_have_effect(step)) {
      changes.add(step.path, fmt::format("step \"{}\"", step.path));
    }
  }
  return changes;
}

}  // namespace

bool has_discarded_attempt(const RunState& state) {
  return std::ranges::any_of(state.former_records, [&state](const auto& entry) {
    const StepState* step = state.find_step(entry.first);
    const State last = entry.second.empty() ? State::failed : entry.second.back().state;
    return step != nullptr && (step->state == State::pending || has_operator_decision(*step)) &&
           !has_result(last) && last != State::failed;
  });
}

Task<void> record_rewound_rollbacks(Session& session) {
  const RunState& state = session.state();
  if (!has_discarded_attempt(state) || !replay::has_traces(session.settings.trace_folder)) {
    co_return;
  }
  std::vector<Discard> discards;
  const RunState present = state;  // the store has its own thread
  std::function<void(Store&)> read = [&](Store& store) {
    discards = read_discards(store, session.journal.run(), present);
  };
  co_await session.journal.on_store(std::move(read));
  const Sequence last_session = state.starts.size() < 2 ? 0 : state.starts[state.starts.size() - 2];
  for (auto discard = discards.begin(); discard != discards.end(); ++discard) {
    if (!discard->before) {
      continue;
    }
    const StepChanges changes = recorded_changes(*discard->before);
    for (const std::string& step : discard->unfinished) {
      const std::optional<Rollback> rollback = rollback_in_trace(
          session, *discard->before, changes, step, discard->sequence > last_session);
      if (rollback && std::none_of(discard, discards.end(), [&rollback](const Discard& later) {
            return later.has_discarded(rollback->step);
          })) {
        RollbackWatch::of(session).add_interrupted(*rollback);
        take_rollback_answers(session);
      }
    }
  }
}

void record_interrupted_rollbacks(Session& session, const std::vector<std::string>& discarded) {
  const RunState& state = session.state();
  const StepChanges changes(state);
  RollbackWatch watch(session);  // the session's own must not see the records that are discarded
  for (const std::string& step : unfinished_with_trace(state, discarded)) {
    if (const auto rollback = rollback_in_trace(session, state, changes, step, true)) {
      watch.add_interrupted(*rollback);
    }
  }
}

}  // namespace runbook
