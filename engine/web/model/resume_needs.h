#pragma once
// Finds out what the server lacks to resume a run. Executes no secret's command.

#include <string>
#include <string_view>
#include <vector>

#include "engine/recipe/parameter_declaration.h"
#include "engine/web/model/live_run.h"

namespace runbook::web {

struct MissingSecret {
  Parameter field;
  std::string variable;     ///< set if secret() reads it from there; otherwise it is a parameter
  std::string fingerprint;  ///< of the run's value; may be empty
};

struct ResumeNeeds {
  std::vector<MissingSecret> secrets;
  std::vector<std::string> warnings;   ///< clauses that an operator should read first
  std::vector<std::string> obstacles;  ///< clauses; each keeps an answer from continuing the run
  std::string sources;                 ///< a hash of the recipe, its libraries and the warnings
  std::vector<std::string> changed_variables;  ///< that select a system
  bool has_changed_sources = false;
  bool has_changed_checkout = false;
  bool has_newer_run = false;
  bool is_elsewhere = false;    ///< the run last executed in another working directory
  bool is_servers_run = false;  ///< any approver's answer may continue it on the server
};

/// Returns the step whose failed command the last session did not repeat, or an empty string.
std::string unconfirmed_step(const RunState& state);

/// `marked` is as in AnswerSession.
ResumeNeeds resume_needs(const Site& site, Store& store, const RunView& run,
                         std::string_view marked = {});

}  // namespace runbook::web
