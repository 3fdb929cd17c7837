#pragma once
// Translates a submitted form into the commands that carry it out.
//
// Fields: action, run, head, step (its number), recipe, profile, cluster, reason, as, result, the
// checkboxes, p.NAME for a parameter or an answer, s.NAME for a secret that a resume needs,
// c.STEP for the answer to a replay conflict, and choice for the ID of any other answer.

#include <map>
#include <optional>
#include <string>

#include "engine/web/actions/command_process.h"
#include "engine/web/model/runs.h"

namespace runbook::web {

struct Action {
  Invocation first;
  std::optional<Invocation> resume;  ///< follows an answer, a mark or a skip
  std::map<std::string, std::string>
      problems;  ///< by field; nothing may be executed if there are any
};

/// Executes nothing. Takes the lock of `runs`. Throws Error if the form is stale or not permitted.
Action read_action(const Site& site, Runs& runs, const User& user, const Fields& form);

}  // namespace runbook::web
