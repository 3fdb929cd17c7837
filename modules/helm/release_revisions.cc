#include "modules/helm/release_revisions.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "engine/base/numbers/hash.h"
#include "engine/base/text/shown_text.h"
#include "modules/helm/connection.h"
#include "modules/helm/deployed_release.h"
#include "modules/helm/hiding.h"
#include "modules/helm/record.h"
#include "modules/helm/settle.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {
namespace {

using tool::ObjectRevision;
using tool::RunChange;

/// Reads each record at most once.
class RevisionReader {
 public:
  explicit RevisionReader(Call& call) : call_(call) {}

  Task<Json> record(Revision release) {
    if (!records_.contains(release.uid)) {
      Json read = co_await record_of(call_, release);
      records_[release.uid] = std::move(read);
    }
    co_return records_.at(release.uid);
  }

  /// Describes what a rollback to the revision would restore.
  Task<ObjectRevision> stored(Revision release) {
    const Json read = co_await record(release);
    co_return described_revision(call_, release, read);
  }

  /// Describes what was running until the next revision.
  Task<ObjectRevision> running(Revision release) {
    const Json read = co_await record(release);
    co_return was_uninstalled(read) ? nothing_running(release.revision)
                                    : described_revision(call_, release, read);
  }

  static ObjectRevision nothing_running(std::int64_t number) {
    return {number, tool::kNothingRunning, tool::kNothingRunning};
  }

 private:
  Call& call_;
  std::map<std::string, Json> records_;  ///< by uid
};

/// Closes the changes that have failed or were interrupted, and uninstalls.
Task<void> close_changes(tool::RunChanges& changes, const std::vector<Revision>& history,
                         RevisionReader& reader) {
  for (RunChange& change : changes.all()) {
    if (change.state != RunChange::State::open) {
      continue;
    }
    const std::int64_t before = change.found.number;
    if (change.mark == kUninstallMark) {
      const auto found = std::ranges::find(history, before, &Revision::revision);
      const bool is_gone = found == history.end() || found->status.starts_with("uninstall");
      change.close(is_gone ? std::optional(RevisionReader::nothing_running(before)) : std::nullopt);
      continue;
    }
    const Json intent{{"label", kUpgradeLabel}, {"mark", change.mark}, {"before", before}};
    const std::optional<Revision> own = own_revision(history, intent);
    if (!own) {
      change.close(std::nullopt);
    } else if (own->revision == before + 1) {  // otherwise it is pruned, and its mark inherited
      const ObjectRevision created = co_await reader.stored(*own);
      change.close(created);
    }
  }
}

/// Returns the manifest's pod templates for the workloads that have exceeded their progress
/// deadline. Without `--wait`, helm records such a revision as deployed.
Json stuck_templates(const Json& record, const Json& workloads) {
  Json templates = Json::object();
  for (const Json& workload : workloads) {
    if (kubectl::text_at(workload, "/kind") != "Deployment" ||
        !kubectl::rollout_of(workload).is_over) {
      continue;
    }
    for (const Json& object : readable_objects(record)) {
      if (object_name(object) == object_name(workload)) {
        templates[object_name(object)] = kubectl::at_path(object, "/spec/template");
      }
    }
  }
  return templates;
}

/// Returns the revisions back to the last good one or the last uninstall, oldest first.
Task<std::vector<ObjectRevision>> recent_revisions(RevisionReader& reader, ReleaseState state,
                                                   std::vector<RunChange> changes) {
  std::vector<ObjectRevision> recent;
  const Json workloads = state.workloads.value_or(Json::array());
  Json stuck;
  if (!state.history.empty() && state.history.back().status == "deployed") {
    const Json newest = co_await reader.record(state.history.back());
    stuck = stuck_templates(newest, workloads);
  }
  for (; !state.history.empty(); state.history.pop_back()) {
    ObjectRevision revision = co_await reader.running(state.history.back());
    const bool was_found_stuck = std::ranges::any_of(changes, [&revision](const RunChange& change) {
      return change.found.number == revision.number && change.found.exact == revision.exact &&
             !change.found.is_good;
    });
    const bool is_stuck =
        !stuck.empty() && (recent.empty() || revision.exact == recent.back().exact);
    revision.is_good = revision.is_good && !is_stuck && !was_found_stuck;
    recent.insert(recent.begin(), revision);
    if (revision.is_good || revision.content == tool::kNothingRunning) {
      break;
    }
  }
  if (!stuck.empty() && recent.front().is_good) {
    // Going further back would not repair a workload that was stuck before the live revision.
    const Json earlier = co_await reader.record(state.history.back());
    recent.back().is_good = stuck_templates(earlier, workloads) == stuck;
  }
  co_return recent;
}

/// After a rollback that has failed, the release to leave is still the one before that attempt.
Task<void> drop_failed_rollbacks(RevisionReader& reader, std::vector<Revision>& history) {
  while (history.size() > 1) {
    const Json record = co_await reader.record(history.back());
    if (!is_failed_rollback(record)) {
      break;
    }
    history.pop_back();
  }
}

/// Returns the revisions that the call's option can select, oldest first.
Task<std::vector<ObjectRevision>> selectable_revisions(Call& call, RevisionReader& reader,
                                                       std::vector<Revision> history,
                                                       ObjectRevision live,
                                                       std::vector<RunChange> changes) {
  const bool is_previous = tool::wants_previous(call, "revision");
  const Json named = call.options().value("revision", Json());
  std::vector<ObjectRevision> kept;
  for (; !history.empty(); history.pop_back()) {
    const std::int64_t number = history.back().revision;
    const auto is_target = [number](const RunChange& change) {
      return change.good.number == number;
    };
    if (!is_previous && named != number && std::ranges::none_of(changes, is_target)) {
      continue;
    }
    const ObjectRevision revision = co_await reader.stored(history.back());
    kept.insert(kept.begin(), revision);
    if (is_previous && revision.is_good && revision.content != live.content) {
      break;
    }
  }
  co_return kept;
}

}  // namespace

