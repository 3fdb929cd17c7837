#include "modules/helm/settle.h"

#include <fmt/core.h>

#include <algorithm>

#include "modules/declaration.h"
#include "modules/helm/connection.h"
#include "modules/helm/record.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

/// In an error's detail: the call has certainly failed, and is safe to repeat.
constexpr const char* kRepeatable = "repeatable";

Outcome done(const std::vector<Revision>& history, const Revision& own, const Json& intent,
             const Json& record) {
  Json result = revision_result(own, record);
  result.update(intent.value("result", Json::object()));
  if (history.back().revision > own.revision) {
    result["newest"] = history.back().revision;
  }
  return Outcome::done(std::move(result));
}

Outcome failed(const Call& call, const std::vector<Revision>& history, const Revision& own,
               const Json& record) {
  const Revision& newest = history.back();
  if (newest.is_pending()) {  // it was cut off on its way back
    return Outcome::failed(pending_error(call, Code::helm_pending, newest));
  }
  Error error = tool_of(call).diagnose(
      {.command = "helm", .err = "Error: " + description_of(record), .exit = 1});
  // Another revision applies the same objects again. Only a hook would do its work twice.
  if (call.flag("repeat_hooks") || begun_hook(record, "last_deployed").empty()) {
    error.detail[kRepeatable] = true;
  }
  if (newest.revision > own.revision) {
    error.message += fmt::format("; the newer revision {} is {}", newest.revision, newest.status);
  }
  return Outcome::failed(error.with_effect(EffectDone::none));
}

/// Only the hook's outcome is unknown, so marking the call as done would be wrong.
Error unfinished_change(const Revision& own, const Json& intent, const std::string& evidence) {
  return {Code::outcome_unknown,
          fmt::format("the {} itself was not completed, even if its hook was: revision {} of {} is "
                      "{}. To finish it, mark the call not-done. {}",
                      intent.at("label") == kRollbackLabel ? "rollback" : "upgrade", own.revision,
                      own.name, own.status, evidence),
          "when the hook can safely run again: runbook mark RUN STEP not-done --reason TEXT",
          {{"unfinished", true}, {"looked", false}}};
}

}  // namespace

Json revision_result(const Revision& own, const Json& record) {
  return {{"release", own.name},       {"namespace", own.space},
          {"revision", own.revision},  {"status", own.status},
          {"chart", chart_of(record)}, {"app_version", app_version_of(record)}};
}

std::optional<Revision> own_revision(const std::vector<Revision>& history, const Json& intent) {
  const auto label = intent.at("label").get<std::string>();
  const auto mark = intent.at("mark").get<std::string>();
  const auto before = intent.at("before").get<std::int64_t>();
  const auto own = std::ranges::find_if(history, [&](const Revision& release) {
    return release.revision > before && release.mark(label) == mark;
  });
  return own == history.end() ? std::nullopt : std::optional(*own);
}

Outcome settle(const Call& call, const std::vector<Revision>& history, const Json& intent,
               const Json& record) {
  const auto before = intent.at("before").get<std::int64_t>();
  if (history.empty()) {
    return before == 0
               ? Outcome::not_done()
               : for_person(fmt::format(
                     "the release was at revision {} and has since been uninstalled", before));
  }
  const std::optional<Revision> own = own_revision(history, intent);
  const Revision& newest = history.back();
  if (!own) {
    return intent.at("label") == kRollbackLabel && newest.revision > before
               ? for_person(fmt::format("the rollback did not start, and another operation has "
                                        "since created revision {}",
                                        newest.revision))
               : Outcome::not_done();
  }
  const std::string description = description_of(record);
  const bool is_failure = own->status == "failed" || has_failed(record);
  if (own->status == "deployed" || (own->status == "superseded" && !is_failure)) {
    return done(history, *own, intent, record);
  }
  if (is_failure && !is_cancellation(description)) {
    return failed(call, history, *own, record);
  }
  // As helm itself does with a first install that failed, where it is to roll back.
  const bool is_undone =
      own->status == "uninstalling" && before == 0 && call.flag("rollback_on_failure");
  if (own->status.starts_with("uninstall") && !is_undone) {
    return for_person(
        fmt::format("this call's revision {} is {}: another operation has uninstalled the release",
                    own->revision, own->status));
  }
  if (own->is_pending() && newest.revision > own->revision) {
    return for_person(fmt::format(
        "this call's revision {} is {}, and another operation has since created revision {}",
        own->revision, own->status, newest.revision));
  }
  Outcome outcome = unless_hook_begun(call, record, "last_deployed");
  if (outcome.kind == Outcome::Kind::cannot_tell) {
    outcome.error = unfinished_change(*own, intent, outcome.text).to_json();
  }
  return outcome;
}

