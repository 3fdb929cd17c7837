#pragma once
// What a command asks of a session.

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/job_workspace.h"
#include "engine/base/json.h"
#include "engine/journal/expected_steps.h"
#include "engine/journal/stops/stop_table.h"
#include "engine/recipe/given_file.h"
#include "engine/recipe/project.h"

namespace runbook {

class CallAnswers;
class DryRun;
class HeldRuns;
class Profile;

/// What a session is for.
enum class Purpose {
  run,     ///< to drive the recipe to its end
  cancel,  ///< to end the run for good: runs what its record has registered as `finally`
  undo,    ///< to run the undo functions of its finished steps, backwards
  lock     ///< to ask a recipe for its lock before there is a run
};

struct RunOptions {
  std::filesystem::path state_folder;  ///< .runbook, which exists; absolute
  std::filesystem::path root;          ///< of the project; with `run` that of place_of()
  std::filesystem::path recipe;        ///< of find_recipe(); with `run` that of place_of()
  std::string run;                     ///< the run to go on with; empty: a new one
  Purpose purpose = Purpose::run;
  DryRun* dry_run = nullptr;      ///< null in a real run
  HeldRuns* held_runs = nullptr;  ///< null if the command asks nothing before its session

  std::vector<std::string> parameters;     ///< -p name=value, as typed
  std::vector<GivenFile> parameter_files;  ///< -P
  Json submitted_values = Json::object();  ///< in a cluster job: values_for_job()
  /// The values that a terminal has asked for, by parameter. Copies share them, so that a command
  /// with several sessions asks once.
  std::shared_ptr<std::map<std::string, std::string>> prompted =
      std::make_shared<std::map<std::string, std::string>>();
  std::filesystem::path directory;  ///< where -p was typed; empty: relative paths start at base()
  std::string paths;                ///< --paths: "old", "new", "parameters" or empty
  /// --may-change NAME: parameters and secrets that may have another value than the run began with.
  std::vector<std::string> may_change;
  std::vector<std::string> keep;  ///< --keep NAME: parameters that no longer follow their sources
  /// The run keeps the parameters that it began with, whatever is given here. Secrets are taken all
  /// the same, and so is what may change.
  bool own_parameters = false;
  std::shared_ptr<Profile>
      profile;                ///< of --profile, or the one that the run recorded; may be null
  std::string once_for;       ///< --once-for VALUE
  std::string limit;          ///< --limit PATTERN
  bool retry_failed = false;  ///< --retry-failed

  bool beside_others = false;      ///< --fresh: an unfinished run of the recipe does not matter
  bool accept_new = false;         ///< --accept-new: dismisses all missing work
  std::vector<std::string> rerun;  ///< --rerun STEP
  std::string from{};           ///< --from STEP, already confirmed; empty once the run is rewound
  bool has_yes = false;         ///< --yes, which the commands that repeat `from` keep
  bool is_from_prompt = false;  ///< the operator has chosen `from` with a key
  bool is_reuse_from_prompt = false;  ///< likewise for `reuse`
  int followed_plans = 0;  ///< the plans for a correction that the command has carried out unasked
  std::vector<std::string> as_new, as_same;  ///< --new STEP, --same NEW[=OLD]
  std::vector<std::string> removed{};        ///< --removed STEP
  bool cancel_on_failure = false;            ///< a session that fails ends the run for good
  std::string reason;                        ///< of a cancel or an undo
  std::vector<std::string> except;           ///< undo: steps that are left as they are
  std::string despite{};                     ///< undo: the later run that it may revert
  bool include_failed = false;               ///< undo: also the steps that did not finish
  bool force = false;                        ///< cancel: executes nothing of the run

  std::vector<std::string> reuse{}, repeat{};  ///< --reuse STEP, --repeat STEP
  bool is_attended = false;                    ///< the web UI has started the session
  /// The commands that failed in this many sessions of the run may run again; 0 for an automatic
  /// start.
  std::uint32_t consented_sessions = UINT32_MAX;
  bool follows_answer = false;  ///< reject the session if there are answer_obstacles()

  bool accept_files = false;    ///< --accept-files (directory_change.h)
  bool accept_changes = false;  ///< --accept-changes
  bool host_gone = false;       ///< --host-gone (takeover.h)
  bool restore_files = false;   ///< --restore-files (output_check.h)
  bool here = false;            ///< --here; only suggested commands need it
  bool has_mocks = false;       ///< --mocks; likewise
  Sequence seen = 0;            ///< --if-head

  std::vector<std::string> approve;  ///< --approve STEP
  std::vector<std::string> answers;  ///< --answer STEP.field=value, as typed
  bool confirm_steps = false;        ///< --step
  std::string until;                 ///< --until STEP: stop after it; may be kWholeRecipe
  bool allow_unknown_step = false;   ///< --allow-unknown-step

  std::optional<std::chrono::milliseconds> timeout;  ///< --timeout
  std::chrono::milliseconds grace{30'000};     ///< --grace: for once calls when a sibling fails
  std::chrono::milliseconds inbox_every{100};  ///< how often the inbox is looked at; 0: never
  /// The executable of the hidden commands __reaper and __service. Tests name the real one.
  std::filesystem::path program = "/proc/self/exe";

  /// In a cluster job: the number of its submission. The job then holds the run's lock itself.
  std::uint32_t submission = 0;
  JobWorkspace workspace = JobWorkspace::none;

  /// Throws Error(recipe_mistake). Called before the recipe is executed, except to end a run.
  std::function<void(const RunOptions&)> check_recipe = [](const RunOptions& /*options*/) {};
  bool shows_null = false;             ///< for check_recipe: OldRunRules::shows_mentioned_null
  FindExpectedSteps expected_steps{};  ///< for questions at a terminal; may be empty
  std::function<RecipeOutline()> outline{};  ///< for --until; may be empty

  // Of tests
  std::filesystem::path files;  ///< relative paths of parameters and calls start here; empty: root
  CallAnswers* call_answers = nullptr;  ///< answers calls, so the run needs no tools
  std::string epilogue;           ///< Lua that runs after the recipe, as if it stood at its end
  std::vector<std::string> deny;  ///< steps that somebody says no to

  /// Returns where relative paths start.
  const std::filesystem::path& base() const { return files.empty() ? root : files; }
  Project project() const { return {.root = root, .state = state_folder}; }
  /// Returns the recipe's name in the journal: recipe_name().
  std::string recorded_recipe() const { return recipe_name(project(), recipe); }
};

}  // namespace runbook
