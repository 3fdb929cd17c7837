#pragma once
// Shows jobs and their differences to people and recipes, without the secrets in them.

#include <vector>

#include "engine/base/json.h"
#include "engine/base/secrets/mask.h"
#include "engine/module/module.h"

namespace runbook::nomad {

/// Returns a job without the texts of templates and payloads, the options of downloads, texts whose
/// names are those of credentials, and logins in URLs. It keeps the texts that `keep` names with
/// pointers, which the adapter makes secrets of the run. Throws Error(Code::secret_missing) if
/// there is no such text.
Json shown_job(const Json& job, const Json& keep = Json::object());

/// Removes the fields of a live job that a recipe cannot write back: its tokens, which shown_job()
/// redacts even if they are empty, and SubmitTime, which is a string in Lua because of its size.
void drop_submission_fields(Json& job);

/// Throws Error(mask_in_input) if a job or request body, called `name`, has redacted values.
void reject_masked_job(const Json& job, const std::string& name);
/// Does the same for the job of run_job, unless the masks are literal text.
void reject_masked_source(Call& call, const Json& job);

/// Returns the differences that a plan has under "Diff", one line each: "~ group g, task t,
/// Env[PORT]: 80 -> 81". Only for display: Nomad does not list every change.
std::vector<std::string> differences(const Json& diff);

}  // namespace runbook::nomad