Evidence evidence_of_end(const Json& record) {
  return kubectl::text_at(record, "/info/status") == "failed" ? Evidence::remote : Evidence::local;
}

bool awaits_hook(const Outcome& outcome) {
  return outcome.kind == Outcome::Kind::cannot_tell && outcome.error.contains("detail") &&
         outcome.error.at("detail").contains("unfinished");
}

std::optional<Outcome> at_work(Call& call) {
  const std::string release = release_of(call);
  const std::optional<int> pid = helm_at_work(call.host().run_id, release);
  return pid ? std::optional(Outcome::in_progress(
                   fmt::format("helm is still working on {} (pid {})", release, *pid)))
             : std::nullopt;
}

Error settled(Error said, const Outcome& outcome) {
  // Helm handles SIGINT and SIGTERM in an upgrade, and then exits with status 1.
  const bool was_interrupted =
      said.code == Code::process_signalled ||
      (said.code != Code::kubernetes_will_not_heal && is_cancellation(said.message));
  const bool is_known = !was_interrupted || outcome.kind != Outcome::Kind::cannot_tell;
  if (outcome.kind == Outcome::Kind::failed && said.detail.is_object() &&
      Error::from_json(outcome.error).detail.contains(kRepeatable)) {
    said.detail[kRepeatable] = true;
  }
  return said.with_effect(is_known ? EffectDone::none : EffectDone::unknown);
}

std::vector<Field> revision_fields(std::vector<Field> more) {
  return joined(
      {{"release", "string"},
       {"namespace", "string"},
       {"revision", "integer"},
       {"status", "string", "\"deployed\", or \"superseded\" if a newer revision was deployed"},
       {"chart", "string", "such as \"web-1.2.0\""},
       {"app_version", "string", "the chart's appVersion"},
       {"newest", "integer?",
        "the latest revision, if another operation has deployed the same manifest again"}},
      more);
}

Outcome for_person(std::string evidence) {
  Outcome outcome = Outcome::cannot_tell(std::move(evidence));
  outcome.is_over = true;
  return outcome;
}

Outcome unless_hook_begun(const Call& call, const Json& record, const char* moment) {
  Outcome abandoned = Outcome::partly_done(fmt::format(
      "helm may have changed some objects of the release {}", call.text_or("release", "")));
  abandoned.evidence = evidence_of_end(record);
  if (call.flag("repeat_hooks")) {
    return abandoned;
  }
  if (record.is_null()) {
    return for_person("helm was interrupted, and its release record cannot be read");
  }
  const std::string hook = begun_hook(record, moment);
  if (hook.empty()) {
    return abandoned;
  }
  return for_person(fmt::format(
      "helm was interrupted after it started the chart hook {}. Repeating the call would run the "
      "hook again. To check the hook, run: {} get {}; in future runs, set repeat_hooks = true to "
      "rerun hooks without asking",
      hook, typed_kubectl(call, call.text("namespace")), hook.substr(0, hook.find(','))));
}

}  // namespace runbook::helm
