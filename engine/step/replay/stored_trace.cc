#include "engine/step/replay/stored_trace.h"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/id.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/path.h"
#include "engine/io/passing_clock.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/journal/undo_order.h"
#include "engine/step/replay/discarded_attempts.h"
#include "engine/step/replay/rules/values.h"
#include "engine/step/step_events.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

using records::TraceProtection;

TraceProtection protection_in(const SharedStore* store) {
  if (store == nullptr) {
    return TraceProtection::none;
  }
  return store->keys().empty() ? TraceProtection::hashed : TraceProtection::encrypted;
}

/// A dry run has no shared store, but reads its traces.
const StateKeys& trace_keys(const SharedStore* store) {
  if (store != nullptr) {
    return store->keys();
  }
  static const StateKeys keys = StateKeys::from_environment();
  return keys;
}

void relocate_targets(const RunLocations& locations, replay::Trace& trace) {
  const auto relocate = [&locations](std::string& path) {
    path = locations.present_form(path).get<std::string>();
  };
  for (replay::TracedCall& call : trace.calls) {
    relocate(call.target);
    relocate(call.source);
    if (call.type == replay::CallClass::idempotent && call.target.starts_with('/')) {
      call.end.value = locations.present_form(std::move(call.end.value));
    }
  }
  for (replay::Observation& observation : trace.observations) {
    relocate(observation.target);
  }
}

replay::Finality finality_of_call(const RunState& state, const std::string& traced,
                                  const replay::TracedCall& call) {
  const std::string path = call.is_own() ? traced : join_path(traced, call.step);
  const StepState* owner = state.find_step(path);
  if (owner == nullptr) {  // renamed, or killed before its start was committed
    return call.end.status == replay::CallStatus::ok ? replay::Finality::finished_step
                                                     : replay::Finality::repeated;
  }
  for (std::string_view at = path; at != traced; at = parent_path(at)) {
    const StepState* step = state.find_step(at);
    if (step != nullptr && has_recorded_end(state, *step)) {
      return replay::Finality::finished_step;
    }
  }
  const CallState* once = once_call_of(state, traced, call);
  if (once == nullptr || once->end == CallState::End::failed) {
    return replay::Finality::repeated;
  }
  return once->end == CallState::End::ok ? replay::Finality::finished_call
                                         : replay::Finality::unresolved;
}

}  // namespace

StoredTrace::StoredTrace(Session& session, const Attempt& attempt)
    : session_(session), attempt_(attempt) {
  record_.protection = protection_in(session.journal.shared_store());
}

void StoredTrace::open_file() {
  const bool is_encrypted = record_.protection == TraceProtection::encrypted;
  file_.emplace(session_.settings.trace_folder, record_.id,
                is_encrypted ? &trace_keys(session_.journal.shared_store()) : nullptr);
}

replay::Trace StoredTrace::load() {
  const std::optional<records::TraceRecord> found =
      records::kTrace.find(session_.state(), attempt_.path);
  return found ? load(*found) : replay::Trace();
}

replay::Trace StoredTrace::load(const records::TraceRecord& record) {
  record_ = record;
  try {
    open_file();
    replay::Trace trace = file_->load(record_.lines);
    if (session_.locations.has_moved()) {
      relocate_targets(session_.locations, trace);
    }
    return trace;
  } catch (const Error&) {
    record_ = {.protection = protection_in(session_.journal.shared_store())};
    file_.reset();
    throw;
  }
}

void StoredTrace::append() {
  if (!file_) {
    // A shared store encrypts the files of a moved local store, and recognises them by name.
    record_.id = (record_.protection == TraceProtection::none ? "local-" : "shared-") + new_uuid();
    open_file();
  }
  if (!unwritten_.empty()) {
    file_->append(unwritten_);
    unwritten_.clear();
  }
}

void StoredTrace::write() {
  try {
    if (session_.dry_run == nullptr && !session_.settings.replay_only) {
      append();
    }
  } catch (const Error&) {  // the call's result must still be recorded; save() tries again
  }
}

