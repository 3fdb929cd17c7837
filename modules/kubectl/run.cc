// Any other command of kubectl.

#include "modules/kubectl/connection.h"
#include "modules/kubectl/describe.h"
#include "modules/passed_command.h"

namespace runbook::kubectl {

namespace {

Task<Json> run_other(Call& call) {
  const auto argv = call.options().at("argv").get<std::vector<std::string>>();
  tool::Command command = command_of(call, {.name = argv.empty() ? "" : argv.front(),
                                            .words = argv,
                                            .is_namespaced = call.has("namespace"),
                                            .lasts = true});
  co_return co_await tool::pass(call, program(), std::move(command));
}

}  // namespace

Function run_function() {
  Function function = tool::run_function(with_namespace({}), with_errors({}));
  function.summary = "Runs any other kubectl command against the same cluster.";
  function.run = run_other;
  function.describe = describe_run;
  return function;
}

}  // namespace runbook::kubectl
