#pragma once
// Lists what a run has left in its previous working directory, and this one lacks.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/secrets/secret.h"
#include "engine/files/edits/edit_restoration.h"
#include "engine/journal/run_state.h"

namespace runbook {

struct MissingWork {
  enum class Kind : std::uint8_t {
    edit,        ///< of tracked files
    ref,         ///< a commit or tag
    unsaved,     ///< see StopKind::unsaved_work
    staged,      ///< the same, but its command needs the restored files
    advisory,    ///< a ref that exists elsewhere too
    new_file,    ///< later steps may not need it
    other_file,  ///< an untracked file that exists here too, such as the job's log
  };
  Kind kind = Kind::edit;
  std::string subject;  ///< "the run's edits of app.yaml"
  std::string reason{};
  std::vector<std::string> steps{};  ///< that did the work; empty if they are unknown
  std::string command{};             ///< supplies the work; may be empty

  /// Returns whether it is a finding for the table of stops.
  bool needs_decision() const {
    return kind == Kind::edit || kind == Kind::ref || kind == Kind::unsaved || kind == Kind::staged;
  }
  std::string text() const;
};

/// Joins the first 20 entries.
std::string file_list(std::vector<std::string> lines, std::string_view separator);
/// Returns ` (step "build")`, or nothing.
std::string writers_text(const std::vector<std::string>& steps);
/// Appends the steps that the list does not have yet.
void add_distinct_steps(std::vector<std::string>& list, const std::vector<std::string>& steps);

/// Groups the edits by their reason. Omits those that can be restored, and those of paths that
/// calls name, which have hashes.
std::vector<MissingWork> missing_edits(const std::vector<MissingEdit>& edits);
/// Compares the commits, tags, branches, index and new submodules. Starts git only if the run has
/// changed them.
std::vector<MissingWork> missing_git_work(const std::filesystem::path& root, const RunState& state,
                                          const std::vector<std::string>& rerun,
                                          const SecretVault& vault);
std::vector<MissingWork> missing_paths(const std::filesystem::path& root, const RunState& state,
                                       const std::vector<std::string>& rerun);
/// Returns a warning if the previous session may have made edits that it did not record.
std::optional<std::string> unknown_edits_warning(const RunState& state, bool is_job);

}  // namespace runbook
