#include "engine/step/replay/recorded_deployments.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/stops/stop_table.h"
#include "engine/journal/undo_order.h"
#include "engine/step/fingerprint.h"
#include "engine/step/replay/deployments.h"

namespace runbook {
namespace {

using records::ContentChange;
using records::DeploymentStatus;
using records::kCommandMark;
using records::kContentChange;
using records::kDeploymentStatus;

class JournalDeploymentLog final : public DeploymentLog {
 public:
  JournalDeploymentLog(Session& session, const Attempt* attempt)
      : session_(session), attempt_(attempt) {}

  Task<void> begin(DeploymentChange change) override {
    RB_CHECK(attempt_ != nullptr);
    const std::string key = key_of(change.id);
    withdraw_owned({key});
    DeploymentStatus status = status_of_key(key);
    for (const std::string& owner : change.owners) {
      status.owners.insert(key_of(owner));
    }
    ContentChange begun = stored_change(change);
    if (status.open_step == attempt_->path) {  // an unfinished call may have made the change
      begun.before.merge(status.open_change.before);
    }
    status.open_step = attempt_->path;
    status.open_change = std::move(begun);
    session_.journal.append(kDeploymentStatus.event(status, key));
    co_await session_.journal.durable();
  }

  void finish(const std::string& id, const std::string& content) override {
    const std::string key = key_of(id);
    DeploymentStatus status = status_of_key(key);
    const std::string step = std::exchange(status.open_step, {});
    if (step.empty()) {
      return;
    }
    ContentChange change = std::exchange(status.open_change, {});
    change.after = content;
    change.before.erase(content);
    change.sequence = session_.state().last;
    if (!change.before.empty()) {
      record_change(step, key, std::move(change), status);
    } else if (!content.empty()) {
      record_unchanged(step, key, std::move(change), status);
    }
    session_.journal.append(kDeploymentStatus.event(status, key));
    if (const auto mark = kCommandMark.find(session_.state()); mark && mark->is_current) {
      session_.journal.append(kCommandMark.event({mark->sequence, false}));
    }
  }

  Task<void> withdraw(std::vector<std::string> ids) override {
    std::set<std::string> keys;
    for (const std::string& id : ids) {
      const std::string key = key_of(id);
      stop_checking_deployment(session_, key);
      keys.insert(key);
    }
    withdraw_owned(keys);
    co_await session_.journal.durable();
  }

  bool has_deployments() const override {
    return std::ranges::any_of(kDeploymentStatus.all(session_.state()),
                               [](const auto& entry) { return entry.second.last != 0; });
  }

  RecordedContent recorded_content(const std::string& id) const override {
    const std::string key = key_of(id);
    const DeploymentStatus status = status_of_key(key);
    if (status.last == 0 || !status.open_step.empty()) {
      return {};
    }
    const ContentChange change = last_change(key, status).value_or(ContentChange());
    const auto mark = kCommandMark.find(session_.state());
    return {.left = mark && mark->sequence > status.last ? "" : change.after,
            .replaced = change.before};
  }

  Json revisions(const std::string& id) const override {
    const Json* value = records::kRunMemory.find(session_.state(), key_of("revisions " + id));
    return value == nullptr ? Json()
                            : session_.vault.reveal(session_.vault.from_references(*value));
  }

  void record_revisions(const std::string& id, const Json& value) override {
    if (revisions(id) != value) {
      session_.journal.append(
          records::kRunMemory.event(recordable(session_.vault, value), key_of("revisions " + id)));
    }
  }

  Task<void> durable() override { co_await session_.journal.durable(); }

  std::string step() const override {
    RB_CHECK(attempt_ != nullptr);
    return attempt_->path;
  }

  std::string undone_step() const override {
    const std::string path = step();
    for (const UndoTarget& target : undo_targets(session_.state())) {
      const StepState* undo = session_.state().find_step(target.path);
      if (undo != nullptr && undo->kind == Kind::undo && is_under(path, target.path)) {
        return target.step->path;
      }
    }
    return "";
  }

  bool follows_failure() const override {
    const std::string path = step();
    const auto is_other = [&path](const auto& failure) { return !is_under(path, failure.first); };
    return is_ending(path) || std::ranges::any_of(session_.state().handled_failures, is_other);
  }

  bool has_run_commands() const override {
    return kCommandMark.exists(session_.state()) || session_.state().old_rules.lacks_command_mark;
  }

 private:
  std::string key_of(const std::string& id) const {
    return fingerprint(recordable(session_.vault, Json(id)));
  }

  DeploymentStatus status_of_key(const std::string& key) const {
    return kDeploymentStatus.find(session_.state(), key).value_or(DeploymentStatus());
  }

