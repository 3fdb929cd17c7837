// Where relative path parameters point: when typed in a subdirectory, and after the project moved.

#include <filesystem>

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook::test;

namespace {

/// A project in "a" whose recipe waits at the gate "go" and then copies `from` to `to`.
struct CopyingProject {
  explicit CopyingProject(const std::string& before_gate = "") {
    std::filesystem::create_directories(folder.path() / "a/.git");
    std::filesystem::create_directories(folder.path() / "a/sub");
    folder.write("a/in.txt", "old");
    folder.write("a/r.lua", R"(
local fs, process = require 'fs', require 'process'
local p = recipe { params = {
  from = param.path { default = 'in.txt' }, to = param.path { default = 'out.txt' },
  more = param.list { of = 'path', default = { 'x', '/y' } },
} }
finally(function() fs.write(p.to .. '.final', table.concat(p.more, ' ')) end)
)" + before_gate + R"(
gate 'go'
step('copy', function() fs.write(p.to, fs.read(p.from)) end)
)");
  }

  Ran type(const std::string& directory, const std::vector<std::string>& arguments) const {
    return run_runbook(arguments, folder.path() / directory);
  }
  void copy_to(const std::string& from, const std::string& to) const {
    REQUIRE(run_program({"cp", "-a", from, to}, folder.path()).exit == 0);
    folder.write(to + "/in.txt", "new in " + to);
  }
  bool has(const std::string& file) const { return std::filesystem::exists(folder.path() / file); }

  Folder folder;
};

}  // namespace

TEST_CASE("relative path parameters follow a copied project, also twice", "[cli][paths]") {
  const CopyingProject project;
  REQUIRE(project.type("a", {"run", "r.lua", "-p", "to=out.txt"}).exit == 10);
  project.copy_to("a", "b");
  const Ran moved = project.type("b", {"resume", "-p", "to=out.txt"});
  CHECK(moved.exit == 10);
  CHECK_THAT(moved.err, ContainsSubstring("now use the new location: from, more, to"));
  CHECK_THAT(project.type("b", {"resume"}).err, !ContainsSubstring("has moved"));
  project.copy_to("b", "c");
  CHECK(project.type("c", {"resume", "--approve", "go"}).exit == 0);
  CHECK(project.folder.read("c/out.txt") == "new in c");
  CHECK_THAT(project.folder.read("c/out.txt.final"), ContainsSubstring("/c/x /y"));
  CHECK_FALSE(project.has("a/out.txt"));
  CHECK_FALSE(project.has("b/out.txt"));
}

TEST_CASE("a path that was given as absolute stays when the project moves", "[cli][paths]") {
  const CopyingProject project;
  const std::string from = "from=" + (project.folder.path() / "a/in.txt").string();
  REQUIRE(project.type("a", {"run", "r.lua", "-p", from}).exit == 10);
  project.copy_to("a", "b");
  CHECK(project.type("b", {"resume", "--approve", "go"}).exit == 0);
  CHECK(project.folder.read("b/out.txt") == "old");
}

TEST_CASE("a finished once call is recognised after its path has followed the project",
          "[cli][paths]") {
  const CopyingProject project(R"(
step('append', function()
  process.run { 'sh', '-c', 'echo once >> "$0"', p.to .. '.log', p.to }
  if not fs.exists 'ready' then fail 'not ready' end
end))");
  REQUIRE(project.type("a", {"run", "r.lua"}).exit == 1);
  project.copy_to("a", "b");
  project.folder.write("b/ready", "");
  CHECK(project.type("b", {"resume", "--approve", "go"}).exit == 0);
  CHECK(project.folder.read("a/out.txt.log") == "once\n");
  CHECK(project.folder.read("b/out.txt.log") == "once\n");
  CHECK(project.folder.read("b/out.txt") == "new in b");
}

TEST_CASE("a move does not rename steps, and never blocks a cancel", "[cli][paths]") {
  const CopyingProject project("each('visit', p.more, function() end)");
  REQUIRE(project.type("a", {"run", "r.lua"}).exit == 10);
  project.copy_to("a", "b");
  const Ran rejected = project.type("b", {"resume", "--paths", "new"});
  CHECK(rejected.exit == 12);
  CHECK_THAT(rejected.err, ContainsSubstring("would run again"));
  const Ran cancelled = project.type("b", {"cancel", "@last"});
  CHECK(cancelled.exit == 0);
  CHECK_THAT(cancelled.err, ContainsSubstring("keep their old paths"));
}

TEST_CASE("a typed path is taken from the current directory if it exists only there",
          "[cli][paths]") {
  const CopyingProject project;
  project.folder.write("a/sub/hosts", "staging");
  REQUIRE(project.type("a/sub", {"run", "../r.lua", "-p", "from=hosts", "-p", "to=x"}).exit == 10);
  project.folder.write("a/hosts", "production");
  // The same -p keeps its recorded path, wherever it is typed.
  CHECK(project.type("a/sub", {"resume", "-p", "from=hosts"}).exit == 10);
  CHECK(project.type("a", {"resume", "-p", "from=hosts", "--approve", "go"}).exit == 0);
  CHECK(project.folder.read("a/x") == "staging");

  for (const char* typed : {"from=hosts", "more=in.txt,hosts"}) {
    const Ran both = project.type("a/sub", {"run", "../r.lua", "-p", typed});
    CHECK(both.exit == 2);
    CHECK_THAT(both.err, ContainsSubstring("/a/sub/hosts and ") && ContainsSubstring("/a/hosts "));
  }
  project.folder.write("a/sub/in.txt", "not the default");
  std::filesystem::create_symlink("../hosts", project.folder.path() / "a/sub/link");
  std::filesystem::create_symlink("hosts", project.folder.path() / "a/link");
  CHECK(project.type("a/sub", {"run", "../r.lua", "-p", "more=link", "--approve", "go"}).exit == 0);
  CHECK(project.folder.read("a/out.txt") == "old");
}
