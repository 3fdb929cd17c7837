// Any other command of kubectl.

#include <algorithm>
#include <exception>

#include <boost/algorithm/string/predicate.hpp>

#include "modules/kubectl/connection.h"
#include "modules/kubectl/deployed_workloads.h"
#include "modules/kubectl/describe.h"
#include "modules/passed_command.h"

namespace runbook::kubectl {

namespace {

/// Recognizes "secret", "Secrets", "secret/db" and "configmaps,secrets".
bool names_secret_kind(const std::string& argument) {
  return boost::algorithm::istarts_with(argument, "secret") ||
         boost::algorithm::icontains(argument, ",secret");
}

bool selects_output_format(const std::string& flag) {
  return flag.starts_with("-o") || flag.starts_with("--output") || flag.starts_with("--template");
}

bool prints_credentials(const Call& call, const std::vector<std::string>& argv) {
  if (tool::has_argument(call, {"config"}) && tool::has_argument(call, {"--raw", "--flatten"})) {
    return true;
  }
  if (tool::has_argument(call, {"create"}) && tool::has_argument(call, {"token"})) {
    return true;
  }
  return std::ranges::any_of(argv, names_secret_kind) &&
         std::ranges::any_of(argv, selects_output_format);
}

Task<Json> run_other(Call& call) {
  const auto argv = call.options().at("argv").get<std::vector<std::string>>();
  tool::Command command = command_of(call, {.name = argv.empty() ? "" : argv.front(),
                                            .words = argv,
                                            .is_namespaced = call.has("namespace"),
                                            .lasts = true});
  command.is_private = prints_credentials(call, argv);
  WorkloadChanges workloads(call);
  if (!call.flag("reads")) {
    co_await workloads.begin_command();
  }
  Json result;
  std::exception_ptr failure;
  try {
    result = co_await tool::pass(call, program(), std::move(command));
  } catch (const Error&) {  // it may have changed a workload first
    failure = std::current_exception();
  }
  co_await workloads.finish_command();
  if (failure) {
    std::rethrow_exception(failure);
  }
  co_return result;
}

}  // namespace

Function run_function() {
  Function function = tool::run_function(with_namespace({}), with_errors({}));
  function.summary = "Runs any other kubectl command against the same cluster.";
  function.returns_configuration = true;
  function.run = run_other;
  function.describe = describe_run;
  return function;
}

}  // namespace runbook::kubectl
