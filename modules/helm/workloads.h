#pragma once
// Reads the Deployments, StatefulSets and DaemonSets of a release.

#include <optional>
#include <vector>

#include "modules/helm/history.h"

namespace runbook::helm {

/// Returns the release's objects of these kinds. Throws as kubectl::read_quietly().
Task<Json> workloads_of(Call& call, CancelPtr cancel = nullptr,
                        const char* kinds = "deployments,statefulsets,daemonsets");

struct ReleaseState {
  std::vector<Revision> history;
  std::optional<Json> workloads{};  ///< absent if they were not read
};

/// Reads the history and, if the call waits, the workloads concurrently. Throws as history_of().
Task<ReleaseState> read_release_state(Call& call, CancelPtr cancel = nullptr);

/// Reads both even if the call does not wait, and keeps the workloads for
/// workloads_before_change(). Also throws as major_version(). Only in prepare.
Task<ReleaseState> state_before_change(Call& call);
/// Returns the workloads that the call has just read in prepare, or else workloads_of().
Task<Json> workloads_before_change(Call& call);

}  // namespace runbook::helm
