// Any other command of helm.

#include <algorithm>
#include <exception>
#include <map>
#include <string_view>

#include "engine/step/replay/rules/deployment_log.h"
#include "modules/helm/connection.h"
#include "modules/helm/deployed_release.h"
#include "modules/helm/describe.h"
#include "modules/helm/release_revisions.h"
#include "modules/kubectl/connection.h"
#include "modules/passed_command.h"

namespace runbook::helm {

namespace {

/// With these flags, status, install and upgrade print the release's values or manifests.
bool prints_release(std::string_view flag) {
  return flag == "--debug" || flag.starts_with("--dry-run") || flag.starts_with("-o") ||
         flag.starts_with("--output");
}

using Histories = std::map<std::string, std::vector<Revision>>;

/// Returns the history of each argument that names a release which the run has changed.
Task<Histories> recorded_releases(Call& call, std::vector<std::string> argv) {
  Histories histories;
  const DeploymentLog* log = call.deployments();
  for (const std::string& word : argv) {
    if (log != nullptr && !call.flag("reads") &&
        !log->revisions(release_id(call, word)).is_null()) {
      std::vector<Revision> history = co_await history_by_name(call, word);
      histories[word] = std::move(history);
    }
  }
  co_return histories;
}

/// Records the command's change as the run's own, so that a rollback and a resume accept it.
Task<void> record_if_changed(Call& call, std::string release, std::vector<Revision> before) {
  const std::vector<Revision> after = co_await history_by_name(call, release);
  const Revision old = before.empty() ? Revision() : before.back();
  const Revision newest = after.empty() ? Revision() : after.back();
  if (newest.uid == old.uid && newest.status == old.status) {
    co_return;
  }
  co_await record_command_change(call, release, before, after);
  if (newest.status != "deployed") {
    co_await withdraw_release(call, release);
    co_return;
  }
  Json record = co_await record_of(call, newest);
  co_await begin_release_change(call, release, before);
  co_await finish_release_change(call, release, std::move(record));
}

Task<Json> run_other(Call& call) {
  const auto argv = call.options().at("argv").get<std::vector<std::string>>();
  tool::Command command = command_of(call, argv.empty() ? "" : argv.front(), argv);
  command.is_private = tool::has_argument(call, {"get", "template"}) ||
                       (tool::has_argument(call, {"status", "install", "upgrade"}) &&
                        std::ranges::any_of(argv, prints_release));
  const tool::Tool helm = tool_of(call);
  const Histories before = co_await recorded_releases(call, argv);
  Json result;
  std::exception_ptr failure;
  try {
    result = co_await tool::pass(call, helm, std::move(command));
  } catch (const Error&) {  // a failed upgrade has a revision too
    failure = std::current_exception();
  }
  for (const auto& entry : before) {
    try {
      co_await record_if_changed(call, entry.first, entry.second);
    } catch (const Error& error) {  // a rollback then rejects the unrecorded revision
      call.log(Stream::err, "cannot record the change of the release: " + error.message);
    }
  }
  if (failure) {
    std::rethrow_exception(failure);
  }
  co_return result;
}

}  // namespace

Function run_function() {
  Function function = tool::run_function(
      kubectl::with_namespace({}),
      with_errors({Code::helm_chart, Code::helm_values, Code::helm_not_found, Code::helm_pending}));
  function.summary = "Runs any other helm command against the same cluster and namespace.";
  function.returns_configuration = true;
  function.run = run_other;
  function.describe = describe_run;
  return function;
}

}  // namespace runbook::helm
