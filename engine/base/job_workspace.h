#pragma once
// The storage on which a cluster job keeps its working directory.

namespace runbook {

enum class JobWorkspace {
  none,       ///< the session is not a cluster job
  volume,     ///< the directory outlives the job, and the next job finds it on another host
  schedule,   ///< like `volume`, but the runs of a schedule share the volume
  ephemeral,  ///< the directory is lost with the job
};

constexpr bool is_on_volume(JobWorkspace workspace) {
  return workspace == JobWorkspace::volume || workspace == JobWorkspace::schedule;
}

}  // namespace runbook
