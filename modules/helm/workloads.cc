#include "modules/helm/workloads.h"

#include <chrono>
#include <map>
#include <string>
#include <utility>

#include "modules/helm/connection.h"
#include "modules/kubectl/concurrent_reads.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/pod_watch.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {
namespace {

/// A later change of a workload is attributed to helm, so the snapshot must be recent.
constexpr std::chrono::seconds kSnapshotLifetime{5};

struct WorkloadSnapshots {
  struct Snapshot {
    std::optional<Json> workloads;
    std::chrono::steady_clock::time_point read_at;
  };
  std::map<std::string, Snapshot> by_release;
};

std::string snapshot_key(const Call& call) {
  return kubectl::memory_key(call, "helm workloads", call.text("release"));
}

Task<void> read_history_into(Call& call, CancelPtr cancel, ReleaseState& state) {
  state.history = co_await history_of(call, std::move(cancel));
}

Task<void> read_workloads_into(Call& call, CancelPtr cancel, ReleaseState& state) {
  try {
    state.workloads = co_await workloads_of(call, std::move(cancel));
  } catch (const Error&) {
    state.workloads.reset();  // a caller that needs them reads them again, and handles the error
  }
}

/// The session keeps the version, so the change need not wait for it after the reads.
Task<void> read_helm_version(Call& call) {
  co_await major_version(call);
}

Task<ReleaseState> read_state(Call& call, CancelPtr cancel, bool is_before_change) {
  ReleaseState state;
  std::vector<Task<void>> reads;
  reads.push_back(read_history_into(call, cancel, state));
  if (is_before_change || call.text("wait") != "no") {
    reads.push_back(read_workloads_into(call, cancel, state));
  }
  if (is_before_change) {
    reads.push_back(read_helm_version(call));
  }
  co_await kubectl::read_concurrently(call.host().loop, std::move(reads));
  co_return state;
}

}  // namespace

Task<Json> workloads_of(Call& call, CancelPtr cancel, const char* kinds) {
  std::vector<std::string> words{"get", kinds, "--selector=app.kubernetes.io/managed-by=Helm",
                                 "--output=json"};
  const Json found =
      co_await kubectl::read_quietly(call, "get", std::move(words), true, std::move(cancel));
  Json own = Json::array();
  for (const Json& object : found.at("items")) {
    if (kubectl::text_at(object, "/metadata/annotations/meta.helm.sh~1release-name") ==
        call.text("release")) {
      own.push_back(object);
    }
  }
  co_return own;
}

Task<ReleaseState> read_release_state(Call& call, CancelPtr cancel) {
  return read_state(call, std::move(cancel), false);
}

Task<ReleaseState> state_before_change(Call& call) {
  ReleaseState state = co_await read_state(call, nullptr, true);
  call.host().of_session<WorkloadSnapshots>().by_release[snapshot_key(call)] = {
      state.workloads, call.host().loop.clock().steady()};
  co_return state;
}

Task<Json> workloads_before_change(Call& call) {
  auto kept = call.host().of_session<WorkloadSnapshots>().by_release.extract(snapshot_key(call));
  if (kept && kept.mapped().workloads &&
      call.host().loop.clock().steady() - kept.mapped().read_at < kSnapshotLifetime) {
    co_return std::move(*kept.mapped().workloads);
  }
  co_return co_await workloads_of(call);
}

}  // namespace runbook::helm
