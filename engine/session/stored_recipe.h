#pragma once
// The copy of a recipe that is stored with its run. `cancel` and `undo` execute it instead of the
// current files, unless they are given --accept-changes.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/decision.h"
#include "engine/session/prepared_run.h"

namespace runbook {

/// The contents of Lua files, by their names in the journal.
using SourceTexts = std::map<std::string, std::string>;

/// Returns the names of the stored sources whose files exist and have other contents.
std::vector<std::string> edited_sources(const RunOptions& options, const SourceTexts& stored);

/// For --accept-changes: replaces the sources with the current files, and adds the files that
/// these require. Keeps a source whose file is gone.
void take_current_sources(const RunOptions& options, const ModuleList& modules,
                          SourceTexts& sources);

/// Records the sources of a cancel or an undo, once it can no longer be rejected.
void record_used_sources(PreparedRun& run);

/// Returns the answer that repeats a cancel or an undo with --accept-changes.
Answer current_recipe_answer(const RunOptions& options);

/// Sets the advice of an error that keeps a cancel or an undo from replaying its recipe.
void advise_on_failed_recipe(Error& error, const RunOptions& options);

/// If the error's file differs from its stored copy, sets `detail.stored_line` to the line that
/// was executed.
void add_stored_line(Error& error, const RunOptions& options, const SourceTexts& stored);

/// Replays the stored recipe as far as the journal goes, to collect its finally and undo functions.
/// Steps can run afterwards. Throws SessionStop if a read outside steps fails, such as in `setup`.
/// Returns the error that the recipe raised, which is usually the run's own failure.
Task<std::optional<Error>> replay_stored_recipe(PreparedRun& run);

}  // namespace runbook
