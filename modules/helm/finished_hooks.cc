#include "modules/helm/finished_hooks.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "engine/base/clock.h"
#include "engine/base/formats/yaml_reader.h"
#include "engine/base/fs/file.h"
#include "engine/base/json_exchange.h"
#include "engine/base/numbers/sha256_stream.h"
#include "modules/helm/change.h"
#include "modules/helm/chart.h"
#include "modules/helm/connection.h"
#include "modules/helm/hiding.h"
#include "modules/helm/hook_data.h"
#include "modules/helm/record.h"
#include "modules/helm/settle.h"
#include "modules/kubectl/job_status.h"
#include "modules/kubectl/kinds.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {
namespace {

namespace fs = std::filesystem;

// Fields of an intent
constexpr const char* kChartDigest = "chart_digest";
/// The probe has found that no hook is running. It lists those that helm would have deleted.
constexpr const char* kFinishedHooks = "finished_hooks";
/// With kFinishedHooks: they must not be skipped.
constexpr const char* kRepeatsHooks = "repeats_hooks";

/// Ordered from best to worst. `running`: it may still complete without helm.
enum class HookProgress : std::uint8_t { completed, running, incomplete };

/// Adds a file or a directory tree. Follows links, as helm does. `name` is relative to the chart,
/// so that the digest is the same in every checkout.
void add_path(Sha256Stream& digest, const fs::path& path, const std::string& name,
              std::set<fs::path>& visited) {
  std::error_code missing;
  try {
    if (fs::is_regular_file(path, missing)) {
      digest.add('\0' + name + '\0');
      digest.add(read_file(path));
    } else if (fs::is_directory(path, missing) &&
               visited.insert(fs::canonical(path, missing)).second) {
      for (const char* pattern : {".helmignore", "*"}) {
        for (const std::string& entry : glob_files(path, pattern)) {
          add_path(digest, path / entry, (fs::path(name) / entry).string(), visited);
        }
      }
    }
  } catch (const Error&) {  // .helmignore excludes the path, or helm will report it
    digest.add('\0' + name + " is unreadable");
  }
}

/// Returns a digest of the chart's archive or directory. It is the same for all remote charts.
std::string chart_digest(Call& call) {
  const fs::path chart = call.host().root / call.text("chart");
  Sha256Stream digest;
  std::error_code missing;
  if (fs::is_regular_file(chart, missing) || fs::exists(chart / "Chart.yaml", missing)) {
    std::set<fs::path> visited;
    add_path(digest, chart, "", visited);
  }
  return digest.hex();
}

/// A repository may have published a newer version, which the same options now select. Returns an
/// empty string if they select the version of `revision`.
Task<std::string> chart_version_change(Call& call, Revision revision) {
  const Json record = co_await record_of(call, std::move(revision));
  const tool::Tool helm = tool_of(call);
  tool::Command show = chart_command(call, "show chart", {"show", "chart", call.text("chart")});
  tool::expect_json(show);  // keeps its output out of the log
  const tool::Output shown = co_await tool::run(call, helm, std::move(show));
  const std::string now =
      kubectl::text_at(chart_document(shown.out, call.text("chart")), "/version");
  const std::string before = kubectl::text_at(record, "/chart/metadata/version");
  co_return now == before ? "" : "the chart's version has changed from " + before + " to " + now;
}

std::string hook_object(const Json& hook) {
  return kubectl::kind_name_of(hook) + "/" + kubectl::text_at(hook, "/name");
}

bool is_in_other_namespace(const Call& call, const Json& hook) {
  const auto objects =
      parse_yaml_documents(kubectl::text_at(hook, "/manifest"), hook_name(hook), YamlRules::helm);
  return std::ranges::any_of(objects, [&call](const Json& object) {
    const std::string space = kubectl::text_at(object, "/metadata/namespace");
    return !space.empty() && space != call.text("namespace");
  });
}

Timestamp hook_start(const Json& hook) {
  const std::string started = kubectl::text_at(hook, "/last_run/started_at");
  return started.empty() ? 0 : parse_timestamp(started);
}

bool runs_pods(const Json& hook) {
  const std::string kind = kubectl::text_at(hook, "/kind");
  return kind == "Job" || kind == "Pod";
}

/// Other hooks only declare a state, so they are safe to repeat.
bool has_started_work(const Json& hook) {
  const auto is_custom = [](const Json& object) {
    return kubectl::is_custom_api(kubectl::text_at(object, "/apiVersion"));
  };
  return hook_start(hook) > 0 &&
         (runs_pods(hook) || std::ranges::any_of(objects_of(hook), is_custom));
}

int executions_of(const Json& hook, bool is_install) {
  return static_cast<int>(runs_on(hook, is_install ? "pre-install" : "pre-upgrade")) +
         static_cast<int>(runs_on(hook, is_install ? "post-install" : "post-upgrade"));
}

HookProgress live_hook_progress(const Json& object, Timestamp started) {
  // An older object is from another revision. Kubernetes has only whole seconds.
  const bool is_own = object.is_object() && !object.at("metadata").contains("deletionTimestamp") &&
                      parse_timestamp(kubectl::text_at(object, "/metadata/creationTimestamp")) >=
                          started / 1000 * 1000;
  if (!is_own || kubectl::is_job_failed(object) ||
      kubectl::text_at(object, "/status/phase") == "Failed") {
    return HookProgress::incomplete;
  }
  return is_unfinished_job(object) ? HookProgress::running : HookProgress::completed;
}

/// Helm records a hook's success only with its next write, so the cluster may know more.
Task<HookProgress> hook_progress(Call& call, Json hook, bool is_install) {
  const bool runs_twice = executions_of(hook, is_install) > 1;  // the record has only its last run
  if (runs_twice || is_in_other_namespace(call, hook)) {
    co_return HookProgress::incomplete;
  }
  if (kubectl::text_at(hook, "/last_run/phase") == "Succeeded") {
    co_return HookProgress::completed;
  }
  if (hook_start(hook) <= 0 || !runs_pods(hook)) {
    co_return HookProgress::incomplete;
  }
  std::vector<std::string> words{"get", hook_object(hook), "--ignore-not-found", "--output=json"};
  const std::string listed = co_await ask_kubectl(call, std::move(words));
  co_return live_hook_progress(try_parse_json(listed).value_or(Json()), hook_start(hook));
}

/// Returns the hooks that helm would have deleted after their success, such as "job/migrate".
Json obsolete_hooks(const Call& call, const std::vector<Json>& hooks) {
  Json names = Json::array();
  for (const Json& hook : hooks) {
    const Json policies = kubectl::at_path(hook, "/delete_policies");
    // Helm never deletes a CRD, because that would delete its objects.
    const bool is_crd = kubectl::text_at(hook, "/kind") == "CustomResourceDefinition";
    if (!is_crd && hook_start(hook) > 0 && !is_in_other_namespace(call, hook) &&
        std::find(policies.begin(), policies.end(), Json("hook-succeeded")) != policies.end()) {
      names.push_back(hook_object(hook));
    }
  }
  return names;
}

/// Amends the intent, and returns the outcome that lets the next attempt start.
Task<Outcome> continue_after_hooks(Call& call, Json record, Json obsolete, bool repeats) {
  Json intent = call.intent();
  intent[kFinishedHooks] = std::move(obsolete);
  intent[kRepeatsHooks] = repeats;
  co_await call.amend(std::move(intent));
  Outcome rest =
      Outcome::partly_done(repeats ? "the chart's hooks have started no Job, Pod or custom resource"
                                   : "the chart's hooks have completed");
  rest.evidence = evidence_of_end(record);
  co_return rest;
}

Outcome with_hook_remark(Outcome question, const std::string& remark, bool can_wait) {
  Error error = Error::from_json(question.error);
  error.message = remark + "; " + error.message;
  error.detail["looked"] = can_wait;
  question.error = error.to_json();
  return question;
}

Task<Outcome> recover_started_work(Call& call, Json record, std::vector<Json> hooks,
                                   Outcome question) {
  const bool is_install = call.intent().at("before") == 0;
  HookProgress worst = HookProgress::completed;
  for (const Json& hook : hooks) {
    const HookProgress progress = co_await hook_progress(call, hook, is_install);
    worst = std::max(worst, progress);
  }
  if (worst == HookProgress::incomplete) {
    co_return question;
  }
  std::string difference;
  if (call.intent().value(kChartDigest, "") == chart_digest(call)) {  // else they run again anyway
    difference = co_await hook_data_difference(call, hooks, is_install);
  }
  const bool repeats = !difference.empty();
  Outcome outcome = with_hook_remark(
      question,
      "the last hook is still running, and a resume after it has completed skips the hooks", true);
  if (worst == HookProgress::completed) {
    Json obsolete = obsolete_hooks(call, hooks);
    outcome = co_await continue_after_hooks(call, std::move(record), std::move(obsolete), repeats);
  }
  if (repeats) {
    outcome =
        with_hook_remark(question, "the hooks cannot be skipped, because " + difference, false);
  }
  co_return outcome;
}

}  // namespace

