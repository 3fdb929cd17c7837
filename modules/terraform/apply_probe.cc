#include "modules/terraform/apply_probe.h"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "modules/terraform/apply_intent.h"
#include "modules/terraform/doubt.h"
#include "modules/terraform/state.h"
#include "modules/terraform/state_file.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

// The fields of the intent that concern the probe. Calls of older versions have none of them.
//   begun   false until terraform is about to start
//   state   local_state_file()
//   shared  has_shared_backend()

Outcome not_done_by(Evidence evidence) {
  Outcome outcome = Outcome::not_done();
  outcome.evidence = evidence;
  return outcome;
}

Outcome partly_applied(Evidence evidence) {
  Outcome outcome = Outcome::partly_done(
      "terraform may have applied a part of the plan; the next apply makes only the remaining "
      "changes");
  outcome.evidence = evidence;
  return outcome;
}

Outcome ask_operator(std::string question) {
  Outcome outcome = Outcome::cannot_tell(std::move(question));
  outcome.is_over = true;
  return outcome;
}

/// Returns whether this directory has the local state that the apply left, or a newer one.
bool has_state_left_by(Call& call, const SavedPlan& plan, const Json& intent) {
  const Json left = plan.version_left("state");
  return !left.is_null() &&
         is_at_least(version_of_file(call.host().root / string_field(intent, "state")), left);
}

Task<Outcome> probe_killed_apply(Call& call, const SavedPlan& plan, Json intent) {
  const auto actions = actions_in_doubt(plan.shown().value("actions", Json::array()), intent);
  try {
    co_await make_ready(call);
  } catch (const Error& error) {
    if (error.code != Code::terraform_workspace && error.code != Code::terraform_state_unsaved) {
      throw;
    }
    co_return Outcome::cannot_tell(fmt::format("{}; {}", error.message, error.hint));
  }
  const Json state = co_await read_state(call);
  const Json& changes = plan.shown().at("changes");
  const Json ids = ids_in(state, changes);
  const std::vector<std::string> doubt = in_doubt(changes, ids, intent);
  if (doubt.empty() && actions.empty()) {
    co_return partly_applied(Evidence::local);  // on another host, terraform may still be running
  }
  if (!intent.contains("asked")) {
    intent["asked"] = ids;
    co_await call.amend(std::move(intent));
  }
  co_return ask_operator(doubt_message(doubt, actions, typed(call)));
}

}  // namespace

Task<void> mark_begun(Call& call) {
  Json intent = call.intent();
  intent["begun"] = true;
  intent["state"] = local_state_file(call).string();
  intent["shared"] = has_shared_backend(call);
  co_await call.amend(std::move(intent));
}

Task<Outcome> probe_apply(Call& call) {
  const Json intent = call.intent();
  const std::optional<SavedPlan> plan = applied_plan(call, intent);
  const std::string end = plan ? plan->end() : "";
  if (intent.at("applied").is_null() || (!intent.value("begun", true) && end.empty())) {
    co_return not_done_by(Evidence::remote);  // the journal proves it
  }
  if (!plan) {
    co_return ask_operator(fmt::format(
        "terraform may have applied the plan {}, whose records are missing from {}. Copy the run's "
        "directory and any local state from where the run was interrupted, then runbook resume",
        string_field(intent, "applied"), call.host().run_folder.string()));
  }
  if (end.empty()) {
    co_return not_done_by(Evidence::local);
  }
  if (plan->was_killed()) {
    co_return co_await probe_killed_apply(call, *plan, intent);
  }
  const bool has_state = has_state_left_by(call, *plan, intent);
  if (has_state) {
    co_await call.record_state_file(call.host().root / string_field(intent, "state"));
  }
  if (end == "0") {
    forget_plans(call, intent);
    co_return Outcome::done(result_of(intent));
  }
  // The state lists the created resources, so the next attempt creates only the remaining ones.
  co_return partly_applied(has_state || intent.value("shared", false) ? Evidence::remote
                                                                      : Evidence::local);
}

}  // namespace runbook::terraform
