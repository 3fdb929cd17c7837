// The module git, with the git of this machine and remotes that are folders.

#include <fmt/format.h>
#include <signal.h>

#include <cstdlib>
#include <tuple>

#include "engine/base/fs/file.h"
#include "engine/io/process/process.h"
#include "engine/io/process/program.h"
#include "tests/modules/git/repositories.h"
#include "tests/modules/killing_tool.h"
#include "tests/modules/watched_tool.h"
#include "tests/support/catch.h"
#include "tests/support/http_server.h"
#include "tests/support/program.h"
#include "tests/support/share.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("The examples of git do what they say", "[git]") {
  const Repositories all;
  const std::filesystem::path examples = SOURCE_FOLDER "/modules/git/examples";
  for (const char* name : {"commit", "run", "push", "clone"}) {
    const Ran ran = run_runbook({"run", (examples / name).string() + ".lua"}, all.project.path(),
                                all.environment);
    INFO(name << ": " << ran.err);
    CHECK(ran.exit == 0);
  }
  CHECK(all.published() == "Release 1.5\nFirst\n");
  CHECK(all.git({"ls-remote", "--tags", "origin"}).find("refs/tags/v1.5") != std::string::npos);
  CHECK(all.git({"-C", "site", "describe", "--tags"}) == "v1.4\n");
}

TEST_CASE("A release that is killed while git works is committed, pushed and cloned once",
          "[git]") {
  const CutAt moment = GENERATE(from_range(kill_moments()));
  const std::string words = GENERATE(" commit ", " push ", " clone ");
  const Repositories all;
  const KillingTool tool(find_program("git", all.environment.at("PATH")).value(), moment, words,
                         all.environment);
  const Ran killed = all.run(R"lua(
step('commit', function()
  fs.write('page', 'new')
  return git.commit 'Second'
end)
step('push', function() return git.push { 'main' } end)
local made = step('clone', function() return git.clone('https://git.example/site.git', 'copy') end)
output(made)
)lua",
                             tool.environment());
  CHECK(killed.exit == 128 + SIGKILL);
  CHECK(tool.has_killed());
  Ran resumed = run_runbook({"resume"}, all.project.path(), tool.environment());
  if (moment == CutAt::during && resumed.err.find(".lock': File exists") != std::string::npos) {
    // An interrupted git occasionally leaves a lock file, and asks the user to remove it.
    CHECK(run_program({"find", ".git", "-name", "*.lock", "-delete"}, all.project.path()).exit ==
          0);
    resumed = run_runbook({"resume"}, all.project.path(), tool.environment());
  }
  INFO(words << static_cast<int>(moment) << resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(all.published() == "Second\nFirst\n");
  CHECK(resumed.out == "commit: " + all.git({"rev-parse", "main"}));
  CHECK(all.git({"-C", "copy", "status", "--porcelain"}).empty());
  for (const auto& left : std::filesystem::directory_iterator(all.project.path())) {
    CHECK(left.path().filename().string().find("copy.") == std::string::npos);
  }
}

TEST_CASE("A commit of somebody else is not ours, though it has our words", "[git]") {
  const Repositories all;
  const KillingTool tool(find_program("git", all.environment.at("PATH")).value(), CutAt::before,
                         " commit ", all.environment);
  const std::string recipe = "fs.write('page', 'new')\n  return git.commit 'Second'\n";
  CHECK(all.run("step('it', function()\n  " + recipe + "end)\n", tool.environment()).exit ==
        128 + SIGKILL);
  all.git({"stash", "--quiet"});
  all.git({"commit", "--quiet", "--allow-empty", "--message", "Second of two"});
  all.git({"stash", "pop", "--quiet", "--index"});
  const Ran resumed = run_runbook({"resume"}, all.project.path(), all.environment);
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(all.git({"log", "--format=%s"}) == "Second\nSecond of two\nFirst\n");
}

TEST_CASE("A push has arrived also if others have pushed since", "[git]") {
  const Repositories all;
  const KillingTool tool(find_program("git", all.environment.at("PATH")).value(), CutAt::after,
                         " push ", all.environment);
  all.commit("Second");
  CHECK(all.run(step_of("git.push()"), tool.environment()).exit == 128 + SIGKILL);
  all.git({"clone", "--quiet", "https://git.example/site.git", "other"});
  all.git({"-C", "other", "commit", "--quiet", "--allow-empty", "--message", "Third"});
  all.git({"-C", "other", "push", "--quiet"});
  const Ran resumed = run_runbook({"resume"}, all.project.path(), all.environment);
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(all.published() == "Third\nSecond\nFirst\n");
}

TEST_CASE("A clone that is there is brought up to date, and never against its changes", "[git]") {
  const Repositories all;
  const std::string clone =
      step_of("git.clone('https://git.example/site.git', 'copy', { ref = 'main' })");
  CHECK(all.run(clone).exit == 0);
  all.project.write("page", "new");
  all.commit("Second");
  all.git({"push", "--quiet"});
  CHECK(all.run(clone).exit == 0);
  CHECK(all.project.read("copy/page") == "new");

  all.project.write("copy/page", "mine");
  all.project.write("page", "newer");
  all.commit("Third");
  all.git({"push", "--quiet"});
  const Ran refused = all.run(clone);
  CHECK(refused.exit == 1);
  CHECK_THAT(refused.err, ContainsSubstring("has uncommitted changes from before this run: page"));
  CHECK(all.project.read("copy/page") == "mine");
}

