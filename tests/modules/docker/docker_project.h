#pragma once
// The fixture of the docker tests that use a real daemon.

#include <string>

#include "tests/modules/docker/daemon.h"

namespace runbook::test {

/// A project whose recipe speaks to the daemon; its containers go when it does.
struct DockerProject {
  ~DockerProject() {
    run_program({"sh", "-c", "docker rm -f $(docker ps -aq)"}, folder.path(), daemon.environment());
  }
  Ran run(const std::string& recipe) const { return run(recipe, daemon.environment()); }
  Ran run(const std::string& recipe, Environment environment) const {
    environment["TOKEN"] = "hunter2-hunter2";
    folder.write("r.lua",
                 "local docker = require 'docker'\n"
                 "local token = secret('TOKEN', { env = 'TOKEN' })\n" +
                     recipe);
    return run_runbook({"run", "--fresh", "r.lua"}, folder.path(), environment);
  }
  Ran resume() const {
    Environment environment = daemon.environment();
    environment["TOKEN"] = "hunter2-hunter2";
    return run_runbook({"resume"}, folder.path(), environment);
  }

  const DockerDaemon& daemon = DockerDaemon::of_this_executable();
  const Folder folder;
};

inline std::string step_of(const std::string& call) {
  return "step('it', function() return " + call + " end)\n";
}

}  // namespace runbook::test
