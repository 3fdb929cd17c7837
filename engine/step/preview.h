#pragma once
// The types through which modules take part in a dry run (docs/dry-runs.md).

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

/// The content of a file or object before and after a change. The engine masks secrets in both
/// strings and prints a unified diff.
struct Difference {
  std::string name;
  std::string before;
  std::string after;
  bool is_sensitive = false;     ///< print only that the content changes
  bool replaces_secret = false;  ///< hide the removed lines, which may hold its previous value
};

/// How plans and the checker classify a primitive's calls.
enum class CallRole : std::uint8_t {
  other,
  command,            ///< runs the recipe's own command, with `env` and `stdin`
  container_command,  ///< passes such a command to a container
  convergent,         ///< is not idempotent, but a second call finds the work of the first
  temporary           ///< creates only something for the run's own use, such as a tunnel
};

/// A primitive's prediction of one call.
struct Preview {
  enum class Verdict {
    change,
    unchanged,
    unknown,
    scratch  ///< the preview made the call, which affects only the dry run's own temporary files
  };
  /// The cases that a plan presents in their own way. `note` is only for display.
  enum class Reason : std::uint8_t {
    other,
    unpredicted,   ///< the call will be made, and the note says nothing more
    will_run,      ///< the call will be made, and the note says why its effect is unknown
    stale,         ///< the preview failed, but could not see an earlier change
    new_directory  ///< all differences are files of one new directory
  };
  Verdict verdict = Verdict::unknown;
  std::string note{};  ///< details for the operator, or why the verdict is unknown; may have lines
  std::vector<Difference> differences{};
  /// The whole result if `is_complete`. Otherwise null, or an object with the predictable fields,
  /// in which null means that the field is known to be absent.
  Json result{};
  bool is_complete = false;
  bool is_simulated = false;  ///< later reads with Source::simulation see the change
  std::string text{};         ///< replaces the description of the call if it is not empty
  Reason reason = Reason::other;

  static Preview unchanged(Json result) {
    return {.verdict = Verdict::unchanged, .result = std::move(result), .is_complete = true};
  }
  static Preview change(std::string note = {}) {
    return {.verdict = Verdict::change, .note = std::move(note)};
  }
  static Preview unknown(std::string why, Reason reason = Reason::other) {
    return {.note = std::move(why), .reason = reason};
  }
  /// For an idempotent call that has no preview.
  static Preview unpredicted() {
    return unknown("will run; it has no preview, so it may or may not change anything",
                   Reason::unpredicted);
  }
};

/// Where a read or a preview got its data. This decides whether skipped changes make it stale.
enum class Source {
  world,       ///< stale after any skipped change
  simulation,  ///< the file overlay or a fork: stale after a change that was not simulated
  run          ///< independent of external systems, such as the project state: never stale
};

/// The part of a dry run that all modules share. Loop thread only.
struct Simulation {
  bool forks = false;  ///< --fork
  /// Absolute, normal paths that exist differently in the file overlay than on disk.
  std::set<std::filesystem::path> changed_files;
  /// The `stdout_file` of each skipped command, until the file overlay has taken it over.
  std::vector<std::filesystem::path> streamed_files;
  /// Output of executed commands that the plan must not show, such as a Terraform state.
  std::vector<std::string> private_outputs;
  /// Paragraphs for the end of the plan, sorted by key. A module may replace its own.
  std::map<std::string, std::string> notes;
  /// By the same keys: the wording of a note for a plan that has not reached every call.
  std::map<std::string, std::string> partial_notes;

  /// Returns a changed file that is `path`, is below it, or is a directory above it; or an empty
  /// path. A tool that reads `path` would see outdated content. REQUIRES: `path` is absolute.
  std::filesystem::path changed_file_at(const std::filesystem::path& path) const;
};

/// Throws Error(unknown_in_plan), which abandons the step and which the recipe cannot catch. `why`
/// is shown to the operator: "the rollout has not finished yet".
[[noreturn]] void abandon_step(std::string why);

}  // namespace runbook