Task<Outcome> recover_hooks(Call& call, Json record, Outcome outcome) {
  const Json intent = call.intent();
  if (intent.contains(kSkipsHooks) && outcome.kind == Outcome::Kind::not_done) {
    co_return co_await continue_after_hooks(call, record, intent.at(kObsoleteHooks), false);
  }
  if (!awaits_hook(outcome) || intent.at("label") != kUpgradeLabel || record.is_null()) {
    co_return outcome;
  }
  auto hooks = record.value("hooks", std::vector<Json>());
  std::erase_if(hooks, [&intent](const Json& hook) {
    return executions_of(hook, intent.at("before") == 0) == 0;
  });
  if (std::ranges::any_of(hooks, has_started_work)) {
    co_return co_await recover_started_work(call, record, std::move(hooks), std::move(outcome));
  }
  Json obsolete = obsolete_hooks(call, hooks);
  co_return co_await continue_after_hooks(call, record, std::move(obsolete), true);
}

Task<void> skip_finished_hooks(Call& call, const std::vector<Revision>& history, Json& intent) {
  intent[kChartDigest] = chart_digest(call);
  const std::vector<Json> failed = call.failed_intents();
  if (failed.empty() || history.empty() ||
      !(history.back().is_pending() || history.back().status == "failed")) {
    co_return;
  }
  const Json& previous = failed.back();
  if (!previous.contains(kFinishedHooks)) {
    if (previous.contains(kObsoleteHooks) && !own_revision(history, previous)) {
      intent[kObsoleteHooks] = previous.at(kObsoleteHooks);  // it may not have deleted them
    }
    co_return;
  }
  intent[kObsoleteHooks] = previous.at(kFinishedHooks);
  if (previous.value(kRepeatsHooks, false)) {
    co_return;
  }
  std::string change = "the chart or its values have changed";
  if (previous.at(kCall) == intent.at(kCall) &&
      previous.value(kChartDigest, Json()) == intent.at(kChartDigest)) {
    change = co_await chart_version_change(call, history.back());
  }
  if (change.empty()) {
    intent[kSkipsHooks] = true;
  } else {
    call.announce(change + " since the interruption, so its hooks run again");
  }
}

}  // namespace runbook::helm
