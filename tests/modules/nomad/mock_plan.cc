#include "tests/modules/nomad/mock_plan.h"

#include "tests/modules/nomad/recorded.h"

namespace runbook::test {

namespace {

Json listed_part(Json job) {
  job.erase("Spreads");
  job.erase("Update");
  for (Json& group : job.at("TaskGroups")) {
    group.erase("Spreads");
    for (Json& task : group.at("Tasks")) {
      for (const char* name :
           {"RestartPolicy", "Lifecycle", "ScalingPolicies", "CSIPluginConfig"}) {
        task.erase(name);
      }
    }
  }
  return job;
}

}  // namespace

Json plan_of_change(const Json& old, const Json& job) {
  if (listed_part(old) != listed_part(job)) {
    return recorded_json("plan-changed");
  }
  Json plan = recorded_json("plan-same");
  Json& group = plan["Diff"]["TaskGroups"][0];
  if (old.at("TaskGroups") != job.at("TaskGroups")) {
    plan["Diff"]["Type"] = group["Type"] = "Edited";
  }
  if (old.at("TaskGroups").at(0).at("Tasks") != job.at("TaskGroups").at(0).at("Tasks")) {
    group["Tasks"][0]["Type"] = "Edited";
  }
  return plan;
}

}  // namespace runbook::test
