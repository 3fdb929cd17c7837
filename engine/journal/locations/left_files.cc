#include "engine/journal/locations/left_files.h"

#include <algorithm>

#include "engine/base/path.h"
#include "engine/journal/failures.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

// Released versions would count a new function as progress.
constexpr records::ScopedRecord<Json> kEdits{"later sources", "edits "};

bool is_forgotten_by(const std::vector<std::string>& rerun, std::string_view step) {
  return std::ranges::any_of(rerun, [&](const std::string& top) { return is_under(step, top); });
}

/// Returns whether a resume runs the body of a step again to reach, or to finish, its work.
bool body_runs_again(const RunState& state, std::string_view path,
                     const std::vector<std::string>& rerun) {
  if (std::ranges::any_of(rerun, [&](const std::string& step) { return is_under(step, path); })) {
    return true;
  }
  if (is_closed(state, path)) {
    return false;
  }
  for (; !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr &&
        (has_result(step->state) || step->handled || step->marked || is_tolerated(state, *step))) {
      return false;
    }
  }
  return true;
}

bool are_edits_kept(const RunState& state, const std::string& path, const Json& record,
                    const std::vector<std::string>& rerun) {
  if (is_under(path, "on_fail") || is_forgotten_by(rerun, path)) {
    return false;
  }
  const auto call = state.call_index.find(record.value("call", Sequence{0}));
  if (record.contains("idempotent") ||
      (call != state.call_index.end() && state.calls[call->second].end != CallState::End::failed)) {
    return true;
  }
  // A later session may have finished the step in a directory without these edits.
  const StepState* step = state.find_step(path);
  return step != nullptr && record.at("session") == step->session &&
         !body_runs_again(state, path, rerun);
}

}  // namespace

std::vector<std::string> recorded_files(const RunState& state) {
  std::vector<std::string> files;
  for (const auto& entry : records::kFileState.all(state)) {
    files.push_back(entry.first);
  }
  return files;
}

bool are_files_unverified(const RunState& state) {
  return records::kFilesUnverified.find(state).value_or(false);
}

std::map<std::string, LeftFile> left_files(const RunState& state,
                                           const std::vector<std::string>& rerun) {
  std::map<std::string, LeftFile> files;
  for (const auto& writer : records::kFileWriter.all(state)) {
    const std::string& step = writer.scope;
    if (is_under(step, "on_fail")) {  // it belongs to its session
      continue;
    }
    const std::string& file = writer.key;
    const bool is_forgotten = is_forgotten_by(rerun, step);
    if (writer.value.creates) {
      files[file].is_created = true;
    }
    if (step.empty()) {
      files[file].is_probed = true;
      files[file].is_state |= writer.value.is_state;
    } else if (!is_forgotten && (writer.value.is_once || !body_runs_again(state, step, rerun))) {
      files[file].steps.emplace_back(step);
      files[file].is_state |= writer.value.is_state;
    }
  }
  for (auto& [name, file] : files) {
    std::ranges::sort(file.steps, {}, [&state](const std::string& path) {
      const StepState* step = state.find_step(path);
      return step == nullptr ? Sequence{0} : step->started;
    });
  }
  return files;
}

event::ValueRecorded edits_event(const RunState& state, std::string_view step, EditingCall call,
                                 std::uint32_t first, std::uint32_t last) {
  Json record{{"first", first}, {"last", last}, {"session", state.sessions}};
  const std::vector<const CallState*> open = state.open_calls_of(step);
  if (call == EditingCall::once && !open.empty()) {
    record["call"] = open.back()->begun;
  } else if (call == EditingCall::idempotent) {
    record["idempotent"] = true;
  }
  return kEdits.event(record, std::to_string(first));
}

RecordedEdits recorded_edits(const RunState& state, const std::vector<std::string>& rerun) {
  RecordedEdits edits;
  for (const auto& record : kEdits.all(state)) {
    const auto last = record.value.at("last").get<std::uint32_t>();
    edits.last = std::max(edits.last, last);
    if (are_edits_kept(state, record.scope, record.value, rerun)) {
      for (auto number = record.value.at("first").get<std::uint32_t>(); number <= last; ++number) {
        edits.kept.insert(number);
      }
    }
  }
  return edits;
}

}  // namespace runbook
