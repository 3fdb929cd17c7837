#pragma once
// The fixture of the git tests.

#include <cstdlib>
#include <string>
#include <vector>

#include "tests/support/catch.h"
#include "tests/support/program.h"

namespace runbook::test {

/// A remote with one commit, tagged v1.4, and a clone of it in the project's folder. To recipes it
/// has an address of the net.
class Repositories {
 public:
  Repositories() {
    const std::string remote = (folder.path() / "remote.git").string();
    folder.write("config",
                 "[user]\n  name = Ada\n  email = ada@example.org\n[init]\n  defaultBranch = main\n"
                 "[url \"" +
                     remote + "\"]\n  insteadOf = https://git.example/site.git\n");
    environment = {{"GIT_CONFIG_GLOBAL", (folder.path() / "config").string()},
                   {"GIT_CONFIG_NOSYSTEM", "1"},
                   {"GIT_TOKEN", "hunter2-hunter2"},
                   {"PATH", std::getenv("PATH")}};
    git({"init", "--quiet", "--bare", remote});
    git({"clone", "--quiet", remote, project.path().string()});
    project.write(".gitignore", ".runbook\nbackground.out\nr.lua\n");
    commit("First");
    git({"tag", "v1.4"});
    git({"push", "--quiet", "origin", "main", "v1.4"});
  }

  /// In the project's folder; what it prints.
  std::string git(std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), "git");
    const Ran ran = run_program(arguments, project.path(), environment);
    INFO(arguments.at(1) << ": " << ran.err);
    REQUIRE(ran.exit == 0);
    return ran.out;
  }
  void commit(const std::string& message) const {
    git({"add", "--all"});
    git({"commit", "--quiet", "--allow-empty", "--message", message});
  }
  std::string published() const {
    return git(
        {"--git-dir", (folder.path() / "remote.git").string(), "log", "--format=%s", "main"});
  }
  Ran run(const std::string& recipe) const { return run(recipe, environment); }
  Ran run(const std::string& recipe, const test::Environment& with) const {
    project.write("r.lua", "local fs, git = require 'fs', require 'git'\n" + recipe);
    return run_runbook({"run", "--fresh", "r.lua"}, project.path(), with);
  }

  const Folder folder, project;
  test::Environment environment;
};

inline std::string step_of(const std::string& call) {
  return "step('it', function() return " + call + " end)\n";
}

}  // namespace runbook::test
