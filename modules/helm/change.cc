#include "modules/helm/change.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "modules/helm/connection.h"
#include "modules/helm/deployed_release.h"
#include "modules/helm/finished_hooks.h"
#include "modules/helm/record.h"
#include "modules/helm/release_revisions.h"
#include "modules/helm/replacement.h"
#include "modules/helm/settle.h"
#include "modules/helm/watch.h"
#include "modules/helm/workloads.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

// In an intent
constexpr const char* kStuck = "stuck";  // the selector of what is to be forgotten
/// true: it ended while it waited for what it had deployed; false: this attempt waits on
constexpr const char* kCutOff = "cut_off";

/// Half-way, made by an attempt of this step that was examined since.
bool is_left_by_attempt(Call& call, const std::vector<Revision>& history, const char* label) {
  if (history.empty()) {
    return false;
  }
  const Revision& newest = history.back();
  const bool is_undone = newest.status == "uninstalling" && history.size() == 1 &&
                         call.flag("rollback_on_failure");  // a first install that helm took back
  const auto has_made_newest = [&](const Json& intent) {
    const std::optional<Revision> own = own_revision(history, intent);
    return intent.at("label") == label && own && own->revision == newest.revision;
  };
  return (newest.is_pending() || is_undone) &&
         std::ranges::any_of(call.failed_intents(), has_made_newest) &&
         !helm_at_work(call.host().run_id, newest.name);
}

std::string selector_of(const Revision& release, const char* label) {
  return fmt::format("owner=helm,name={},version={},status={},{}={}", release.name,
                     release.revision, release.status, label, release.mark(label));
}

/// Deletes the hooks and the record of an interrupted attempt. The record is deleted last, because
/// another attempt looks for such hooks only while it exists.
Task<void> forget_stuck(Call& call) {
  const Json hooks = call.intent().value(kObsoleteHooks, Json::array());
  for (const Json& hook : hooks) {
    std::vector<std::string> words{"delete", hook.get<std::string>(), "--ignore-not-found"};
    co_await ask_kubectl(call, std::move(words));
  }
  const std::string selector = call.intent().value(kStuck, "");
  if (!selector.empty()) {
    call.log(Stream::out, "deleting the record of a revision that was never deployed: " + selector);
    std::vector<std::string> words{"delete", "secrets", "--selector=" + selector};
    co_await ask_kubectl(call, std::move(words));
  }
}

std::string name_of_call(const Call& call) {
  return to_hex(sha256(call.own_bytes())).substr(0, 16);
}

/// What has become of the call, and the record of the revision that it has made.
struct Change {
  Outcome outcome;
  Json record;
  Revision own;
  std::int64_t deployed = 0;         ///< the revision that is deployed, where the own one failed
  std::vector<std::string> unready;  ///< done, and this is still waited for
  bool is_newest = false;            ///< no revision follows the own one
  std::string replacement;           ///< done, but another operation has replaced it in this way
};

/// `before` has the release's workloads from before helm started, if they are known.
Task<Change> change_now(Call& call, std::optional<Json> before) {
  const Json& intent = call.intents().back();
  ReleaseState state = co_await read_release_state(call);
  const std::vector<Revision>& history = state.history;
  const std::optional<Revision> own = own_revision(history, intent);
  Change change;
  if (own) {
    change.own = *own;
    change.record = co_await record_of(call, *own);
    change.is_newest = own->revision == history.back().revision;
    const std::optional<Revision> deployed = deployed_revision(history);
    change.deployed = own->status == "failed" && deployed ? deployed->revision : 0;
  }
  change.outcome = settle(call, history, intent, change.record);
  if (change.outcome.kind == Outcome::Kind::done) {
    change.replacement =
        co_await replacement_of(call, state, *own, change.record, std::move(before));
    change.unready = co_await unready_of(call, std::move(state.workloads));
  }
  co_return change;
}

/// With the hook that failed, and why.
Task<Error> with_hook(Call& call, Error error, Json record) {
  const std::string hook = error.code == Code::helm_hook ? failed_hook(record) : "";
  if (!hook.empty()) {
    const std::string problem = co_await problem_of(call, hook);
    error.message +=
        fmt::format("; the failed hook is {}{}{}", hook, problem.empty() ? "" : ": ", problem);
    error.hint = fmt::format("for details, run: {} logs {}; fix the cause, then runbook resume",
                             typed_kubectl(call, call.text("namespace")), hook);
  }
  const std::vector<std::string> leftovers = leftover_hooks(record);
  if (!leftovers.empty()) {
    const std::string command = typed_kubectl(call, call.text("namespace"));
    error.hint = fmt::format(
        "for details, run: {0} logs {1}; fix the cause, and delete the hook, which helm does not "
        "replace: {0} delete {2} --ignore-not-found; then runbook resume",
        command, leftovers.front(), fmt::join(leftovers, " "));
  }
  co_return error;
}

