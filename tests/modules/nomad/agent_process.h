#pragma once
// A real Nomad that tests/real/nomad_agent.sh starts.

#include <cstdlib>
#include <utility>

#include "tests/modules/server_process.h"

namespace runbook::test {

struct AgentProcess : ServerProcess {
  explicit AgentProcess(Environment environment = {})
      : ServerProcess("nomad_agent.sh", with_program(std::move(environment))) {}

 private:
  static Environment with_program(Environment environment) {
    if (const char* program = std::getenv("RUNBOOK_TEST_NOMAD_PROGRAM")) {
      environment["RUNBOOK_TEST_NOMAD_PROGRAM"] = program;
    }
    return environment;
  }
};

}  // namespace runbook::test
