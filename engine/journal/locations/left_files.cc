#include "engine/journal/locations/left_files.h"

#include <algorithm>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/failures.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/stops/failed_command.h"

namespace runbook {
namespace {

// Released versions would count a new function as progress.
constexpr records::ScopedRecord<Json> kEdits{"later sources", "edits "};
constexpr records::ScopedRecord<Json> kGitRefs{"later sources", "refs "};
constexpr records::ScopedRecord<bool> kUnsavedPath{"later sources", "unsaved "};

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
      (call != state.call_index.end() &&
       as_marked(state, state.calls[call->second]).end != CallState::End::failed)) {
    return true;
  }
  // A later session may have finished the step in a directory without these edits.
  const StepState* step = state.find_step(path);
  return step != nullptr && record.at("session") == step->session &&
         !body_runs_again(state, path, rerun);
}

/// A later attempt in the same directory finds the commit of a failed command, and makes no other.
bool are_refs_kept(const RunState& state, const std::string& path, const Json& record,
                   const std::vector<std::string>& rerun) {
  Json adopted = record;
  const StepState* step = state.find_step(path);
  const auto session = record.at("session").get<std::uint32_t>();
  if (step != nullptr && step->session > session &&
      first_directory_id(state, state.directories.at(step->session - 1)) ==
          first_directory_id(state, state.directories.at(session - 1))) {
    adopted["session"] = step->session;
  }
  return are_edits_kept(state, path, adopted, rerun);
}

/// Returns whether an operator has marked a failed command of the step as done.
bool has_call_marked_done(const RunState& state, std::string_view path) {
  const StepState* step = state.find_step(path);
  return step != nullptr && std::ranges::any_of(state.calls_of(*step), [&](const CallState* call) {
           return call->end == CallState::End::failed &&
                  as_marked(state, *call).end == CallState::End::ok;
         });
}

/// Returns the members of a record that are_edits_kept() reads.
Json editing_call_record(const RunState& state, std::string_view step, EditingCall call) {
  Json record{{"session", state.sessions}};
  const std::vector<const CallState*> open = state.open_calls_of(step);
  if (call == EditingCall::once && !open.empty()) {
    record["call"] = open.back()->begun;
  } else if (call == EditingCall::idempotent) {
    record["idempotent"] = true;
  }
  return record;
}

