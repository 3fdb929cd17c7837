#include "engine/journal/records/file_changes.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

using ChangeCause = InputChange::Cause;

const std::string& file_version_at(const FileChange& change, Sequence event) {
  const auto later = change.versions.upper_bound(event);
  return (later == change.versions.begin() ? later : std::prev(later))->second;
}

const std::string& latest_version(const FileChange& change) {
  return change.versions.rbegin()->second;
}

bool has_changed_since(const FileChange& change, Sequence event) {
  return file_version_at(change, event) != latest_version(change);
}

/// An editor's `git status` lists every directory. If Git ran during a command, its listing
/// therefore counts only for a file whose change no reader explains.
bool has_listed_file(const CommandReads& reads, const std::string& file, const FileChange& change) {
  return change.counts_in_listing &&
         (change.was_opened ? reads.has_certainly_listed(parent_path(file))
                            : reads.has_listed(parent_path(file)));
}

/// A directory that is an input gets an editor's file without any step having opened it.
bool is_new_incidental_file(const std::string& file, const FileChange& change, Sequence seen) {
  return is_incidental_file(file) && file_version_at(change, seen).empty();
}

/// Returns how calls that ended at `seen` depend on the change, as an entry without steps.
std::optional<InputChange> dependence_on_file(const StepUsage& usage, const std::string& file,
                                              const FileChange& change, Sequence seen) {
  if (!has_changed_since(change, seen) || (usage.accepts_untracked && !change.is_tracked) ||
      is_new_incidental_file(file, change, seen)) {
    return std::nullopt;
  }
  const bool is_new = file_version_at(change, seen).empty();
  for (const std::string& input : change.inputs) {
    if (usage.inputs.contains(input) && !(is_new && input == file)) {
      return InputChange{.cause = ChangeCause::declared, .file = input};
    }
  }
  const CommandReads& reads = usage.reads;
  if (!is_new && (reads.has_read(file) ||
                  (!change.link_target.empty() && reads.has_read_under(change.link_target)))) {
    return InputChange{.cause = ChangeCause::read, .file = file};
  }
  if (is_incidental_file(file)) {
    return std::nullopt;
  }
  const auto is_own = [&reads](const std::string& one) { return reads.patterns.contains(one); };
  const bool changes_names = is_new != latest_version(change).empty();
  if ((changes_names && std::ranges::any_of(change.patterns, is_own)) ||
      ((is_new || change.is_tracked) && has_listed_file(reads, file, change))) {
    return InputChange{.cause = ChangeCause::listed, .file = file, .is_new = is_new};
  }
  if (!reads.problem.empty() && change.counts_in_listing) {
    return InputChange{.cause = ChangeCause::unobserved, .file = file, .problem = reads.problem};
  }
  return std::nullopt;
}

bool is_outdated_gate(const RunState& state, const StepState& gate, const std::string& file,
                      const FileChange& change) {
  const Sequence accepted = records::kChangesAccepted.find(state, gate.path).value_or(0);
  return change.is_tracked && !is_incidental_file(file) &&
         has_changed_since(change, std::max(state.questions.at(gate.path).opened, accepted));
}

/// Collects the steps of each cause and file.
class ChangeCollector {
 public:
  void add(const InputChange& change, const StepState* step) {
    const auto entry = changes_.try_emplace({change.cause, change.file}, change).first;
    entry->second.steps.push_back(step);
  }

  std::vector<InputChange> take() {
    std::vector<InputChange> changes;
    for (auto& [key, change] : changes_) {
      std::ranges::sort(change.steps, {}, &StepState::index);
      change.steps.erase(std::unique(change.steps.begin(), change.steps.end()), change.steps.end());
      changes.push_back(std::move(change));
    }
    return changes;
  }

 private:
  std::map<std::pair<ChangeCause, std::string>, InputChange> changes_;
};

}  // namespace

void to_json(Json& json, const BaselineRecord& record) {
  json = {{"sequence", record.sequence},
          {"commit", record.commit},
          {"modified", record.modified},
          {"baseline", record.has_baseline}};
}

void from_json(const Json& json, BaselineRecord& record) {
  json.at("sequence").get_to(record.sequence);
  json.at("commit").get_to(record.commit);
  json.at("modified").get_to(record.modified);
  record.has_baseline = json.value("baseline", false);
}

