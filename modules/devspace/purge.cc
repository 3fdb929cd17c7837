// What sets something that stays as it is when it is set again.

#include <fmt/format.h>

#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/shown_text.h"
#include "engine/store/shared_store.h"
#include "modules/declaration.h"
#include "modules/devspace/config.h"
#include "modules/devspace/kubeconfig.h"
#include "modules/devspace/output.h"
#include "modules/devspace/project.h"
#include "modules/devspace/purge_report.h"
#include "modules/helm/connection.h"

namespace runbook::devspace {

namespace {

// devspace only warns when it cannot delete a deployment, and then forgets that deployment, so a
// second purge succeeds without trying. The failures are therefore kept in the run's directory, and
// each later purge of the run checks whether the objects are gone.

std::filesystem::path failures_file(Call& call) {
  const std::string target =
      fmt::format("{}\n{}\n{}\n{}", call.text("context"), call.text("namespace"),
                  call.text_or("cwd", ""), call.text_or("config", ""));
  return call.host().run_folder /
         fmt::format("devspace-purge-{}.json", to_hex(sha256(target)).substr(0, 16));
}

Json saved_failures(const std::filesystem::path& file) {
  return std::filesystem::exists(file) ? parse_json(read_file(file), file.string()) : Json::array();
}

void save_failures(const std::filesystem::path& file, Json failures, const PurgeReport& report) {
  for (const FailedDeletion& failure : report.failures()) {
    failures.push_back({{"deployment", failure.deployment},
                        {"object", failure.object},
                        {"reason", failure.reason}});
  }
  make_private_directory(file.parent_path());
  write_file_atomically(file, failures.dump());
}

/// Returns the helm release of a deployment. Its name and namespace default to those of the
/// deployment and the call.
Task<ExpectedRelease> release_of_deployment(Call& call, std::string deployment) {
  std::vector<std::string> question{"print"};
  const std::string space = call.text("namespace");
  Json config = Json::object();
  try {
    const tool::Output printed = co_await ask_devspace(call, std::move(question));
    config = printed_config(printed.out).at("config");
  } catch (const Error& error) {  // must not replace the error about the deletion
    call.log(Stream::err, fmt::format("cannot read the release name of deployment {}: {}",
                                      deployment, error.message));
  }
  for (const ExpectedRelease& release : expected_releases(config, space)) {
    if (release.deployment == deployment) {
      co_return release;
    }
  }
  co_return ExpectedRelease{deployment, space, deployment};
}

/// An object or a release that devspace failed to delete.
struct Leftover {
  std::string name;                   ///< "helm release db"
  std::string command;                ///< deletes it
  std::vector<std::string> question;  ///< kubectl arguments that print it while it exists
};

Task<Leftover> leftover_of(Call& call, Json failure) {
  const std::string object = failure.at("object");
  Leftover leftover;
  if (!object.empty()) {
    const std::string space = call.text("namespace");
    leftover.name = object;
    leftover.command =
        fmt::format("{} delete {}", helm::typed_kubectl(call, space), shell_word(object));
    leftover.question = {"get", object, "--ignore-not-found", "--output=name",
                         "--namespace=" + space};
    co_return leftover;
  }
  const std::string deployment = failure.at("deployment");
  const ExpectedRelease release = co_await release_of_deployment(call, deployment);
  leftover.name = "helm release " + release.name;
  leftover.command = fmt::format("{} uninstall {}", helm::typed_helm(call, release.space),
                                 shell_word(release.name));
  leftover.question = {
      "get", "secrets",
      "--selector=owner=helm,status!=superseded,status!=uninstalled,name=" + release.name,
      "--output=name", "--namespace=" + release.space};
  co_return leftover;
}

Task<bool> still_exists(Call& call, std::vector<std::string> question) {
  try {
    const tool::Output found = co_await ask_kubectl(call, std::move(question));
    co_return !found.out.empty();
  } catch (const Error& error) {
    if (error.code != Code::kubernetes_type_unknown) {
      throw;
    }
  }
  co_return false;
}

/// Throws if a deletion has just failed, or if the target of one of the first `earlier` failures
/// still exists.
Task<void> verify_purge(Call& call, std::filesystem::path file, std::size_t earlier) {
  const Json failures = saved_failures(file);
  std::vector<std::string> reasons;
  std::vector<std::string> commands;
  for (std::size_t i = 0; i < failures.size(); ++i) {
    const Leftover leftover = co_await leftover_of(call, failures.at(i));
    if (i < earlier) {
      const bool exists = co_await still_exists(call, leftover.question);
      if (!exists) {
        continue;
      }
    }
    reasons.push_back(
        fmt::format("{} ({})", leftover.name, failures.at(i).at("reason").get<std::string>()));
    commands.push_back(leftover.command);
  }
  if (!reasons.empty()) {
    refuse(Code::devspace_failed,
           fmt::format("devspace purge could not delete {}", fmt::join(reasons, ", ")),
           fmt::format("another purge will not retry the deletion. To delete manually, run: {}; "
                       "then runbook resume",
                       fmt::join(commands, "; ")));
  }
  std::filesystem::remove(file);
}

Task<Json> run_purge(Call& call) {
  require_state_key(call.host().shared_store, "the record of devspace.purge");
  require_cluster(call);
  co_await verify_secret_variables(call);
  const std::filesystem::path file = failures_file(call);
  const Json earlier = saved_failures(file);
  const tool::Tool devspace = project_tool(call);
  tool::Command command = project_command(call, {"purge"});
  PurgeReport report;
  command.on_line = [&](Stream /*stream*/, std::string_view line) {
    if (report.add(tool::plain_output(std::string(line)))) {  // the pipeline may still fail
      save_failures(file, earlier, report);
    }
  };
  const tool::Output ran = co_await tool::run(call, devspace, std::move(command));
  co_await verify_purge(call, file, earlier.size());
  co_return Json{{"purged", purged_told(ran.out)},
                 {"skipped", report.skipped()},
                 {"ms", ran.duration.count()}};
}

// The namespace is the command's own argument here, not where it acts.
Task<Json> use_namespace(Call& call) {
  require_cluster(call);
  const std::string space = call.text("namespace");
  const tool::Tool devspace = project_tool(call);
  tool::Command command = project_command(call, {"use", "namespace", space});
  std::erase(command.arguments, "--namespace=" + space);
  command.name = "use namespace";
  select_context(call, command);  // this command ignores --kube-context
  co_await tool::run(call, devspace, std::move(command));
  co_return Json{{"context", call.text("context")}, {"namespace", space}};
}

std::string describe_purge(Call& call) {
  return describe_project_command(call, {"purge"});
}

std::string describe_use_namespace(Call& call) {
  return describe_project_command(call, {"use", "namespace", call.text_or("namespace", "")});
}

Function purge_function() {
  return {.name = "purge",
          .effect = Effect::idempotent,
          .summary =
              "Runs the project's purge pipeline, and fails if devspace could not delete a "
              "deployment. devspace first creates the namespace if it does not exist.",
          .options = project_options({}),
          .returns = table_with(
              {{"purged", "string[]", "names of the deployments that were deleted"},
               {"skipped", "string[]?",
                "names of the deployments that were kept because another project uses them"},
               {"ms", "integer", "duration in milliseconds"}}),
          .errors = project_errors({}),
          .run = run_purge,
          .describe = describe_purge};
}

Function use_namespace_function() {
  return {.name = "use_namespace",
          .effect = Effect::idempotent,
          .summary =
              "Sets the default namespace of the context in the kubeconfig. The change affects "
              "every user of that file and persists after the run.",
          .options = project_options({}),
          .returns = table_with({{"context", "string"}, {"namespace", "string"}}),
          .errors = project_errors({}),
          .run = use_namespace,
          .describe = describe_use_namespace};
}

}  // namespace

std::vector<Function> purge_functions() {
  return {purge_function(), use_namespace_function()};
}

}  // namespace runbook::devspace