auto sorted_git_records(const RunState& state) {
  auto changes = kGitRefs.all(state);
  std::ranges::sort(changes, {}, [](const auto& change) { return std::stoull(change.key); });
  return changes;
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
    } else if (!is_forgotten && (writer.value.is_once || !body_runs_again(state, step, rerun) ||
                                 has_call_marked_done(state, step))) {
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

std::string rewritten_files(const RunState& state, const std::vector<std::string>& forgotten,
                            std::size_t most_named) {
  const std::set<std::string> steps(forgotten.begin(), forgotten.end());
  std::set<std::string> files;
  for (const auto& writer : records::kFileWriter.all(state)) {
    if (steps.contains(writer.scope) && !writer.value.is_state && !writer.value.creates) {
      files.insert(writer.key);
    }
  }
  std::string text;
  std::size_t count = 0;
  for (const std::string& file : files) {
    if (++count > most_named) {
      return text + ", …";
    }
    text += (text.empty() ? "" : ", ") + plain_text(file);
  }
  return text;
}

bool is_in_left_file(const std::map<std::string, LeftFile>& left, std::string_view name) {
  for (; !name.empty(); name = parent_path(name)) {
    const auto file = left.find(std::string(name));
    if (file != left.end() && (!file->second.steps.empty() || file->second.is_probed)) {
      return true;
    }
  }
  return false;
}

event::ValueRecorded edits_event(const RunState& state, std::string_view step, EditingCall call,
                                 std::uint32_t first, std::uint32_t last) {
  Json record = editing_call_record(state, step, call);
  record.update({{"first", first}, {"last", last}});
  return kEdits.event(record, std::to_string(first));
}

RecordedEdits recorded_edits(const RunState& state, const std::vector<std::string>& rerun) {
  RecordedEdits edits;
  for (const auto& record : kEdits.all(state)) {
    const auto last = record.value.at("last").get<std::uint32_t>();
    edits.last = std::max(edits.last, last);
    const bool is_kept = are_edits_kept(state, record.scope, record.value, rerun);
    const auto session = record.value.at("session").get<std::uint32_t>();
    const bool is_elsewhere = was_elsewhere(state, state.starts.at(session - 1));
    for (auto number = record.value.at("first").get<std::uint32_t>(); number <= last; ++number) {
      if (is_kept) {
        edits.kept.insert(number);
        edits.steps.emplace(number, record.scope);
      }
      if (!is_forgotten_by(rerun, record.scope)) {
        edits.current.insert(number);
      }
      if (is_elsewhere) {
        edits.elsewhere.insert(number);
      }
    }
  }
  return edits;
}

// Version 0.4.0 requires "refs", and takes each of its members for a ref.
event::ValueRecorded refs_event(const RunState& state, std::string_view step, EditingCall call,
                                const GitChanges& changes) {
  Json record = editing_call_record(state, step, call);
  record["refs"] = Json::object();
  for (const auto& [name, change] : changes) {
    record[name == "HEAD" || name.starts_with("refs/") ? "refs" : "work"][name] = change.value;
    if (change.before) {
      record["before"][name] = *change.before;
    }
    if (change.is_fetched) {
      record["fetched"][name] = true;
    }
  }
  return kGitRefs.event(record, std::to_string(state.last));
}

std::map<std::string, LeftRef> left_refs(const RunState& state,
                                         const std::vector<std::string>& rerun) {
  std::map<std::string, LeftRef> refs;
  for (const auto& change : sorted_git_records(state)) {
    if (!are_refs_kept(state, change.scope, change.value, rerun)) {
      continue;
    }
    const Json before = change.value.value("before", Json::object());
    const Json fetched = change.value.value("fetched", Json::object());
    Json values = change.value.at("refs");
    values.update(change.value.value("work", Json::object()));
    for (const auto& [name, id] : values.items()) {
      LeftRef& ref = refs[name];
      ref.id = id.get<std::string>();
      ref.steps.push_back(change.scope);
      ref.is_fetched = fetched.contains(name);
      if (before.contains(name)) {
        ref.former.push_back(before.at(name).get<std::string>());
      }
    }
  }
  return refs;
}

Json git_changes_json(const RunState& state) {
  Json changes = Json::array();
  for (const auto& record : sorted_git_records(state)) {
    Json change{{"step", record.scope}, {"refs", record.value.at("refs")}};
    const Json work = record.value.value("work", Json::object());
    if (work.contains(kCurrentBranch)) {
      change["branch"] = work.at(kCurrentBranch);
    }
    // A repeated `git fetch --unshallow` fails in a complete clone.
    if (!string_field(work, kFullHistory).empty() &&
        are_refs_kept(state, record.scope, record.value, {})) {
      change["unshallow"] = true;
    }
    if (!change.at("refs").empty() || change.contains("branch") || change.contains("unshallow")) {
      changes.push_back(std::move(change));
    }
  }
  return changes;
}

std::map<std::uint32_t, std::vector<std::string>> recorded_heads(const RunState& state) {
  std::map<std::uint32_t, std::vector<std::string>> heads;
  for (const auto& change : sorted_git_records(state)) {
    if (const std::string head = string_field(change.value.at("refs"), "HEAD"); !head.empty()) {
      heads[change.value.at("session").get<std::uint32_t>()].push_back(head);
    }
  }
  return heads;
}

event::ValueRecorded unsaved_path_event(std::string_view path) {
  return kUnsavedPath.event(true, path);
}

std::map<std::string, std::vector<std::string>> unsaved_paths(
    const RunState& state, const std::vector<std::string>& rerun) {
  std::map<std::string, std::vector<std::string>> paths;
  for (const auto& path : kUnsavedPath.all(state)) {
    if (!is_ending(path.scope) && !is_forgotten_by(rerun, path.scope) &&
        !body_runs_again(state, path.scope, rerun)) {
      paths[path.scope].push_back(path.key);
    }
  }
  return paths;
}

}  // namespace runbook
