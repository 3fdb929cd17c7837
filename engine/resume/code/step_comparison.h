#pragma once
// Compares what finished steps have used with what they would use now.

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/journal/records/edited_values.h"
#include "engine/resume/code/evaluation.h"
#include "engine/session/run_options.h"

namespace runbook {

struct ComparedSteps {
  struct Finding {
    ValueDifferences differences{};
    bool is_allowed = false;  ///< as in EditedValues
    std::vector<std::string>
        inserted{};  ///< the steps that now precede it, but did not when it ran
  };
  std::map<std::string, Finding> findings;  ///< also of the steps without differences
  std::set<std::string> unreached;
  // As in Evaluation, for the current sources.
  std::set<std::string> awaited;
  std::map<std::string, std::string> sources;
  std::string problem;
};

/// Returns a copy in which these steps have used an edited value, as input for engine/advice.
/// `name` is as in EditedValues.
RunState with_outdated_steps(const RunState& state, const std::set<std::string>& paths,
                             const std::string& name = {});

class StepComparison {
 public:
  /// `source` and `parameters` are the current ones.
  StepComparison(EngineParts& parts, const RunOptions& options, SourceReader source,
                 Json parameters, RunVersions versions);

  /// Compares each step with the session in which it finished or was accepted.
  ComparedSteps compare_with_baselines();
  /// Returns whether that could not compare some work with an edited recipe.
  bool has_doubts() const { return !doubted_.empty(); }
  /// Records such work as outdated once the session has kept it. Returns whether there was any.
  bool record_doubts();
  /// Compares only the effect of the parameters. The findings include calls of other recipes.
  ComparedSteps compare_with_parameters(const Json& earlier);
  /// Adds the steps that use the results of these.
  std::set<std::string> with_result_users(std::set<std::string> paths);

 private:
  std::vector<EvaluatedRecipe> current_recipes() const;
  EvaluatedRecipe baseline(EvaluatedRecipe recipe, std::size_t session, bool with_parameters) const;
  /// Returns the present text of the project's files whose code has changed since that session.
  const std::map<std::string, std::string>& edited_sources(std::size_t session) const;
  void find_doubted_steps(ComparedSteps& result);
  /// Returns the snapshots of the wanted gates, with all parameters of that session.
  std::map<std::string, ValueGraph::Id> approved_values(EvaluatedRecipe recipe,
                                                        std::size_t session);
  void compare_baseline(const EvaluatedRecipe& earlier, std::size_t session, const Evaluation& now,
                        ComparedSteps& result);
  /// Adds the requests of called recipes after an edit: those of a session, or else the current
  /// ones.
  Evaluation with_edited_calls(Evaluation caller, const std::set<std::string>& finished,
                               std::optional<std::size_t> session);
  /// Returns the changed environment variables that the code outside finished steps reads.
  std::set<std::string> variables_changed_since(Sequence event) const;
  /// Replaces the differences that such a variable causes with its name.
  void name_changed_variables(EvaluatedRecipe then, const Evaluation& now, ComparedSteps& result);
  /// Adds the changed variables that were read or expanded inside these steps.
  void find_variable_users(const std::set<std::string>& finished, ComparedSteps& result) const;
  void compare_order(EvaluatedRecipe recipe, const Evaluation& now, ComparedSteps& result);

  const RunState& state_;
  const RunOptions& options_;
  SourceReader source_;
  Json parameters_;
  EvaluationContext context_;
  /// By path, until record_doubts(): the name of the change that the step may have used.
  std::map<std::string, std::string> doubted_;
  mutable std::map<std::size_t, std::map<std::string, std::string>> edited_sources_;
};

}  // namespace runbook
