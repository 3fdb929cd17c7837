// Runs of earlier releases, which did not record whether a path was relative, in a moved project.

#include "engine/session/inputs.h"
#include "tests/engine/recipe/declared_parameters.h"
#include "tests/engine/recipe/folder.h"
#include "tests/support/catch.h"

namespace runbook {
namespace {

/// A run that began in "old" and is resumed in "new".
struct EarlierRun {
  EarlierRun() {
    folder.write("old/in.txt", "");
    folder.write("new/in.txt", "");
    header.parameters = declare({{"inside", typed("path")}, {"outside", typed("path")}});
    state.created.root = folder.path / "old";
    state.created.parameters = {{"inside", file_in("old")}, {"outside", "/etc/hosts"}};
    options.run = "7f3a";
    options.root = folder.path / "new";
  }

  std::string file_in(const char* root) const { return folder.path / root / "in.txt"; }
  /// Starts a session, and records its paths as a real one does.
  Json resume() {
    const Inputs inputs = resumed_inputs(header, options, state, vault);
    state.session.options = {{"paths", inputs.paths}};
    options.paths.clear();
    CHECK(inputs.values.at("outside") == "/etc/hosts");
    return inputs.values.at("inside");
  }

  Folder folder;
  Header header;
  RunState state;
  RunOptions options;
  Redactor redactor;
  SecretVault vault{"7f3a", redactor};
};

TEST_CASE("an earlier release's run needs a choice while its old directory exists") {
  EarlierRun run;
  try {
    run.resume();
    FAIL("the run was resumed");
  } catch (const Error& error) {
    CHECK(code_info(error.code).exit == 12);
    CHECK_THAT(error.hint, ContainsSubstring("resume 7f3a --paths old") &&
                               ContainsSubstring("resume 7f3a --paths new"));
  }
  for (const char* choice : {"old", "new"}) {
    run.options.paths = choice;
    CHECK(run.resume() == run.file_in(choice));
    CHECK(run.resume() == run.file_in(choice));  // without the flag
  }
}

TEST_CASE("an earlier release's run follows the project if its old directory is gone") {
  EarlierRun run;
  std::filesystem::remove_all(run.folder.path / "old");
  CHECK(run.resume() == run.file_in("new"));
}

TEST_CASE("an earlier release's run can be cancelled in a copy, and resumed in place") {
  EarlierRun run;
  run.options.purpose = Purpose::cancel;
  CHECK(run.resume() == run.file_in("old"));
  run.options.purpose = Purpose::run;
  run.options.root = run.folder.path / "old";
  run.options.directory = run.folder.path / "new";  // the typed path exists here too
  run.options.parameters = {"inside=in.txt"};
  CHECK(run.resume() == run.file_in("old"));
}

}  // namespace
}  // namespace runbook
