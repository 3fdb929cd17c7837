#pragma once
// The state of a run's latest submission to a cluster. submission.h has its records and rules.

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/json.h"
#include "engine/store/store.h"

namespace runbook {

struct Submission {
  std::uint32_t number = 0;  ///< from 1
  std::string cluster;       ///< its name in runbook.yaml
  std::string job;           ///< the job's name in the cluster
  std::string place;         ///< for people: "Kubernetes context prod, namespace ops"
  std::string actor;
  Json request;  ///< the job's instructions: engine/cluster/job_request.h
  Sequence sequence = 0;
  Timestamp time = 0;

  bool is_open = true;          ///< its job may execute the run
  bool is_taken_local = false;  ///< a later session ran outside the cluster
  Json error;                   ///< set if it ended without a session
  /// The sessions and --rerun steps that the request has caused so far.
  std::uint32_t sessions = 0;
  std::vector<std::string> reruns;
};

}  // namespace runbook
