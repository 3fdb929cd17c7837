#pragma once
// The stand-ins of stdlib/test, asked in the sandbox of recipes.

#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/json.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

namespace runbook::test {

/// A project with the stand-ins and the recipes of this folder.
struct StandInProject {
  StandInProject() {
    using std::filesystem::copy_options;
    const std::filesystem::path source = SOURCE_FOLDER;
    std::filesystem::copy(source / "stdlib", folder.path() / "stdlib", copy_options::recursive);
    std::filesystem::copy(source / "tests/engine/stdlib", folder.path(), copy_options::recursive);
    std::filesystem::copy(source / "tests/modules/kubectl/manifests", folder.path() / "manifests");
    std::filesystem::copy(source / "tests/support/contracts/artifacts",
                          folder.path() / "contracts");
  }
  void run(const std::string& recipe, const Environment& environment = {}) const {
    const Ran ran = run_runbook({"run", recipe}, folder.path(), environment);
    INFO(ran.err);
    REQUIRE(ran.exit == 0);
  }
  const Folder folder;
};

/// Calls that are made of the module's own code and of a stand-in.
struct Asked {
  std::string name;
  Json options;
  Json answer;  ///< or { failed, code, message } of the module
};

inline Json failure_json(const Error& error) {
  return {{"failed", true}, {"code", code_text(error.code)}, {"message", error.message}};
}

/// What the stand-in answers to the same: in order, as the module did.
inline std::vector<Json> answers_of(const std::string& stand_in, const std::string& module,
                                    const Json& options, const std::vector<Asked>& all) {
  const StandInProject project;
  Json calls = Json::array();
  for (const Asked& asked : all) {
    calls.push_back({{"name", asked.name}, {"options", asked.options}});
  }
  project.folder.write(
      "calls.json",
      Json{{"stand_in", stand_in}, {"module", module}, {"options", options}, {"calls", calls}}
          .dump());
  project.run("answers.lua");
  std::vector<Json> answers;
  for (const Json& one : Json::parse(project.folder.read("answers.json"))) {
    Json answer = one.value("answer", Json());
    if (answer.is_object()) {
      for (const char* more : {"hint", "detail"}) {
        if (answer.contains("failed")) {
          answer.erase(more);
        }
      }
    }
    answers.push_back(std::move(answer));
  }
  return answers;
}

}  // namespace runbook::test
