// devspace deploy, done once: what was cut off is judged by the releases that helm wrote down.
//
// Not by more than that: a deploy whose releases all stand is done only where its pipeline has
// nothing to do after them. Otherwise it runs again, skips what stands, and does the rest.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "engine/base/secrets/mask.h"
#include "modules/declaration.h"
#include "modules/devspace/config.h"
#include "modules/devspace/output.h"
#include "modules/devspace/project.h"
#include "modules/devspace/releases.h"
#include "modules/helm/connection.h"
#include "modules/helm/first_install.h"
#include "modules/helm/flags.h"
#include "modules/helm/record.h"
#include "modules/masks.h"

namespace runbook::devspace {

namespace {

/// Returns the arguments without those of the option `flags`.
std::vector<std::string> pipeline_arguments(const Call& call) {
  std::vector<std::string> arguments{"deploy"};
  if (call.has("pipeline")) {
    arguments = {"run-pipeline", call.text("pipeline")};
  }
  if (call.has("override_image_tag")) {
    arguments.push_back("--override-image-tag=" + call.text("override_image_tag"));
  }
  if (call.flag("clean")) {
    arguments.emplace_back("--clean");
  }
  return arguments;
}

std::string describe_deploy(Call& call) {
  return describe_project_command(call, pipeline_arguments(call));
}

std::vector<std::string> deploy_arguments(const Call& call) {
  std::vector<std::string> arguments = pipeline_arguments(call);
  const Json flags = call.options().value("flags", Json::object());
  for (const auto& [name, value] : flags.items()) {
    arguments.push_back(helm::flag_of(name, value));
  }
  return arguments;
}

/// Returns the name of the pipeline that will run. `deploy` also accepts it as a flag.
std::string pipeline_name(const Call& call) {
  const Json flags = call.options().value("flags", Json::object());
  const std::string& flag = string_field(flags, "pipeline");
  return call.text_or("pipeline", flag.empty() ? "deploy" : flag);
}

/// Adding `bind_context` to a recipe must not repeat a finished deploy.
Json deploy_identity(Call& call) {
  Json options = call.options();
  return options.erase("bind_context") == 0 ? Json() : options;
}

Json to_json(const std::vector<helm::Revision>& releases) {
  Json list = Json::array();
  for (const helm::Revision& release : releases) {
    list.push_back({{"namespace", release.space},
                    {"name", release.name},
                    {"revision", release.revision},
                    {"status", release.status}});
  }
  return list;
}

Json to_json(const std::vector<ExpectedRelease>& expected) {
  Json list = Json::array();
  for (const ExpectedRelease& release : expected) {
    list.push_back(
        {{"deployment", release.deployment}, {"namespace", release.space}, {"name", release.name}});
  }
  return list;
}

std::vector<std::string> spaces_of(const std::string& space,
                                   const std::vector<ExpectedRelease>& expected) {
  std::set<std::string> spaces{space};
  for (const ExpectedRelease& release : expected) {
    spaces.insert(release.space);
  }
  return {spaces.begin(), spaces.end()};
}

std::string working_words(const std::string& release, int pid) {
  return fmt::format("helm upgrade of {} is still running (pid {})", release, pid);
}

// helm refuses it, after devspace has built and pushed images.
void refuse_pending(Call& call, const std::vector<helm::Revision>& releases) {
  for (const helm::Revision& release : releases) {
    if (release.is_pending()) {
      Error error = helm::pending_error(call, Code::devspace_pending, release);
      if (const auto pid = helm::helm_at_work(call.host().run_id, release.name)) {
        error.message += "; " + working_words(release.name, *pid);
      }
      throw error.with_transient();
    }
  }
}

/// Returns whether the description says that helm was stopped together with devspace.
bool was_cancelled(const std::string& description) {
  return helm::is_cancellation(description) ||
         description.find("has been cancelled") != std::string::npos;
}

/// Returns whether the release is a failed first install that an earlier attempt of this step made:
/// that attempt expected the release, and did not find it.
bool is_own_failed_install(const Call& call, const helm::Revision& release) {
  const auto is_release = [&](const Json& entry) {
    return entry.at("namespace") == release.space && entry.at("name") == release.name;
  };
  return release.revision == 1 && release.status == "failed" &&
         std::ranges::any_of(call.failed_intents(), [&](const Json& intent) {
           return std::ranges::any_of(intent.value("expected", Json::array()), is_release) &&
                  std::ranges::none_of(intent.value("before", Json::array()), is_release);
         });
}

/// Returns whether the release's record must be deleted, so that helm installs it instead of
/// upgrading it. Throws if an install would repeat one hook and an upgrade would skip another.
Task<bool> needs_reinstall(Call& call, helm::Revision release) {
  if (!is_own_failed_install(call, release)) {
    co_return false;
  }
  const Json record = co_await record_of_release(call, release);
  const helm::FailedInstall install =
      helm::failed_install(record, was_cancelled(helm::description_of(record)));
  if (!install.skipped.empty() && !install.repeated.empty()) {
    throw helm::install_conflict(Code::devspace_failed, install, release.name,
                                 helm::typed_kubectl(call, release.space), release.secret());
  }
  co_return install.needs_install(false);
}

void reject_masked_variables(const Call& call) {
  reject_option_masks(
      call, call.options(), "",
      "devspace.list_vars and devspace.print redact credentials. Pass only the variables "
      "that change, and use secret() for credentials");
}

Task<Preview> preview_deploy(Call& call) {
  reject_masked_variables(call);
  co_return Preview::change();
}

Task<Intent> prepare_deploy(Call& call) {
  reject_masked_variables(call);
  require_cluster(call);
  deploy_arguments(call);  // refuses what is wrong with the flags
  const std::string space = call.text("namespace");
  std::vector<std::string> question{"print"};
  const tool::Output printed = co_await ask_devspace(call, std::move(question));
  check_secret_variables(call, printed.out);
  const std::string pipeline = pipeline_name(call);
  const Json config = printed_config(printed.out).at("config");
  const std::vector<ExpectedRelease> expected = expected_releases(config, space);
  const std::vector<std::string> spaces = spaces_of(space, expected);
  const std::vector<helm::Revision> found = co_await newest_releases(call, spaces);
  refuse_pending(call, found);
  std::vector<helm::Revision> before;
  std::vector<helm::Revision> reinstalled;
  for (const helm::Revision& release : found) {
    const bool is_reinstalled = co_await needs_reinstall(call, release);
    (is_reinstalled ? reinstalled : before).push_back(release);
  }
  Json intent{
      {"text", fmt::format("devspace deploy to {}, context {}", space, call.text("context"))},
      {"namespaces", spaces},
      {"before", to_json(before)},
      {"expected", to_json(expected)},
      {"ends_with_releases", ends_with_releases(config, pipeline)}};
  if (const std::string work = custom_work(config, pipeline); !work.empty()) {
    intent["custom"] = work;
  }
  if (!reinstalled.empty()) {
    intent["reinstalled"] = to_json(reinstalled);
  }
  co_return Intent{std::move(intent), {}};
}

Task<Json> run_deploy(Call& call) {
  const Json reinstalled = call.intent().value("reinstalled", Json::array());
  for (const Json& release : reinstalled) {
    const std::string name = release.at("name");
    call.log(Stream::out, "deleting the record of the failed first install of " + name);
    std::vector<std::string> words{
        "delete", "secrets", "--namespace=" + release.at("namespace").get<std::string>(),
        fmt::format("--selector=owner=helm,name={},version=1,status=failed", name)};
    co_await ask_kubectl(call, std::move(words));
  }
  const tool::Tool devspace = project_tool(call);
  tool::Command command = project_command(call, deploy_arguments(call));
  const tool::Output ran = co_await tool::run(call, devspace, std::move(command));
  co_return Json{{"namespace", call.text("namespace")},
                 {"deployments", deployments_told(ran.out)},
                 {"ms", ran.duration.count()}};
}

/// The revision that the release had before; 0 if there was none.
std::int64_t revision_before(const Json& intent, const helm::Revision& release) {
  for (const Json& known : intent.at("before")) {
    if (known.at("namespace") == release.space && known.at("name") == release.name) {
      return known.at("revision").get<std::int64_t>();
    }
  }
  return 0;
}

/// As run_deploy() would have told them; null unless all that were expected have one new revision
/// that is deployed, and nothing comes after them. Two new ones are not this deploy alone: an
/// upgrade that failed and was rolled back leaves the old one deployed.
Json all_deployed(const Json& intent, const std::vector<helm::Revision>& moved) {
  if (intent.at("ends_with_releases") != true) {
    return nullptr;
  }
  Json deployments = Json::object();
  for (const Json& expected : intent.at("expected")) {
    const auto found = std::ranges::find_if(moved, [&](const helm::Revision& release) {
      return expected.at("namespace") == release.space && expected.at("name") == release.name &&
             release.status == "deployed" &&
             release.revision == revision_before(intent, release) + 1;
    });
    if (found == moved.end()) {
      return nullptr;
    }
    deployments[expected.at("deployment").get<std::string>()] = {
        {"outcome", "deployed"}, {"with", "helm"}, {"revision", found->revision}};
  }
  return deployments;
}

/// What helm wrote down as failed; nullopt if it was only ended.
Task<std::optional<Outcome>> judge_failed(Call& call, helm::Revision release) {
  const Json record = co_await record_of_release(call, release);
  const std::string why = helm::description_of(record);
  if (was_cancelled(why)) {
    co_return std::nullopt;
  }
  const std::string kubectl = helm::typed_kubectl(call, release.space);
  co_return Outcome::failed(
      Error(Code::devspace_failed,
            fmt::format("helm release {} in namespace {} failed (revision {}){}{}", release.name,
                        release.space, release.revision, why.empty() ? "" : ": ", why),
            fmt::format(
                "for details, run: {} get pods; {} get events; then runbook resume to deploy again",
                kubectl, kubectl))
          .with_effect(EffectDone::none));
}

/// Returns the outcome that leaves it to the operator whether `work` is repeated.
Outcome ask_before_repeating(const std::string& work) {
  Outcome unknown = Outcome::cannot_tell("devspace would run the whole pipeline again, including " +
                                         work + ", which may have run already");
  unknown.is_over = true;
  return unknown;
}

/// Describes work that running the pipeline again could repeat; empty if there is none.
Task<std::string> work_at_risk(Call& call, std::vector<helm::Revision> moved) {
  for (const helm::Revision& release : moved) {
    const Json record = co_await record_of_release(call, release);
    if (const std::string hook = helm::begun_hook(record, "last_deployed"); !hook.empty()) {
      co_return fmt::format("the hook of the release {} ({})", release.name, hook);
    }
  }
  const Json& intent = call.intents().back();
  // An intent of an earlier version may have only "unrepeatable".
  co_return string_field(intent, intent.contains("custom") ? "custom" : "unrepeatable");
}

/// The releases that the deploy may have touched, and those it was to make.
std::set<std::string> names_of(const Json& intent, const std::vector<helm::Revision>& releases) {
  std::set<std::string> names;
  for (const Json& expected : intent.at("expected")) {
    names.insert(expected.at("name").get<std::string>());
  }
  for (const helm::Revision& release : releases) {
    names.insert(release.name);
  }
  return names;
}

// A pending release that nobody of ours works on is a failure, not a question: what has happened is
// known, another deploy would be refused, and what helps is one command and a resume.
Task<Outcome> probe_deploy(Call& call) {
  const Json intent = call.intents().back();
  const std::vector<helm::Revision> now =
      co_await newest_releases(call, intent.at("namespaces").get<std::vector<std::string>>());
  const std::set<std::string> names = names_of(intent, now);
  for (const std::string& name : names) {
    if (const auto pid = helm::helm_at_work(call.host().run_id, name)) {
      co_return Outcome::in_progress(working_words(name, *pid));
    }
  }
  std::vector<helm::Revision> moved;
  for (const helm::Revision& release : now) {
    if (release.is_pending()) {
      co_return Outcome::failed(helm::pending_error(call, Code::devspace_pending, release));
    }
    if (release.revision > revision_before(intent, release)) {
      moved.push_back(release);
    }
  }
  for (const helm::Revision& release : moved) {
    std::optional<Outcome> failed;
    if (release.status == "failed") {
      failed = co_await judge_failed(call, release);
    }
    if (failed && intent.contains("custom")) {
      co_return ask_before_repeating(string_field(intent, "custom"));
    }
    if (failed) {
      co_return std::move(*failed);
    }
  }
  Json deployments = all_deployed(intent, moved);
  if (!deployments.is_null()) {
    co_return Outcome::done(
        Json{{"namespace", call.text("namespace")}, {"deployments", std::move(deployments)}});
  }
  const std::string work = co_await work_at_risk(call, std::move(moved));
  if (work.empty()) {
    co_return Outcome::partly_done("devspace may have deployed a part of the project");
  }
  co_return ask_before_repeating(work);
}

std::vector<Option> deploy_options() {
  return project_options(
      {{"override_image_tag", Type::string, Required::no,
        "value of --override-image-tag, for a pipeline that defines this flag"},
       {"clean", Type::boolean, Required::no,
        "pass --clean, for a pipeline that defines this flag"},
       {"flags", Type::table, Required::no,
        "other devspace or pipeline flags: { [\"skip-build\"] = true }"},
       {"pipeline", Type::string, Required::no,
        "pipeline to run instead of the deploy pipeline (uses devspace run-pipeline)"}});
}

Result deployed() {
  return table_with(
      {{"namespace", "string"},
       {"deployments", "table<string, table>",
        "maps each deployment name to { outcome, with, revision }. `outcome` is \"deployed\", or "
        "\"skipped\" if nothing changed; `with` is \"helm\" or \"kubectl\""},
       {"ms", "integer?",
        "duration in milliseconds; nil if the call was resolved after an interruption"}});
}

}  // namespace

std::vector<Function> deploy_functions() {
  Function deploy{.name = "deploy",
                  .effect = Effect::once,
                  .summary =
                      "Runs the project's deploy pipeline. After an interruption, runbook "
                      "determines the outcome from helm's release records. If a release is stuck "
                      "in a pending status, the call fails and shows the recovery commands.",
                  .options = deploy_options(),
                  .returns = deployed(),
                  .errors = project_errors({Code::devspace_pending, Code::mask_in_input}),
                  .identity = deploy_identity,
                  .run = run_deploy,
                  .prepare = prepare_deploy,
                  .probe = probe_deploy,
                  .describe = describe_deploy,
                  .preview = preview_deploy,
                  .role = CallRole::convergent};
  return {std::move(deploy)};
}

}  // namespace runbook::devspace