  ContentChange stored_change(const DeploymentChange& change) const {
    return {.name = session_.redactor.redact(change.name),
            .system = key_of(change.system),
            .primitive = change.primitive,
            .options = recordable(session_.vault, change.options),
            .before = {change.before},
            .is_once = change.is_once,
            .is_partial = change.is_partial};
  }

  std::optional<ContentChange> checked_change(const std::string& step, const std::string& key,
                                              const DeploymentStatus& status) const {
    std::optional<ContentChange> change = kContentChange.find(session_.state(), step, key);
    if (change && change->sequence < status.first) {
      change.reset();
    }
    return change;
  }

  /// Returns nullopt if there is none, or if its step has started over.
  std::optional<ContentChange> last_change(const std::string& key,
                                           const DeploymentStatus& status) const {
    for (const auto& entry : kContentChange.all(session_.state())) {
      if (entry.key == key && entry.value.sequence == status.last) {
        return entry.value;
      }
    }
    return std::nullopt;
  }

  void record_change(const std::string& step, const std::string& key, ContentChange change,
                     DeploymentStatus& status) {
    status.first = status.first == 0 ? change.sequence : status.first;
    status.last = change.sequence;
    if (std::optional<ContentChange> earlier = checked_change(step, key, status)) {
      change.before.merge(earlier->before);
      change.is_partial = change.is_partial && earlier->is_partial;
    }
    session_.journal.append(kContentChange.event(change, key), step);
  }

  /// An earlier record continues to decide the check. A patch is added after it, because it must
  /// be repeated if that step deploys again.
  void record_unchanged(const std::string& step, const std::string& key, ContentChange change,
                        DeploymentStatus& status) {
    change.is_once = change.is_once && !change.is_partial;  // the patch may have been rejected
    const std::optional<ContentChange> last = last_change(key, status);
    if (!last) {
      record_change(step, key, std::move(change), status);
    } else if (change.is_partial && change.after == last->after &&
               !checked_change(step, key, status)) {
      session_.journal.append(kContentChange.event(change, key), step);
    }
  }

  void withdraw_owned(const std::set<std::string>& owners) {
    const auto is_withdrawn = [&owners](const std::string& key) { return owners.contains(key); };
    for (const auto& [key, status] : kDeploymentStatus.all(session_.state())) {
      if (std::ranges::any_of(status.owners, is_withdrawn)) {
        stop_checking_deployment(session_, key);
      }
    }
  }

  Session& session_;
  const Attempt* attempt_;
};

bool is_change_kept(const RunState& state, const records::ContentChangeEntry& change) {
  return !is_ending(change.scope) &&
         (change.value.is_once || is_in_finished_step(state, change.scope));
}

bool is_deployment_kept(const RunState& state, const DeploymentHistory& history,
                        const DeploymentStatus& status) {
  if (!status.open_step.empty() && !is_in_finished_step(state, status.open_step)) {
    return false;
  }
  // The last change is missing if its step starts over.
  return std::ranges::any_of(history, [&](const records::ContentChangeEntry& change) {
    return change.value.sequence == status.last && is_change_kept(state, change);
  });
}

}  // namespace

std::unique_ptr<DeploymentLog> make_deployment_log(Session& session, const Attempt* attempt) {
  return std::make_unique<JournalDeploymentLog>(session, attempt);
}

Task<void> record_command(Session& session) {
  const auto mark = kCommandMark.find(session.state());
  if (!mark || !mark->is_current) {
    session.journal.append(kCommandMark.event({session.state().last, true}));
    co_await session.journal.durable();
  }
}

std::vector<DeploymentHistory> kept_deployments(const RunState& state) {
  std::map<std::string, DeploymentStatus> statuses = kDeploymentStatus.all(state);
  std::map<std::string, DeploymentHistory> histories;
  for (const auto& change : kContentChange.all(state)) {
    const DeploymentStatus& status = statuses[change.key];
    if (change.value.sequence >= status.first &&
        (change.value.sequence <= status.last || is_change_kept(state, change))) {
      histories[change.key].push_back(change);
    }
  }
  std::vector<DeploymentHistory> kept;
  for (auto& [key, history] : histories) {
    std::ranges::sort(history, {}, [](const auto& change) { return change.value.sequence; });
    if (is_deployment_kept(state, history, statuses.at(key))) {
      kept.push_back(std::move(history));
    }
  }
  std::ranges::sort(kept, {}, [](const auto& history) { return history.back().value.sequence; });
  return kept;
}

void stop_checking_deployment(Session& session, const std::string& key) {
  const auto status = kDeploymentStatus.find(session.state(), key);
  if (status && status->last != 0) {
    session.journal.append(kDeploymentStatus.event({}, key));
  }
}

}  // namespace runbook
