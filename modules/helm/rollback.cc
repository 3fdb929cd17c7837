// A release taken back to an earlier revision, done once. The target is chosen beforehand: said
// twice it must not go back twice.

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "modules/declaration.h"
#include "modules/helm/change.h"
#include "modules/helm/connection.h"
#include "modules/helm/deployed_release.h"
#include "modules/helm/deployment_ids.h"
#include "modules/helm/describe.h"
#include "modules/helm/record.h"
#include "modules/helm/release_revisions.h"
#include "modules/helm/settle.h"
#include "modules/helm/workloads.h"
#include "modules/kubectl/connection.h"
#include "modules/rollback_rule.h"

namespace runbook::helm {

namespace {

/// The revision that is asked for, else the newest below the current one that was deployed.
Task<std::int64_t> target_of(Call& call, std::vector<Revision> history) {
  const std::int64_t wanted = call.integer_or("revision", 0);
  const std::int64_t newest = history.empty() ? 0 : history.back().revision;
  for (; !history.empty(); history.pop_back()) {
    const Revision& release = history.back();
    bool is_target = release.revision == wanted;
    if (wanted == 0 && release.revision < newest) {
      is_target = co_await was_deployed(call, release);
    }
    if (is_target) {
      co_return release.revision;
    }
  }
  const std::string which =
      wanted == 0 ? "previously deployed revision" : fmt::format("revision {}", wanted);
  refuse(Code::helm_not_found,
         fmt::format("helm rollback: {} has no {} in namespace {}", call.text("release"), which,
                     call.text("namespace")),
         fmt::format("{} history {}", typed_helm(call, call.text("namespace")),
                     shell_word(call.text("release"))));
}

/// Where the newest revision is a way back that came to nothing, the revision that it went to: what
/// was to be left is now the newest that was deployed. 0: it is none. A rollback marks its target,
/// and what is made of it inherits the mark.
std::int64_t earlier_target(const std::vector<Revision>& history) {
  const Revision newest = history.empty() ? Revision() : history.back();
  if (newest.rollback_mark.empty() ||
      (newest.status != "failed" && newest.status != "pending-rollback")) {
    return 0;
  }
  const auto has_mark = [&](const Revision& release) {
    return release.rollback_mark == newest.rollback_mark;
  };
  return std::ranges::count_if(history, has_mark) == 2
             ? std::ranges::find_if(history, has_mark)->revision
             : 0;
}

/// Returns whether this run attempted upgrades of the release, and none of them has left a change.
/// A rollback, also that of rollback_on_failure, restores the labels of its target.
bool has_nothing_to_roll_back(Call& call, const std::vector<Revision>& history) {
  const auto is_of_run = [&call](const Revision& release) {
    return release.upgrade_mark.starts_with(call.host().run_id + "-");
  };
  if (history.empty() || history.back().status != "deployed" || is_of_run(history.back())) {
    return false;
  }
  return call.recall(Memory::run, attempted_upgrade_key(call)) == true ||
         std::ranges::any_of(history, is_of_run);
}

/// Returns the intent of a rollback that leaves the release as it is.
Task<Intent> keep_revision(Call& call, Revision current, Json intent) {
  const Json record = co_await record_of(call, current);
  intent["kept"] = revision_result(current, record);
  intent["kept"]["from"] = current.revision;
  intent["kept"]["to"] = current.revision;
  intent["text"] =
      fmt::format("release {} stays at revision {}: this run has left no change to roll back",
                  current.name, current.revision);
  co_return Intent{std::move(intent), {}};
}

Task<Intent> prepare_rollback(Call& call) {
  std::vector<Revision> history = co_await history_before_change(call);
  if (std::optional<Intent> cut_off = cut_off_intent(call, history)) {
    co_return std::move(*cut_off);
  }
  Json intent = begin_change(call, history, kRollbackLabel);
  std::optional<std::int64_t> chosen;
  if (!call.has("revision")) {
    chosen = co_await target_of_run(call, history);
    const bool stays =
        chosen ? *chosen == history.back().revision : has_nothing_to_roll_back(call, history);
    if (stays) {
      co_return co_await keep_revision(call, history.back(), std::move(intent));
    }
  }
  const auto before = intent.at("before").get<std::int64_t>();
  std::int64_t target = chosen.value_or(call.has("revision") ? 0 : earlier_target(history));
  std::erase_if(history, [&](const Revision& release) {
    return release.revision > before;  // it is forgotten
  });
  if (target == 0) {
    target = co_await target_of(call, history);
  }
  if (!chosen) {
    co_await record_rollback(call, std::move(history), target);
  }
  co_await withdraw_release(call);
  intent["result"] = {{"from", before}, {"to", target}};
  intent["rolls_back"] = rolled_back_ids(call.options(), intent.at("result"));
  intent["text"] = fmt::format("helm rollback of {} from revision {} to {}", call.text("release"),
                               before, target);
  co_return Intent{std::move(intent), {}};
}

std::int64_t recorded_target(const Call& call) {
  return call.intent().at("result").at("to").get<std::int64_t>();
}

// helm rollback has no option for labels: it copies those of its target.
Task<void> mark_target(Call& call) {
  const Revision target{.name = call.text("release"), .revision = recorded_target(call)};
  std::vector<std::string> words{
      "label", "secret", target.secret(),
      fmt::format("{}={}", kRollbackLabel, call.intent().at("mark").get<std::string>()),
      "--overwrite"};
  co_await ask_kubectl(call, std::move(words));
}

Task<Json> run_rollback(Call& call) {
  if (call.intent().contains("kept")) {
    tool::announce_no_rollback(call, "release " + call.text("release"), "revision",
                               call.intent().at("kept").at("to").get<std::int64_t>());
    co_return call.intent().at("kept");
  }
  if (waits_on(call)) {
    co_return co_await wait_on(call);
  }
  const int version = co_await major_version(call);
  std::vector<std::string> words{"rollback", release_of(call),
                                 std::to_string(recorded_target(call))};
  add_wait(call, version, words);
  tool::Command command = command_of(call, "rollback", words);
  co_await mark_target(call);
  co_await ignore_interruptions(call, command);
  co_return co_await run_change(call, std::move(command));
}

Task<Json> rollback(Call& call) {
  Json result = co_await run_rollback(call);
  finish_rollback(call);
  co_return result;
}

std::vector<Option> rollback_options() {
  std::vector<Option> options{
      kReleaseOption,
      {"revision", Type::integer, Required::no,
       "revision to restore; default: the last good revision before the "
       "run's upgrade or, if the run has attempted none, before the current one. "
       "Without it, the call fails if someone else has deployed since that upgrade"}};
  add_wait_options(options);
  return kubectl::with_namespace(std::move(options));
}

}  // namespace

Function rollback_function() {
  return {.name = "rollback",
          .effect = Effect::once,
          .summary =
              "Rolls a release back to an earlier revision and waits until it is ready. Once "
              "started, helm finishes the rollback even if the run stops. If helm is killed during "
              "a chart hook, the operator decides how to continue.",
          .options = rollback_options(),
          .returns = table_with(revision_fields(
              {{"from", "integer", "revision before the rollback"},
               {"to", "integer", "revision whose chart and values were restored"}})),
          .errors = with_errors({Code::helm_not_found, Code::helm_pending, Code::helm_hook,
                                 Code::kubernetes_not_ready, Code::kubernetes_will_not_heal,
                                 Code::kubernetes_conflict, Code::kubernetes_invalid}),
          .identity = change_identity,
          .run = rollback,
          .prepare = prepare_rollback,
          .probe = probe_change,
          .evidence = Evidence::remote,
          .describe = describe_rollback,
          .replay = {.rolls_back = rolled_back_ids}};
}

}  // namespace runbook::helm