// The digest is salted, because manifests and values contain secrets. A failed revision is
// superseded too, once a rollback from it has failed.
ObjectRevision described_revision(Call& call, const Revision& release, const Json& record) {
  const Json restored{kubectl::at_path(record, "/manifest"), kubectl::at_path(record, "/config"),
                      kubectl::at_path(record, "/chart/metadata")};
  const std::string digest =
      to_hex(sha256(call.host().run_id + (record.is_null() ? release.uid : dump_json(restored))));
  return {release.revision, digest, digest,
          release.status == "deployed" || (release.status == "superseded" && !has_failed(record))};
}

Task<void> record_change(Call& call, ReleaseState state, std::string mark) {
  if (call.deployments() == nullptr) {
    co_return;
  }
  tool::RunChanges changes(call, release_id(call, call.text("release")));
  RevisionReader reader(call);
  co_await close_changes(changes, state.history, reader);
  const std::vector<ObjectRevision> recent =
      co_await recent_revisions(reader, std::move(state), changes.all());
  RunChange change = tool::change_after(recent);
  change.mark = std::move(mark);
  co_await changes.begin(std::move(change));
}

Task<void> record_command_change(Call& call, std::string release, std::vector<Revision> before,
                                 std::vector<Revision> after) {
  tool::RunChanges changes(call, release_id(call, release));
  RevisionReader reader(call);
  co_await close_changes(changes, before, reader);
  ObjectRevision left = RevisionReader::nothing_running(0);
  if (!after.empty()) {
    left = co_await reader.running(after.back());
  }
  if (changes.is_rollback_to(left.content)) {
    co_return;
  }
  ReleaseState found{.history = std::move(before)};
  const std::vector<ObjectRevision> recent =
      co_await recent_revisions(reader, std::move(found), changes.all());
  co_await changes.begin(tool::change_after(recent));
  changes.finish(left);
}

Task<RollbackTarget> choose_rollback_target(Call& call, std::vector<Revision> history) {
  tool::RunChanges changes(call, release_id(call, call.text("release")));
  RevisionReader reader(call);
  co_await close_changes(changes, history, reader);
  const bool is_deployed = !history.empty() && history.back().status == "deployed";
  const bool is_previous = tool::wants_previous(call, "revision");
  if (is_previous) {
    co_await drop_failed_rollbacks(reader, history);
  }
  const std::string helm = typed_helm(call, call.text("namespace"));
  const std::string name = shell_word(call.text("release"));
  tool::RollbackSubject subject{.name = fmt::format("release {} in namespace {}",
                                                    call.text("release"), call.text("namespace")),
                                .noun = "revision",
                                .live = {},
                                .conflict_code = Code::kubernetes_conflict,
                                .missing_code = Code::helm_not_found,
                                .history_command = fmt::format("{} history {}", helm, name),
                                .rollback_command = fmt::format("{} rollback {} ", helm, name)};
  if (!history.empty()) {
    subject.live = co_await reader.running(history.back());
  }
  subject.kept = co_await selectable_revisions(call, reader, history, subject.live, changes.all());
  ObjectRevision target = changes.choose_target(subject);
  const auto has_state = [&changes](RunChange::State state) {
    return std::ranges::find(changes.all(), state, &RunChange::state) != changes.all().end();
  };
  const bool must_serve = call.has("revision") || has_state(RunChange::State::reverting);
  if (must_serve && !is_deployed) {  // a failed rollback has the content of its target
    target = subject.find_kept(target).value_or(target);
  }
  // As with helm, the number of the live revision applies that revision again.
  const bool is_numbered = call.has("revision") && !is_previous;
  co_return RollbackTarget{.revision = target.number,
                           .is_live = target.number == subject.live.number && !is_numbered &&
                                      (is_deployed || !must_serve),
                           .must_serve = must_serve || has_state(RunChange::State::reverted)};
}

}  // namespace runbook::helm
