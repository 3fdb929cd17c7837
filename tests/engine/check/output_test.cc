// What can be given to `runbook check`, and how it answers.

#include "engine/base/json.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("The check names what it has looked at", "[check]") {
  const Folder folder;
  folder.write("recipes/a.lua", "recipe {}\nstep('a', function() end)\n");
  folder.write("recipes/b.lua", "recipe {}\nstep('b', function() end)\n");
  folder.write("c.lua", "recipe {}\nstep('c', function() logg 'x' end)\n");
  const Ran one = run_runbook({"check", "a"}, folder.path());
  CHECK(one.exit == 0);
  CHECK(one.err == "1 recipe checked: no problems found\n");
  const Ran inside = run_runbook({"check", "recipes"}, folder.path());
  CHECK(inside.err == "2 recipes checked: no problems found\n");
  const Ran all = run_runbook({"check"}, folder.path());
  CHECK(all.exit == 3);
  CHECK(all.out == "c.lua:2:22: RB0302 undefined variable \"logg\"; did you mean log?\n");
  CHECK(all.err == "1 problem in 3 recipes\n");
  CHECK(run_runbook({"check", "d.lua"}, folder.path()).exit == 3);
  CHECK_FALSE(std::filesystem::exists(folder.path() / ".runbook"));
}

TEST_CASE("Programs get the mistakes as a list", "[check]") {
  const Folder folder;
  folder.write("a.lua", "-- ünï\nlog('ü', logg)\n");
  const Ran ran = run_runbook({"check", "a.lua", "--output", "json"}, folder.path());
  CHECK(ran.exit == 3);
  CHECK(parse_json(ran.out, "") == Json::array({{{"file", "a.lua"},
                                                 {"line", 2},
                                                 {"column", 10},
                                                 {"code", "RB0302"},
                                                 {"message", "undefined variable \"logg\""},
                                                 {"suggestion", "log"}}}));
  folder.write("a.lua", "log 'a'\n");
  CHECK(run_runbook({"check", "a.lua", "--output", "json"}, folder.path()).out == "[]\n");
}

TEST_CASE("GitHub gets an annotation at the place", "[check]") {
  const Folder folder;
  folder.write("100%,a.lua", "log(logg)\n");
  const Ran ran = run_runbook({"check", "100%,a.lua", "--output", "github"}, folder.path(),
                              {{"GITHUB_ACTIONS", "true"}});
  CHECK(ran.exit == 3);
  CHECK(ran.out ==
        "::error file=100%25%2Ca.lua,line=1,col=5,title=RB0302::undefined variable \"logg\"; "
        "did you mean log?\n");
}

TEST_CASE("A library is checked as the recipes use it", "[check]") {
  const Folder folder;
  folder.write("lib/site.lua", "return function(fs)\n  return fs.raed 'a'\nend\n");
  folder.write("a.lua", "local site = require 'site'\nlog(site(require 'fs'))\n");
  const Ran ran = run_runbook({"check", "lib/site.lua"}, folder.path());
  CHECK(ran.exit == 3);
  CHECK(ran.out == "lib/site.lua:2:13: RB0206 fs has no function \"raed\"; did you mean read?\n");
}
