#pragma once
// Finds out what the server lacks to resume a run. Executes no secret's command.

#include <string>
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
  /// Sentences that an operator should read first. Each one keeps an approval from resuming.
  std::vector<std::string> warnings;
  std::string sources;  ///< a hash of the recipe and its libraries as they are now
};

/// A run on a cluster needs nothing.
ResumeNeeds resume_needs(const Site& site, Store& store, const RunView& run);

}  // namespace runbook::web
