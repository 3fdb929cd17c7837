// Which run `resume`, `status` and `logs` mean.

#include "engine/store/store.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"
#include "tests/support/terminal.h"

namespace runbook {
namespace {

using namespace test;

/// Two recipes whose runs fail, and one that ends well.
struct Three {
  Three() {
    for (const char* recipe : {"cleanup.lua", "deploy.lua"}) {
      folder.write(recipe, "step('go', function() log 'at work' fail 'no permission' end)\n");
    }
    folder.write("hello.lua", "step('hello', function() end)\noutput { greeting = 'hello' }\n");
  }
  Ran run(const std::vector<std::string>& arguments) const {
    return run_runbook(arguments, folder.path());
  }
  std::string newest() const {
    return open_store(folder.path() / ".runbook", OpenMode::read_only)->list_runs().front().id;
  }
  Folder folder;
};

TEST_CASE("resume without a run takes the newest, and names an earlier unfinished one", "[cli]") {
  const Three three;
  CHECK(three.run({"run", "cleanup.lua"}).exit == 1);
  const std::string cleanup = three.newest();
  const Ran newest = three.run({"resume"});
  CHECK(newest.exit == 1);
  CHECK_THAT(newest.err, ContainsSubstring("Resuming run " + cleanup + " of cleanup.lua."));
  CHECK(three.run({"run", "hello.lua"}).exit == 0);
  const Ran only = three.run({"resume"});
  CHECK(only.exit == 12);
  CHECK_THAT(only.err,
             ContainsSubstring("RB0106") && ContainsSubstring("runbook resume " + cleanup));
}

TEST_CASE("resume without a run does not guess between several", "[cli]") {
  const Three three;
  CHECK(three.run({"run", "cleanup.lua"}).exit == 1);
  const std::string cleanup = three.newest();
  CHECK(three.run({"run", "deploy.lua"}).exit == 1);
  const std::string deploy = three.newest();
  CHECK(three.run({"run", "hello.lua"}).exit == 0);
  const Ran refused = three.run({"resume"});
  INFO(refused.err);
  CHECK(refused.exit == 12);
  CHECK_THAT(refused.err, ContainsSubstring("runbook resume " + cleanup));
  CHECK_THAT(refused.err, ContainsSubstring("runbook resume " + deploy));
  CHECK_THAT(refused.err, !ContainsSubstring("at work"));

  TerminalProgram terminal({RUNBOOK_BINARY, "resume", "--output", "plain", "--state",
                            (three.folder.path() / ".runbook").string()},
                           {{"CI", ""}});
  REQUIRE(terminal.shows("Resume which run? [1-2]: "));
  terminal.type("2\n");
  CHECK(terminal.wait() == 1 << 8);
  CHECK_THAT(terminal.screen(), ContainsSubstring("Resuming run " + cleanup + " of cleanup.lua."));
}

TEST_CASE("resume stops if a newer run of the recipe is done, and asks where it can", "[cli]") {
  const Three three;
  three.folder.write("release.lua",
                     "local p = recipe { params = { version = param.integer {} } }\n"
                     "step('release', function() if p.version == 17 then fail 'sick' end end)\n");
  CHECK(three.run({"run", "release.lua", "-p", "version=17"}).exit == 1);
  const std::string older = three.newest();
  CHECK(three.run({"run", "release.lua", "-p", "version=18", "--fresh"}).exit == 0);
  const std::string told =
      "Run " + three.newest() + " of this recipe started later and has finished";
  const Ran script = three.run({"resume", older});
  CHECK(script.exit == 12);
  CHECK_THAT(script.err, ContainsSubstring(told) && ContainsSubstring("RB1235"));

  TerminalProgram terminal({RUNBOOK_BINARY, "resume", older, "--output", "plain", "--state",
                            (three.folder.path() / ".runbook").string()},
                           {{"CI", ""}});
  REQUIRE(terminal.shows("your choice:"));
  terminal.type("x\n");
  CHECK(terminal.wait() == 12 << 8);
  CHECK_THAT(terminal.screen(), ContainsSubstring("Nothing was changed."));
}

TEST_CASE("A recipe stands for its newest run", "[cli]") {
  const Three three;
  CHECK(three.run({"run", "cleanup.lua"}).exit == 1);
  const std::string cleanup = three.newest();
  CHECK(three.run({"run", "hello.lua"}).exit == 0);
  for (const char* name : {"cleanup.lua", "cleanup"}) {
    CHECK_THAT(three.run({"resume", name}).err, ContainsSubstring("Resuming run " + cleanup));
    CHECK_THAT(three.run({"status", name}).out, ContainsSubstring(cleanup));
    CHECK_THAT(three.run({"logs", name}).out, ContainsSubstring("at work"));
  }
}

TEST_CASE("A recipe does not stand for a run of its namesake in another folder", "[cli]") {
  const Three three;
  for (const char* namesake : {"eu/deploy.lua", "eu/hello.lua"}) {
    three.folder.write(namesake, "step('go', function() fail 'no permission' end)\n");
  }
  CHECK(three.run({"run", "deploy.lua"}).exit == 1);
  const std::string own = three.newest();
  CHECK(three.run({"run", "eu/deploy.lua"}).exit == 1);
  const std::string other = three.newest();
  CHECK(three.run({"run", "eu/hello.lua"}).exit == 1);
  CHECK(three.run({"resume", "hello"}).exit == 2);  // hello.lua has no run
  const bool is_gone = GENERATE(false, true);
  if (is_gone) {
    std::filesystem::remove(three.folder.path() / "deploy.lua");
  }
  CHECK(three.run({"cancel", "deploy.lua"}).exit == 0);
  CHECK_THAT(three.run({"status", own}).out, ContainsSubstring("cancelled"));
  CHECK_THAT(three.run({"status", other}).out, ContainsSubstring("failed"));
}

TEST_CASE("The commands that repair take a recipe too", "[cli]") {
  const Three three;
  CHECK(three.run({"run", "cleanup.lua"}).exit == 1);
  const std::string cleanup = three.newest();
  CHECK(three.run({"run", "hello.lua"}).exit == 0);
  CHECK_THAT(three.run({"show", "cleanup", "go"}).out, ContainsSubstring("no permission"));
  CHECK_THAT(three.run({"services", "cleanup"}).err, ContainsSubstring(cleanup));
  CHECK(three.run({"rewind", "cleanup", "--to", "go", "--yes"}).exit == 0);
  CHECK(three.run({"mark", "cleanup", "go", "done", "--reason", "r"}).exit == 0);
  CHECK_THAT(three.run({"undo", "cleanup", "--yes"}).err, ContainsSubstring(cleanup));
  CHECK(three.run({"cancel", "cleanup"}).exit == 0);
  CHECK_THAT(three.run({"status", cleanup}).out, ContainsSubstring("cancelled"));
}

TEST_CASE("show and doctor know a recipe by the name that it gives itself", "[cli]") {
  const Folder folder;
  folder.write("release.lua", "recipe { name = 'web/release', summary = 'releases the web' }\n");
  CHECK_THAT(run_runbook({"show", "web/release"}, folder.path()).out,
             ContainsSubstring("releases the web"));
  CHECK_THAT(run_runbook({"doctor", "web/release"}, folder.path()).out,
             ContainsSubstring("release.lua and all its required modules load"));
}

TEST_CASE("resume of a run that is done names it, and prints what run prints", "[cli]") {
  const Three three;
  const Ran first = three.run({"run", "hello.lua", "--output", "json"});
  const Ran done = three.run({"resume"});
  CHECK(done.exit == 0);
  CHECK(done.out == "greeting: hello\n");
  CHECK_THAT(done.err, ContainsSubstring("run " + three.newest() + " of hello.lua is done"));
  const Ran json = three.run({"resume", "@last", "--output", "json"});
  CHECK(json.exit == 0);
  REQUIRE_FALSE(json.out.empty());
  std::size_t from = 0;
  for (const char* type : {"output", "session.ended", "run.finished"}) {
    INFO(json.out);
    from = json.out.find(type, from);
    REQUIRE(from != std::string::npos);
  }
  CHECK_THAT(first.out, ContainsSubstring(json.out.substr(0, json.out.find('\n'))));
}

}  // namespace
}  // namespace runbook
