#pragma once
// Validates a recipe and its parameters on the submitter's machine. Tools and secrets are left to
// the job, because the cluster supplies them.

#include <map>
#include <optional>
#include <string>

#include "engine/base/json.h"
#include "engine/cluster/cluster_context.h"
#include "engine/journal/events/event.h"
#include "engine/journal/run_state.h"
#include "engine/recipe/cluster_settings.h"
#include "engine/session/admission.h"
#include "engine/session/run_options.h"

namespace runbook {

/// A new run that is not recorded yet.
struct RunDraft {
  std::string id;
  event::RunCreated created;
  std::string lock;  ///< empty if the recipe has none, or only the job can compute it
  bool is_fresh = false;
  bool is_tick = false;
  Json paths = Json::object();                     ///< Inputs::paths
  std::map<std::string, std::string> url_secrets;  ///< Inputs::url_secrets
  NewRunCommands commands;                         ///< to suggest if another run blocks this one
  std::optional<event::ValueRecorded> parameter_files{};
};

/// Throws the errors of reading a recipe, and Error(parameters_invalid), also if a secret is given
/// with -p or -P.
RunDraft draft_run(const ClusterContext& context, const ClusterSettings& cluster,
                   const RunOptions& options);

/// Returns the values of -p and -P for a resume, with relative paths. Throws
/// Error(parameters_changed), and Error(parameters_invalid), also if one of them is a secret.
Json typed_parameters(const ClusterContext& context, const ClusterSettings& cluster,
                      const RunOptions& options, bool updates_files);

/// Returns values_for_job() for a resume, or nothing after a note if this machine lacks the key or
/// a readable recipe.
std::optional<Json> resolved_parameters(const ClusterContext& context,
                                        const ClusterSettings& cluster, const RunOptions& options,
                                        const RunState& state, bool updates_files);

}  // namespace runbook
