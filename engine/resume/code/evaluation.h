#pragma once
// Evaluates one version of a recipe without I/O, and takes a snapshot of what each finished step
// uses. The Lua side is stdlib/core/evaluation.lua.

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/journal/records/change_options.h"
#include "engine/recipe/header_reader.h"
#include "engine/resume/code/run_versions.h"
#include "engine/resume/code/value_graph.h"
#include "engine/session/engine_parts.h"

namespace runbook {

struct Evaluation;

/// The run's own recipe, or one that it has called.
struct EvaluatedRecipe {
  /// A listing takes no snapshots, evaluates the whole recipe, and also has the groups and sleeps.
  /// It enters the steps around the wanted paths, and perhaps those that have not started.
  enum class Listing : std::uint8_t { none, wanted_steps, with_new_steps };

  std::string scope{};  ///< the path of the call
  std::string file{};
  Json parameters = Json::object();
  std::set<std::string> wanted{};  ///< the paths of steps, and of calls of other recipes
  SourceReader source{};
  Sequence results_at = 0;  ///< see RunVersions::step_at()
  /// Returns whether to treat the result of a wanted step as unknown. May be empty.
  std::function<bool(const std::string& path, ValueGraph::Id snapshot)> changes_result{};
  /// The version with which this one is compared. Only equal calls of `setup` share its results.
  const Evaluation* current = nullptr;
  Listing listing = Listing::none;
  bool has_old_library = false;  ///< a library of the run has been edited since this version
  /// These environment variables have their present values, and not those at `results_at`.
  std::set<std::string> present_variables{};
};

struct Evaluation {
  struct Setup {
    std::string scope;
    ValueGraph::Id snapshot = 0;
    std::optional<Json> result;  ///< if this session has it
  };
  /// A step, a loop, or a call of another recipe.
  struct Request {
    std::string path;
    std::string item;         ///< the innermost item that it is, or is part of
    bool is_renamed = false;  ///< it has renamed_from, or its loop has
    std::string renamed_from{};
    std::int64_t body = 0;  ///< in a listing: the hash of its function
    bool is_call = false;
    bool has_function = false;
    Json question = Json::value_t::null;  ///< as in ExpectedRequest
    ChangeOptions options{};
  };
  std::vector<Request> requests;  ///< in the order of the recipe
  std::vector<Setup> setups;
  bool has_changed_setup = false;
  std::set<std::string> after_changed_setup;  ///< the wanted paths that may depend on its result
  std::map<std::string, ValueGraph::Id> snapshots;  ///< of the wanted paths that it has reached
  std::set<std::string> awaited;               ///< the reruns, and new steps before a wanted one
  std::map<std::string, std::string> sources;  ///< the loaded files
  std::string problem;                         ///< why it has ended early
};

/// Returns a limit of processor time that grows with the run, so that only slow code reaches it.
inline std::chrono::milliseconds evaluation_time(const EngineParts& parts,
                                                 std::chrono::seconds base) {
  return base + std::chrono::milliseconds(parts.journal.state().steps.size());
}

struct EvaluationContext {
  EngineParts& parts;
  std::filesystem::path root;
  RunVersions versions{};
  ValueGraph graph{};
  bool has_run_out = false;  ///< an evaluation has lacked time or memory
  /// Processor time for all evaluations.
  std::chrono::milliseconds time_left = evaluation_time(parts, std::chrono::seconds(5));
};

/// Returns the errors of the recipe as `problem`.
Evaluation evaluate_recipe(EvaluationContext& context, const EvaluatedRecipe& recipe);

}  // namespace runbook
