// Any other command of helm.

#include "modules/helm/connection.h"
#include "modules/helm/describe.h"
#include "modules/kubectl/connection.h"
#include "modules/passed_command.h"

namespace runbook::helm {

namespace {

Task<Json> run_other(Call& call) {
  const auto argv = call.options().at("argv").get<std::vector<std::string>>();
  tool::Command command = command_of(call, argv.empty() ? "" : argv.front(), argv);
  const tool::Tool helm = tool_of(call);
  co_return co_await tool::pass(call, helm, std::move(command));
}

}  // namespace

Function run_function() {
  Function function = tool::run_function(
      kubectl::with_namespace({}),
      with_errors({Code::helm_chart, Code::helm_values, Code::helm_not_found, Code::helm_pending}));
  function.summary = "Runs any other helm command against the same cluster and namespace.";
  function.run = run_other;
  function.describe = describe_run;
  return function;
}

}  // namespace runbook::helm
