#include "modules/nomad/program.h"

#include <fmt/core.h>

#include "modules/nomad/diagnosis.h"
#include "modules/nomad/fields.h"

namespace runbook::nomad {

namespace {

Error diagnose_program(const tool::Failure& failure) {
  const std::size_t at = failure.err.find("stdin:");  // file and line; it says first what it is at
  return tool::with_prospect(
      Error(Code::nomad_job_invalid,
            fmt::format("the job file cannot be parsed: {}",
                        words_of(failure.err.substr(at == std::string::npos ? 0 : at)))),
      tool::Prospect::stays);
}

}  // namespace

const tool::Tool& program() {
  static const tool::Tool tool{
      .program = {.name = "nomad",
                  .version_arguments = {"version"},
                  .version_in = first_version,
                  .install = "https://developer.hashicorp.com/nomad/install",
                  .checks = {{.what = "leader",
                              .arguments = {"operator", "api", "/v1/status/leader"},
                              .hint = "set NOMAD_ADDR, and NOMAD_TOKEN if ACLs are enabled"}}},
      .diagnose = diagnose_program,
      // Values of variables, and tokens that it would write into the job.
      .unset = tool::inherited({"NOMAD_", "CONSUL_", "VAULT_"})};
  return tool;
}

Task<Json> read_by_program(Call& call, std::string source, std::string variables,
                           std::filesystem::path folder) {
  tool::Command command{.arguments = {"job", "run", "-output"},
                        .name = "job run -output",
                        .input = std::move(source),
                        .cwd = std::move(folder),
                        .logged = tool::Logged::nothing};
  if (!variables.empty()) {
    command.attached = std::move(variables);
    command.arguments.emplace_back("-var-file=/dev/fd/3");
  }
  command.arguments.emplace_back("-");
  const Json printed = co_await tool::run_json(call, program(), std::move(command));
  co_return field(printed, "Job");
}

}  // namespace runbook::nomad
