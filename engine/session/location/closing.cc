#include "engine/session/location/closing.h"

#include <fmt/core.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/ci_variable.h"
#include "engine/base/fs/file.h"
#include "engine/base/library_error.h"
#include "engine/files/edits/copy_retention.h"
#include "engine/files/edits/edit_tracker.h"
#include "engine/files/edits/git_commands.h"
#include "engine/files/edits/missing_work.h"
#include "engine/io/process/unstoppable.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/closing_notes.h"
#include "engine/session/secret_retention.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

Task<StoredEditSets> read_stored_edits(EngineParts& parts, const RunOptions& options) {
  StoredEditSets stored;
  const SharedStore* shared = parts.journal.shared_store();
  if (shared == nullptr || shared->keys().empty()) {
    co_return stored;
  }
  co_await parts.journal.durable();  // uploads this session's changes
  std::function<void(Store&)> read = [&](Store& store) {
    stored = store.shared()->read_stored_files(parts.run_id, kEditSetPrefix);
  };
  co_await parts.journal.on_store(std::move(read));
  if (options.force) {  // it has not updated the run's directory, and does not upload it
    for (const auto& set : stored) {
      std::filesystem::remove(parts.run_folder / set.first);
    }
  }
  co_return stored;
}

/// The files stay, because a later step of a CI job may read them.
Task<void> note_restored_files(EngineParts& parts, const SavedEdits& saved, bool has_ended,
                               std::vector<std::string>& notes) {
  const RestoredFiles restored =
      restored_files(parts.host.root, parts.journal.state(), saved, *supplied_secrets(parts.vault));
  UncommittedFiles files;
  for (const auto& file : restored.edited) {  // all are named if git fails
    files.names.push_back(file.first);
  }
  std::string problem;
  std::function<void()> compare = [&] {
    problem = file_problem_of([&] { files = uncommitted_files(parts.host.root, restored.edited); });
  };
  co_await parts.loop.blocking(std::move(compare));
  if (files.names.empty()) {
    co_return;
  }
  notes.push_back("this checkout keeps the restored edits of " + file_list(files.names, ", "));
  std::erase_if(files.names, [&restored](const std::string& name) {
    return !restored.with_secrets.contains(name);
  });
  if (!files.names.empty()) {
    notes.push_back(fmt::format("do not commit {}, where the run has written a secret",
                                file_list(files.names, ", ")));
  }
  if (!problem.empty()) {
    notes.push_back("cannot compare them with the commit: " + problem);
  } else if (!files.revert_command.empty()) {
    notes.push_back(fmt::format("to discard the edits{}: {}",
                                has_ended ? "" : " after the run has ended", files.revert_command));
  }
}

/// Adds the copies that keep a secret to `holders`, and notes the restored files.
Task<void> delete_unneeded_copies(EngineParts& parts, const RunOptions& options, bool has_ended,
                                  std::vector<std::string>& holders,
                                  std::vector<std::string>& notes) {
  const RunState& state = parts.journal.state();
  if (state.sessions == 1 && recorded_edits(state, {}).last == 0) {
    co_return;  // in later sessions, a rewind may have discarded the records of existing copies
  }
  const StoredEditSets stored = co_await read_stored_edits(parts, options);
  SavedEdits saved(parts.run_folder, stored);
  if (saved.last() == 0) {
    co_return;
  }
  if (options.submission == 0) {
    co_await note_restored_files(parts, saved, has_ended, notes);
  }
  const CopyRetention retention =
      choose_copies(state, saved, *supplied_secrets(parts.vault), has_ended);
  for (const std::string& name : retention.kept_secrets) {
    holders.push_back("its copy of " + name);
  }
  const auto changes = saved.delete_contents(retention.deleted);
  if (!changes.empty()) {
    std::function<void(Store&)> write = [&](Store& store) {
      store.shared()->write_stored_files(parts.run_id, changes);
    };
    co_await parts.journal.on_store(std::move(write));
  }
}

/// Adds a note about the secrets that the run keeps after its end.
Task<void> delete_unneeded_data(EngineParts& parts, const RunOptions& options, bool has_ended,
                                std::vector<std::string>& notes) {
  std::vector<std::string> holders;
  co_await delete_unneeded_copies(parts, options, has_ended, holders, notes);
  delete_interrupted_writes(parts);
  const std::unique_ptr<Redactor> secrets = supplied_secrets(parts.vault);
  if (has_ended && !secrets->empty()) {
    delete_unused_encodings(parts, *secrets);
    std::ranges::move(run_files_with_secrets(parts.run_folder, *secrets),
                      std::back_inserter(holders));
    std::ranges::move(unmasked_secret_notes(parts.journal.state(), *secrets),
                      std::back_inserter(notes));
  }
  std::ranges::sort(holders);
  holders.erase(std::unique(holders.begin(), holders.end()), holders.end());
  if (!holders.empty()) {
    notes.push_back(fmt::format("until it is pruned, run {} stores a secret in {}", parts.run_id,
                                file_list(holders, ", ")));
  }
}

std::vector<std::string> checkout_notes(const RunState& state, RunPhase phase) {
  if (phase != RunPhase::waiting || !is_ci_variable_set()) {
    return {};
  }
  std::vector<std::string> outputs;
  for (const auto& [step, paths] : unsaved_paths(state, {})) {
    outputs.push_back(file_list(paths, ", ") + writers_text({step}));
  }
  if (outputs.empty()) {
    return {};
  }
  return {"these paths are not saved with the run, so a job in a new checkout will lack them: " +
          file_list(outputs, "; ")};
}

}  // namespace

Task<void> close_run_files(EngineParts& parts, const RunOptions& options, RunPhase phase) {
  if (parts.host.answers != nullptr) {  // a run with mocks saves no files
    co_return;
  }
  const RunState& state = parts.journal.state();
  std::vector<std::string> notes = checkout_notes(state, phase);
  if (const std::string running = unstoppable_processes(""); !running.empty()) {
    parts.session.warn("unstoppable_process", running);
  }
  const std::string warning = "cannot delete the run's unneeded copies and secrets: ";
  try {
    co_await delete_unneeded_data(parts, options, is_for_good(phase), notes);
  } catch (const Error& error) {
    parts.session.warn("undeleted_data", warning + error.message);
  } catch (const std::filesystem::filesystem_error& error) {
    parts.session.warn("undeleted_data", warning + error_of(error).message);
  }
  for (std::string& note : notes) {
    note = plain_text(parts.redactor.redact(note));
  }
  if (!notes.empty()) {
    parts.journal.append(kClosingNotes.event(notes, std::to_string(state.sessions)));
  }
}

}  // namespace runbook
