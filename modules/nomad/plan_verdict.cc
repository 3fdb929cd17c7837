#include "modules/nomad/plan_verdict.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "modules/nomad/deployed_job.h"
#include "modules/nomad/fields.h"

namespace runbook::nomad {

namespace {

enum class EditVerdict : std::uint8_t { unchanged, uncertain, changed };

/// Nomad writes indexes into a new or changed scaling policy. Until the next registration, they
/// make its group or task differ from every submitted one.
bool has_indexed_policy(const Json& stored) {
  const auto is_indexed = [](const Json& policy) { return number_in(policy, "ModifyIndex") != 0; };
  return is_indexed(field(stored, "Scaling")) ||
         std::ranges::any_of(field(stored, "ScalingPolicies"), is_indexed) ||
         std::ranges::any_of(field(stored, "Tasks"), has_indexed_policy);
}

bool lists_edited_field(const Json& diff) {
  return std::ranges::any_of(field(diff, "Fields"), is_edited_field) ||
         std::ranges::any_of(field(diff, "Objects"), lists_edited_field);
}

/// Nomad marks a group or task as edited if it differs in any field, listed or not.
EditVerdict edit_verdict(const Json& diff, const Json& stored) {
  EditVerdict verdict = lists_edited_field(diff) ? EditVerdict::changed : EditVerdict::unchanged;
  for (const char* kind : {"TaskGroups", "Tasks"}) {
    for (const Json& child : field(diff, kind)) {
      if (!is_edited(child)) {
        continue;
      }
      const Json& old = element_named(field(stored, kind), string_field(child, "Name"));
      if (!has_indexed_policy(old)) {
        return EditVerdict::changed;
      }
      verdict = std::max({verdict, EditVerdict::uncertain, edit_verdict(child, old)});
    }
  }
  return verdict;
}

/// Whether the live job comes from this source. Scaling makes versions without a source.
Task<bool> is_submitted_from(Agent& agent, const JobFile& file, const Json& versions) {
  for (const Json& job : versions) {
    if (job_content(job) != job_content(versions.front())) {
      break;
    }
    std::string path =
        fmt::format("{}?version={}", job_path(file.id, "/submission"), number_in(job, "Version"));
    const std::optional<Json> stored = co_await agent.find(std::move(path));
    if (stored) {
      co_return is_same_submission(file, *stored);
    }
  }
  co_return false;
}

}  // namespace

Task<bool> changes_job(Agent& agent, const JobFile& file, const Json& diff, const Json& versions) {
  if (std::ranges::any_of(field(diff, "Objects"), is_edited)) {
    co_return true;
  }
  const EditVerdict verdict = edit_verdict(diff, versions.empty() ? Json() : versions.front());
  if (verdict != EditVerdict::uncertain) {
    co_return verdict == EditVerdict::changed;
  }
  const bool is_same = co_await is_submitted_from(agent, file, versions);
  co_return !is_same;
}

}  // namespace runbook::nomad