/// Helm 3 compares a revision with the last one that was deployed: what only a failed one has set
/// stays, and would make the next one fail as well.
void add_way_back(const Call& call, const Change& change, Error& error) {
  const bool has_set =
      error.code == Code::kubernetes_not_ready || error.code == Code::kubernetes_will_not_heal;
  if (has_set && change.deployed != 0 && call.intent().at("label") == kUpgradeLabel &&
      kubectl::text_at(change.record, "/apply_method") != "ssa") {
    error.hint = fmt::format(
        "{}. Before you resume, revert the fields that this revision set: {} rollback {} {}",
        error.hint.empty() ? "fix the cause, then runbook resume" : error.hint,
        typed_helm(call, call.text("namespace")), shell_word(call.text("release")),
        change.deployed);
  }
}

/// What has become of the call. A cluster that does not answer is asked again for a while: its helm
/// has ended, so nothing but the answer is missing. Error, effect unknown.
Task<Change> change_in_the_end(Call& call, std::optional<Json> before) {
  constexpr int kLooks = 5;
  for (int look = 1;; ++look) {
    std::optional<Error> unanswered;
    try {
      co_return co_await change_now(call, before);
    } catch (const Error& error) {
      unanswered = error;
    }
    if (!unanswered->transient || look == kLooks) {
      throw unanswered->with_effect(EffectDone::unknown);
    }
    co_await call.host().loop.sleep(std::chrono::seconds{2}, call.cancel());
  }
}

std::string replacement_text(const Call& call, const Change& change) {
  return fmt::format("release {} no longer has the content of this call's revision {}: {}",
                     call.text("release"), change.own.revision, change.replacement);
}

Outcome replacement_question(const Call& call, const Change& change) {
  Outcome question = for_person(replacement_text(call, change));
  const Error error(
      Code::outcome_unknown, question.text,
      "to deploy it again, including its hooks: runbook mark RUN STEP not-done --reason TEXT",
      {{"unfinished", true}, {"looked", false}});
  question.error = error.to_json();
  return question;
}

Task<void> record_success(Call& call, Change change) {
  tool::RunChanges changes(call, release_id(call, change.own.name));
  if (call.intent().at("label") == kRollbackLabel) {
    changes.finish_rollback();
    co_return;
  }
  changes.finish(described_revision(call, change.own, change.record));
  co_await finish_release_change(call, change.own.name, std::move(change.record));
}

/// Returns the change once its workloads are ready, or it has failed or was replaced.
Task<Change> awaited_change(Call& call, std::optional<Json> before) {
  Change change = co_await change_in_the_end(call, before);
  if (change.unready.empty() || !change.replacement.empty()) {
    co_return change;
  }
  std::optional<Error> late;
  try {
    co_await wait_until_ready(call, std::move(change.unready));
  } catch (const Error& error) {
    late = error;
  }
  if (!late) {
    co_return co_await change_in_the_end(call, before);
  }
  if (call.intent().at("label") == kRollbackLabel) {  // the next attempt waits again
    Json intent = call.intent();
    intent[kCutOff] = true;
    co_await call.amend(std::move(intent));
  }
  throw late->with_effect(EffectDone::done);  // it is deployed: a retry would run its hooks again
}

/// Returns the result of the call whose helm has ended. Throws the errors of run_change().
Task<Json> conclude(Call& call, WatchedRun ran) {
  std::optional<Error>& error = ran.error;
  Change change = co_await awaited_change(call, std::move(ran.workloads_before));
  Outcome& outcome = change.outcome;
  if (!change.replacement.empty()) {
    throw Error(
        Code::kubernetes_conflict, replacement_text(call, change),
        fmt::format("review it with: {} history {}. To keep it, cancel the run. To replace "
                    "it: runbook resume",
                    typed_helm(call, call.text("namespace")), shell_word(call.text("release"))),
        {{"took_effect", true}})
        .with_effect(EffectDone::done);
  }
  if (outcome.kind == Outcome::Kind::done) {
    call.log(Stream::out,
             fmt::format("{} is revision {} of {}", outcome.value.at("chart").get<std::string>(),
                         outcome.value.at("revision").get<std::int64_t>(), call.text("release")));
    co_await record_success(call, change);
    co_return std::move(outcome.value);
  }
  if (!error) {
    error = outcome.kind == Outcome::Kind::failed
                ? Error::from_json(outcome.error)
                : Error(Code::helm_failed,
                        "helm exited successfully, but did not record the release as deployed")
                      .with_transient();
    if (outcome.kind == Outcome::Kind::cannot_tell) {  // its hooks have run, and may not run again
      throw error->with_effect(EffectDone::unknown);
    }
  }
  if (error->code == Code::kubernetes_will_not_heal) {
    Json intent = call.intent();
    intent[kGaveUp] = true;
    co_await call.amend(std::move(intent));
  }
  Error explained = co_await with_hook(call, std::move(*error), change.record);
  add_way_back(call, change, explained);
  throw settled(std::move(explained), outcome);
}

}  // namespace