bool is_incidental_file(std::string_view name) {
  const std::string_view base = last_segment(name);
  const std::string_view stem = name.substr(0, name.find('.'));
  const bool is_document =
      base == name && (stem == "README" || stem == "TODO" || stem == "CONTRIBUTING");
  const bool is_swap_file =
      base.starts_with('.') && (base.ends_with(".swp") || base.ends_with(".swo"));
  return is_document || is_swap_file || base.ends_with('~') || base.starts_with(".#") ||
         (base.starts_with('#') && base.ends_with('#')) || base == ".DS_Store";
}

Sequence last_step_event(const RunState& state) {
  Sequence last = 0;
  const auto add = [&last](const StepState& step) {
    if (step.attempts > 0) {
      last = std::max({last, step.started, has_operator_decision(step) ? 0 : step.finished});
    }
  };
  std::ranges::for_each(state.steps, add);
  for (const auto& former : state.former_records) {
    std::ranges::for_each(former.second, add);
  }
  return last;
}

bool is_shown_gate(const RunState& state, const StepState& step) {
  return step.kind == Kind::gate && state.questions.contains(step.path) && !is_ending(step.path);
}

FileUsers::FileUsers(const RunState& state, const InputHistory& history)
    : state_(state), history_(history), setup_inputs_(records::kSetupInput.all(state)) {
  for (const auto& write : records::kFileWriter.all(state)) {
    const StepState* step = state.find_step(write.scope);
    if (step != nullptr && step->state == State::ok && !is_ending(step->path)) {
      writers_.emplace(write.key, step);
    }
  }
  for (const StepState& step : state.steps) {
    if (step.state == State::ok && is_shown_gate(state, step)) {
      gates_.push_back(&step);
    }
  }
}

std::vector<InputChange> FileUsers::find(const std::string& file, const FileChange& change) const {
  ChangeCollector found;
  std::set<const StepState*> named;
  const auto add = [&](const std::optional<InputChange>& cause, const StepState* step) {
    if (cause && named.insert(step).second) {
      found.add(*cause, step);
    }
  };
  const auto is_outdated = [&](const StepState& step) {
    const StepUsage* usage = history_.usage_of(step);
    const Sequence seen = history_.current_at(step);
    return has_changed_since(change, seen) && !is_new_incidental_file(file, change, seen) &&
           (change.is_tracked || usage == nullptr || !usage->accepts_untracked);
  };
  for (const auto& [usage, steps] : history_.steps_with_files()) {
    for (const StepState* step : steps) {
      add(dependence_on_file(*usage, file, change, history_.current_at(*step)), step);
    }
  }
  for (const std::string& input : change.inputs) {
    const auto read = setup_inputs_.find(input);
    if (read == setup_inputs_.end()) {
      continue;
    }
    for (const StepState& step : state_.steps) {
      if (step.state == State::ok && step.finished > read->second.first_read && !step.marked &&
          !only_waits(step.kind) && !is_ending(step.path) && is_outdated(step)) {
        add(InputChange{.cause = ChangeCause::setup, .file = input}, &step);
      }
    }
  }
  for (auto [write, end] = writers_.equal_range(file); change.is_lost && write != end; ++write) {
    if (is_outdated(*write->second)) {
      add(InputChange{.cause = ChangeCause::written, .file = file}, write->second);
    }
  }
  for (const StepState* gate : gates_) {
    if (is_outdated_gate(state_, *gate, file, change)) {
      add(InputChange{.cause = ChangeCause::approved, .file = file}, gate);
    }
  }
  return found.take();
}

std::vector<InputChange> file_changes(const RunState& state, const InputHistory& history) {
  const std::map<std::string, FileChange> recorded = records::kFileChange.all(state);
  if (recorded.empty()) {
    return {};
  }
  const FileUsers users(state, history);
  ChangeCollector all;
  for (const auto& [file, recorded_change] : recorded) {
    for (InputChange& change : users.find(file, recorded_change)) {
      change.is_deleted = change.file == file && latest_version(recorded_change).empty();
      for (const StepState* step : std::exchange(change.steps, {})) {
        all.add(change, step);
      }
    }
  }
  return all.take();
}

std::vector<std::string> changed_files_of_call(const RunState& state, const StepUsage& call,
                                               Sequence since) {
  std::vector<std::string> files;
  for (const auto& [file, change] : records::kFileChange.all(state)) {
    if (const auto dependence = dependence_on_file(call, file, change, since)) {
      files.push_back(dependence->file);
    }
  }
  return files;
}

std::vector<std::string> changed_files_of_gate(const RunState& state, const StepState& gate) {
  std::vector<std::string> files;
  for (const auto& [file, change] : records::kFileChange.all(state)) {
    if (is_outdated_gate(state, gate, file, change)) {
      files.push_back(file);
    }
  }
  return files;
}

}  // namespace runbook
