#pragma once
// Decides what became of one version of a job, by what Nomad says of it. Asks nobody: answers go
// in.

#include "engine/base/error.h"

namespace runbook::nomad {

/// A version of a job. It is known by the index at which it was registered.
struct JobVersion {
  std::string id;  ///< of the job
  std::int64_t index = 0;
  std::int64_t number = 0;
  std::string content{};  ///< its job_content(); empty if that is not known
  std::string exact{};    ///< its digest_of(), if the call has changed only counts
};

/// A snapshot of a job: the answers about it. They are asked for in this order, because each relies
/// on the one before.
struct JobSnapshot {
  Json evaluations, deployments, allocations;
  Json versions;  ///< the newest first; none: there is no such job
};

/// The verdict on a version of a job.
struct Verdict {
  enum class Kind { waits, done, failed };
  Kind kind = Kind::waits;
  std::string status{};            ///< done: healthy, complete, registered or needs_promotion
  Code code = Code::nomad_failed;  ///< if failed
  std::string why{};               ///< not done
  std::string deployment{};        ///< its id, if there is one
  std::string unplaced{};          ///< why no node takes it
  bool must_last = false;          ///< it counts only if it stays so for a while
  std::int64_t reverted = 0;       ///< failed: index of the version that brought the old one back
};

/// Returns what became of the version, by the answers of one moment. If none of them has the
/// version any more, it has failed: with nomad_not_found if the job is gone, else with
/// nomad_changed.
Verdict judge(const JobVersion& version, const JobSnapshot& now);

/// Names the allocations of a batch job that have not failed, and that a new version would run
/// again: "load.work[0] (complete), load.work[1] (running)". Empty if there are none.
std::string repeated_allocations(const JobVersion& version, const JobSnapshot& now);

/// Returns the allocations of this version that were not replaced.
std::vector<Json> allocations_of(const JobVersion& version, const JobSnapshot& now);
/// Returns all allocations of this version, including the replaced ones.
std::vector<Json> all_allocations_of(const JobVersion& version, const JobSnapshot& now);

}  // namespace runbook::nomad
