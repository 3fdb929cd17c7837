// Any other command of helm.

#include <algorithm>
#include <string_view>

#include "modules/helm/connection.h"
#include "modules/helm/describe.h"
#include "modules/kubectl/connection.h"
#include "modules/passed_command.h"

namespace runbook::helm {

namespace {

/// With these flags, status, install and upgrade print the release's values or manifests.
bool prints_release(std::string_view flag) {
  return flag == "--debug" || flag.starts_with("--dry-run") || flag.starts_with("-o") ||
         flag.starts_with("--output");
}

Task<Json> run_other(Call& call) {
  const auto argv = call.options().at("argv").get<std::vector<std::string>>();
  tool::Command command = command_of(call, argv.empty() ? "" : argv.front(), argv);
  command.is_private = tool::has_argument(call, {"get", "template"}) ||
                       (tool::has_argument(call, {"status", "install", "upgrade"}) &&
                        std::ranges::any_of(argv, prints_release));
  const tool::Tool helm = tool_of(call);
  co_return co_await tool::pass(call, helm, std::move(command));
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