Json begin_change(Call& call, const std::vector<Revision>& history, const char* label) {
  const Revision newest = history.empty() ? Revision() : history.back();
  const std::string own = to_hex(sha256(call.own_bytes() + newest.uid)).substr(0, 24);
  Json intent{{"label", label},
              {"mark", fmt::format("{}-{}", call.host().run_id, own)},
              {kCall, name_of_call(call)},
              {"before", newest.revision}};
  if (is_left_by_attempt(call, history, label)) {
    intent["before"] = history.size() == 1 ? 0 : (history.end() - 2)->revision;
    intent[kStuck] = selector_of(newest, label);
    return intent;
  }
  const bool is_way_back = label == std::string_view(kRollbackLabel) &&
                           newest.status != "pending-rollback" && is_left_by_run(call, history);
  if (newest.is_pending() && !is_way_back) {
    throw pending_error(call, Code::helm_pending, newest).with_transient();
  }
  return intent;
}

void make_reinstall(const Call& call, Json& intent) {
  intent["before"] = 0;
  intent[kStuck] = fmt::format("owner=helm,name={},status=failed", call.text("release"));
}

ReleaseState without_deleted_revisions(ReleaseState state, const Json& intent) {
  std::erase_if(state.history, [&intent](const Revision& release) {
    return release.revision > intent.at("before").get<std::int64_t>();
  });
  return state;
}

std::optional<Intent> cut_off_intent(Call& call, const std::vector<Revision>& history) {
  const std::vector<Json> failed = call.failed_intents();
  if (failed.empty() || !failed.back().value(kCutOff, false) ||
      failed.back().value(kCall, "") != name_of_call(call) ||
      !own_revision(history, failed.back())) {
    return std::nullopt;
  }
  Json intent = failed.back();
  intent[kCutOff] = false;
  return Intent{std::move(intent), {}};
}

bool waits_on(const Call& call) {
  return call.intent().contains(kCutOff);
}

bool is_left_by_run(Call& call, const std::vector<Revision>& history) {
  if (history.empty() || !history.back().is_pending()) {
    return false;
  }
  const Revision& newest = history.back();
  const bool is_rollback = newest.status == "pending-rollback";
  const char* label = is_rollback ? kRollbackLabel : kUpgradeLabel;
  const std::string& mark = newest.mark(label);
  const auto bearers = std::ranges::count_if(
      history, [&](const Revision& release) { return release.mark(label) == mark; });
  // Who inherits a mark is one more than those that its call has marked.
  return mark.starts_with(call.host().run_id + "-") && bearers == (is_rollback ? 2 : 1) &&
         !helm_at_work(call.host().run_id, newest.name);
}

Task<Json> run_change(Call& call, tool::Command command) {
  const tool::Tool helm = tool_of(call);
  co_await forget_stuck(call);
  WatchedRun ran = co_await run_watched(call, helm, std::move(command));
  co_return co_await conclude(call, std::move(ran));
}

Task<Json> wait_on(Call& call) {
  return conclude(call, {});
}

// What is not ready is left to the next attempt, where a wait can be seen, and cancelled.
Task<Outcome> probe_change(Call& call) {
  if (std::optional<Outcome> busy = at_work(call)) {
    co_return std::move(*busy);
  }
  Change change = co_await change_now(call, std::nullopt);
  Json intent = call.intents().back();
  if (change.outcome.kind != Outcome::Kind::done) {
    if (awaits_hook(change.outcome) && !change.is_newest) {
      co_return std::move(change.outcome);
    }
    co_return co_await recover_hooks(call, change.record, std::move(change.outcome));
  }
  if (!change.replacement.empty()) {
    co_return replacement_question(call, change);
  }
  if (change.unready.empty()) {
    co_await record_success(call, change);
    co_return std::move(change.outcome);
  }
  const Error ended =
      Error(Code::kubernetes_not_ready,
            fmt::format("release {} is deployed, but the wait for {} was interrupted",
                        call.text("release"), fmt::join(change.unready, ", ")),
            {}, {{"took_effect", true}})
          .with_effect(EffectDone::done);
  intent[kCutOff] = true;
  co_await call.amend(std::move(intent));
  co_return Outcome::failed(ended);
}

Json change_identity(Call& call) {
  Json same = call.options();
  for (const char* key : {"timeout", "request_timeout", "image_pull_limit", "restart_limit",
                          "unschedulable_limit", "repeat_hooks", "login", "diff"}) {
    same.erase(key);
  }
  for (const std::string& file : same.value("value_files", std::vector<std::string>())) {
    const std::filesystem::path path = call.host().root / file;
    if (std::filesystem::is_regular_file(path)) {
      same["digests"][file] = to_hex(sha256(read_file(path)));
    }
  }
  return same;
}

}  // namespace runbook::helm