TEST_CASE("A commit that was corrected is another one, though its message is the same", "[git]") {
  const Repositories all;
  const std::string recipe =
      "step('it', function()\n"
      "  fs.write('page', 'wrogn')\n"
      "  git.commit 'Second'\n"
      "  if fs.read 'page' == 'wrogn' then fail 'a typing error' end\n"
      "end)\n";
  CHECK(all.run(recipe).exit == 1);
  std::string corrected = all.project.read("r.lua");
  corrected.replace(corrected.find("wrogn"), 5, "wrong");
  all.project.write("r.lua", corrected);
  CHECK_THAT(run_runbook({"resume"}, all.project.path(), all.environment).err,
             ContainsSubstring("RB1227"));
  const Ran resumed =
      run_runbook({"resume", "--repeat", "it"}, all.project.path(), all.environment);
  INFO(resumed.err);
  CHECK(resumed.exit == 11);  // a person says whether the correction is to be committed as well
  CHECK_THAT(resumed.err, ContainsSubstring("it now calls git.commit with different arguments"));
  CHECK(all.git({"log", "--format=%s"}) == "Second\nFirst\n");
}

TEST_CASE("A folder of the project is the same repository the next time", "[git]") {
  const Repositories all;
  CHECK(all.run(step_of("git.clone('https://git.example/site.git', 'copy')")).exit == 0);
  for (const char* time : {"first", "second"}) {
    const Ran ran = all.run(step_of("git.clone('copy', 'other')"));
    INFO(time << ": " << ran.err);
    CHECK(ran.exit == 0);
  }
}

TEST_CASE("The name of a remote is never an option of git", "[git]") {
  const Repositories all;
  CHECK(all.run(step_of("git.push { 'main', remote = '--upload-pack=touch taken;' }")).exit == 1);
  CHECK_FALSE(std::filesystem::exists(all.project.path() / "taken"));
}

TEST_CASE("Nothing to commit is no failure, and no commit", "[git]") {
  const Repositories all;
  const Ran ran = all.run("output(step('it', function() return git.commit 'Second' end))\n");
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(ran.out == "commit: " + all.git({"rev-parse", "main"}));
}

TEST_CASE("What people get wrong with git is said, and what helps", "[git]") {
  const Repositories all;
  const auto [call, said, hint] = GENERATE(
      std::tuple("git.commit('x', { folder = '/' })", "the directory is not in a git repository",
                 "folder ="),
      std::tuple("git.push { 'v9' }", "no such local branch or tag", "git -C . tag"),
      std::tuple("git.push { 'main', foldr = 'x' }", "did you mean folder", "explain git.push"),
      std::tuple("git.clone('https://git.example/site.git', 'x', { ref = 'v9' })",
                 "the remote has no such branch or tag", "git ls-remote"),
      std::tuple("git.clone('/nowhere.git', 'x')", "the repository does not exist", "address"),
      std::tuple("git.clone('/nowhere.git', '.')", "is a clone of",
                 "remove the directory, or clone into a different one"));
  const Ran ran = all.run(step_of(std::string(call) + " -- runbook: ignore\n"));
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(said) && ContainsSubstring(hint));
}

TEST_CASE("A lock that a git has left is named where it lies, also in a worktree", "[git]") {
  const Repositories all;
  const std::string folder = GENERATE(as<std::string>(), ".", "beside");
  all.git({"worktree", "add", "--quiet", "beside"});
  std::string lock =
      all.git({"-C", folder, "rev-parse", "--path-format=absolute", "--git-path", "index.lock"});
  lock.pop_back();  // its line end
  write_new_file(lock, "");
  all.project.write(folder + "/.gitignore", all.project.read(".gitignore") + "beside\n");
  const Ran ran = all.run(step_of("git.commit('x', { folder = '" + folder + "' })"));
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("another git process is running") &&
                          ContainsSubstring("rm " + lock + "; then runbook resume"));
}

TEST_CASE("Who is not let in learns whether there was no login, or a wrong one", "[git]") {
  const auto [login, said, hint] =
      GENERATE(std::tuple("", "the remote requires credentials", "password = secret("),
               std::tuple(", password = token", "the remote rejected the credentials",
                          "runbook resume --may-change NAME"));
  const HttpServer server([](const SeenRequest& /*request*/) {
    return reply(401, "", {{"WWW-Authenticate", "Basic realm=\"git\""}});
  });
  const Repositories all;
  const Ran ran =
      all.run("local token = secret('TOKEN', { env = 'GIT_TOKEN' })\n" +
              step_of("git.clone { '" + server.url("/site.git") + "', 'x'" + login + " }"));
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(said) && ContainsSubstring(hint));
}