Task<void> StoredTrace::save() {
  if (session_.dry_run != nullptr || session_.settings.replay_only) {
    co_return;
  }
  std::size_t lines = 0;
  try {
    append();
    lines = file_->lines();
    const std::size_t files = file_->files();
    std::function<void()> sync = [paths = file_->unsynced_paths(synced_files_)] {
      replay::sync_paths(paths);
    };
    // In a test, concurrent steps must keep their order, and the clock must not advance.
    if (dynamic_cast<PassingClock*>(&session_.loop.clock()) != nullptr) {
      sync();
    } else {
      co_await session_.loop.blocking(std::move(sync));
    }
    synced_files_ = std::max(synced_files_, files);
  } catch (const Error& error) {
    stop_at(attempt_.path, Error(Code::journal_unwritable, error.message));
  }
  // A shared store uploads files only together with an event.
  if (record_.lines == 0 || (session_.journal.shared_store() != nullptr && lines > record_.lines)) {
    record_.lines = lines;
    session_.journal.append(records::kTrace.event(record_), attempt_.path, attempt_.number);
  }
}

Task<void> StoredTrace::remove() {
  if (!file_ || session_.dry_run != nullptr) {
    co_return;
  }
  co_await session_.journal.durable();
  try {
    replay::remove_trace(session_.settings.trace_folder, record_.id);
  } catch (const Error& error) {
    session_.warn("trace_error", error.message);
  }
}

std::string StoredTrace::hash_of(const Json& value, replay::Fields fields) const {
  const SessionSettings& settings = session_.settings;
  const std::string bytes = replay::canonical_bytes(
      value, {settings.trace_folder.string(), settings.root.string()}, fields);
  const std::string hash = to_hex(sha256(bytes));
  return is_private() ? hash.substr(0, 32) : session_.vault.fingerprint(hash);
}

const CallState* once_call_of(const RunState& state, const std::string& step,
                              const replay::TracedCall& call) {
  const StepState* owner = state.find_step(call.is_own() ? step : join_path(step, call.step));
  if (owner == nullptr) {
    return nullptr;
  }
  const CallState* found = nullptr;
  const auto begun = [&state](std::uint32_t index) { return state.calls[index].begun; };
  auto index = std::ranges::upper_bound(owner->calls, call.sequence, {}, begun);
  for (; index != owner->calls.end() && begun(*index) <= call.end.sequence; ++index) {
    const CallState& once = state.calls[*index];
    if (!once.forgotten && (found == nullptr || found->end == CallState::End::failed)) {
      found = &as_marked(state, once);
    }
  }
  return found;
}

replay::CallStatus status_of(const RunState& state, const std::string& step,
                             const replay::TracedCall& call) {
  const CallState* once = once_call_of(state, step, call);
  if (call.end.status != replay::CallStatus::interrupted || once == nullptr ||
      once->end == CallState::End::open) {
    return call.end.status;
  }
  return once->end == CallState::End::ok ? replay::CallStatus::ok : replay::CallStatus::failed;
}

std::vector<replay::Finality> finality_of(const RunState& state, const std::string& step,
                                          const replay::Trace& trace) {
  std::vector<replay::Finality> all;
  all.reserve(trace.calls.size());
  for (const replay::TracedCall& call : trace.calls) {
    all.push_back(call.is_effect() ? finality_of_call(state, step, call)
                                   : replay::Finality::repeated);
  }
  return all;
}

Task<void> remove_unneeded_traces(Session& session) {
  if (session.dry_run != nullptr || !replay::has_traces(session.settings.trace_folder)) {
    co_return;
  }
  co_await session.journal.durable();
  const RunState& state = session.state();
  std::set<std::string_view> parents;
  for (const StepState& step : state.steps) {
    for (std::string_view at = parent_path(step.path); !at.empty(); at = parent_path(at)) {
      parents.insert(at);
    }
  }
  const bool is_abandoned = state.cancel || undo_has_begun(state);
  const bool is_rewound = std::ranges::count(state.steps, State::pending, &StepState::state) > 0;
  if (is_rewound && !is_abandoned && session.is_replaying() && has_discarded_attempt(state)) {
    co_return;  // the next session may have to examine it
  }
  std::set<std::string> needed;
  for (const auto& entry : records::kTrace.all(state)) {
    const StepState* step = state.find_step(entry.scope);
    const bool may_run_again =
        step != nullptr && !has_result(step->state) && (!is_abandoned || is_ending(entry.scope));
    if (parents.contains(entry.scope) || may_run_again) {
      needed.insert(entry.value.id);
    }
  }
  try {
    replay::remove_traces(session.settings.trace_folder,
                          [&needed](const std::string& id) { return needed.contains(id); });
  } catch (const Error& error) {
    session.warn("trace_error", error.message);
  }
}

}  // namespace runbook