TEST_CASE("What keeps git from its work here is said, with what ends it", "[git]") {
  const auto [wrong, said, hint] =
      GENERATE(std::tuple("[user]\n  useConfigOnly = true\n", "no author identity is configured",
                          "git config --global user.email"),
               std::tuple("", "another git process is running in this repository, or has crashed",
                          "index.lock"));
  Repositories all;
  if (std::string_view(wrong).empty()) {
    all.project.write(".git/index.lock", "");
  } else {
    all.environment["GIT_CONFIG_GLOBAL"] = all.folder.write("nobody", wrong).string();
  }
  all.project.write(".gitignore", all.project.read(".gitignore") + "new\n");
  const Ran ran = all.run(step_of("git.commit 'Second'"));
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(said) && ContainsSubstring(hint));
}

TEST_CASE("A push over the commits of others is refused, with the way on", "[git]") {
  const Repositories all;
  all.commit("Second");
  all.git({"push", "--quiet"});
  all.git({"reset", "--quiet", "--hard", "HEAD~1"});
  all.commit("Mine");
  const Ran ran = all.run(step_of("git.push()"));
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("the remote has commits that are missing locally") &&
                          ContainsSubstring("pull --rebase origin main"));
  CHECK(all.published() == "Second\nFirst\n");
}

TEST_CASE("A folder beside a clone stays, whatever its name", "[git]") {
  const Repositories all;
  std::filesystem::create_directory(all.project.path() / "copy.part");
  all.project.write("copy.part/mine", "yes");
  CHECK(all.run(step_of("git.clone('https://git.example/site.git', 'copy')")).exit == 0);
  CHECK(all.project.read("copy.part/mine") == "yes");
}

TEST_CASE("A call is settled by the module that made it, not by a library of its name", "[git]") {
  const Repositories all;
  std::filesystem::create_directory(all.project.path() / "lib");
  all.project.write("lib/git.lua",
                    "local M = { probe = {}, commit = require('runbook.git').commit }\n"
                    "function M.probe.commit() return outcome.cannot_tell 'another module' end\n"
                    "return M\n");
  all.git({"add", "lib"});
  const KillingTool tool(find_program("git", all.environment.at("PATH")).value(), CutAt::after,
                         " commit ", all.environment);
  CHECK(all.run(step_of("git.commit 'Second'"), tool.environment()).exit == 128 + SIGKILL);
  const Ran resumed = run_runbook({"resume"}, all.project.path(), all.environment);
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(all.git({"log", "--format=%s"}) == "Second\nFirst\n");
}

namespace {

/// A remote that wants a login, and then takes pushes or has nothing.
Reply as_remote(const SeenRequest& request) {
  if (!request.headers.contains("authorization")) {
    return reply(401, "", {{"WWW-Authenticate", "Basic realm=\"git\""}});
  }
  if (request.target.find("service=git-receive-pack") == std::string::npos) {
    return reply(404, "");
  }
  const std::string nothing = std::string(40, '0') + " capabilities^{}" + '\0' + "report-status\n";
  return reply(
      200,
      fmt::format("001f# service=git-receive-pack\n0000{:04x}{}0000", nothing.size() + 4, nothing),
      {{"Content-Type", "application/x-git-receive-pack-advertisement"}});
}

}  // namespace

TEST_CASE("The remote's host alone is given the password, and nothing else sees it", "[git]") {
  const HttpServer server(as_remote);
  const Repositories all;
  const WatchedTool git(find_program("git", all.environment.at("PATH")).value(), all.environment);
  const std::string head = "local token = secret('TOKEN', { env = 'GIT_TOKEN' })\n";
  const std::string with = ", user = 'ada', password = token }";
  const Ran ran =
      all.run(head + step_of("git.clone { '" + server.url("/site.git") + "', 'x'" + with),
              git.environment());
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("the repository does not exist"));
  REQUIRE_FALSE(server.seen().empty());
  CHECK(server.seen().back().headers.at("authorization") ==
        "Basic YWRhOmh1bnRlcjItaHVudGVyMg==");  // ada:hunter2-hunter2
  CHECK(git.places_of_hunter2(all.project, ran).empty());

  // A hook has all variables of git; what it runs may ask git for the login, as git-lfs does.
  std::filesystem::permissions(
      all.project.write(".git/hooks/pre-push",
                        "#!/bin/sh\nenv >seen\nprintf 'url=%s\\n\\n' \"$2\" | git credential fill "
                        ">login\nexit 1\n"),
      std::filesystem::perms::owner_all);
  const Ran pushed = all.run(
      head + step_of("git.push { 'main', remote = '" + server.url("/site.git") + "'" + with),
      git.environment());
  INFO(pushed.err);
  CHECK(pushed.exit == 1);
  CHECK_THAT(all.project.read("login"), ContainsSubstring("password=hunter2-hunter2"));
  CHECK_THAT(all.project.read("seen"), !ContainsSubstring("GIT_PASSWORD"));
  std::filesystem::remove(all.project.path() / "login");
  CHECK(git.places_of_hunter2(all.project, pushed).empty());
}
