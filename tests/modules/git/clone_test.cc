// git.clone of a clone that exists: it ends at the remote's commit, or is rejected.

#include <tuple>

#include "tests/modules/git/repositories.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// Clones by file://, since git ignores --depth for a plain path.
std::string clone_call(const Repositories& all, const std::string& options = "") {
  return "git.clone('file://" + (all.folder.path() / "remote.git").string() + "', 'copy', { " +
         options + " })";
}

void check_clone(const Repositories& all, const std::string& options, const std::string& revision) {
  const Ran ran = all.run(step_of(clone_call(all, options)));
  INFO(options << "\n" << ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(all.git({"-C", "copy", "rev-parse", "HEAD"}) ==
        all.git({"rev-parse", revision + "^{commit}"}));
}

void publish(const Repositories& all, const std::string& content) {
  all.project.write("page", content);
  all.git({"add", "page"});
  all.git({"commit", "--quiet", "--message", content});
  all.git({"push", "--quiet", "origin", "HEAD"});
}

}  // namespace

TEST_CASE("git.clone follows a branch that was rewound on the remote", "[git]") {
  const std::string options = GENERATE("", "ref = 'main', flags = { '--depth', '1' }");
  const Repositories all;
  publish(all, "good");
  publish(all, "bad");
  check_clone(all, options, "main");
  all.git({"reset", "--quiet", "--hard", "HEAD~"});
  all.git({"push", "--quiet", "--force"});
  if (options.empty()) {  // as if interrupted after its fetch: only the reflog has the old tip
    all.git({"-C", "copy", "fetch", "--quiet"});
  }
  all.project.write("copy/untracked", "stays");
  check_clone(all, options, "main");
  CHECK(all.project.read("copy/page") == "good");
  CHECK(all.project.read("copy/untracked") == "stays");
}

TEST_CASE("git.clone rejects local work from before the run, and its hint resolves that", "[git]") {
  const auto [work, message, remedy] = GENERATE(table<std::string, std::string, std::string>({
      {"echo x >>.gitignore", "has uncommitted changes", "stash"},
      {"git commit --allow-empty -m Mine", "has commits on main", "branch --move main main-local"},
      {"git checkout --detach && git commit --allow-empty -m Mine", "that are not on any branch",
       "branch saved"},
  }));
  const Repositories all;
  const auto in_copy = [&all](const std::string& command) {
    REQUIRE(run_program({"sh", "-c", command}, all.project.path() / "copy", all.environment).exit ==
            0);
  };
  all.git({"clone", "--quiet", "file://" + (all.folder.path() / "remote.git").string(), "copy"});
  in_copy(work);
  const Ran rejected = all.run(step_of(clone_call(all, "ref = 'main'")));
  CHECK(rejected.exit == 1);
  CHECK_THAT(rejected.err, ContainsSubstring(message) && ContainsSubstring("copy " + remedy));
  CHECK(run_runbook({"resume"}, all.project.path(), all.environment).exit == 1);
  in_copy("git " + remedy);
  CHECK(run_runbook({"resume"}, all.project.path(), all.environment).exit == 0);
  CHECK(all.git({"-C", "copy", "rev-parse", "HEAD"}) == all.git({"rev-parse", "main"}));
}

TEST_CASE("A step that clones, edits, commits and pushes can be resumed", "[git]") {
  // The last row removes the clone's mark, which earlier versions did not write.
  const auto [ref, has_mark] =
      GENERATE(table<std::string, bool>({{"main", true}, {"v1.4", true}, {"main", false}}));
  const Repositories all;
  const Ran edited =
      all.run("step('it', function()\n  " + clone_call(all, "ref = '" + ref + "'") + R"lua(
  fs.write('copy/.gitignore', 'edited')
  if not fs.exists 'commit' then fail 'before the commit' end
  git.commit('Second', { folder = 'copy' })
  if not fs.exists 'push' then fail 'before the push' end
  git.push { 'HEAD:main', folder = 'copy' }
end)
)lua");
  CHECK_THAT(edited.err, ContainsSubstring("before the commit"));
  const auto resume = [&all, keeps_mark = has_mark](const std::string& permitted) {
    if (!keeps_mark) {
      all.git({"-C", "copy", "config", "--unset", "runbook.run"});
    }
    all.project.write(permitted, "");
    return run_runbook({"resume"}, all.project.path(), all.environment);
  };
  CHECK_THAT(resume("commit").err, ContainsSubstring("before the push"));
  CHECK_THAT(resume("push").err, ContainsSubstring("the later git.commit"));
  const Ran repeated =
      run_runbook({"resume", "--repeat", "it"}, all.project.path(), all.environment);
  INFO(repeated.err);
  CHECK(repeated.exit == 0);
  CHECK(all.published() == "Second\nFirst\n");
}

TEST_CASE("git.clone updates submodules, unless they have commits of their own", "[git]") {
  Repositories all;
  all.environment["GIT_ALLOW_PROTOCOL"] = "file";
  const Repositories library;
  all.git({"submodule", "--quiet", "add", (library.folder.path() / "remote.git").string(), "lib"});
  publish(all, "with a library");
  const std::string options = "flags = { '--recurse-submodules' }";
  check_clone(all, options, "main");
  publish(library, "new");
  all.git({"-C", "lib", "pull", "--quiet"});
  all.git({"add", "lib"});
  publish(all, "with a new library");
  check_clone(all, options, "main");
  CHECK(all.project.read("copy/lib/page") == "new");
  all.git({"-C", "copy/lib", "commit", "--quiet", "--allow-empty", "--message", "Mine"});
  CHECK_THAT(all.run(step_of(clone_call(all, options))).err,
             ContainsSubstring("the submodule lib of"));
  CHECK(all.git({"-C", "copy/lib", "log", "-1", "--format=%s"}) == "Mine\n");
}

TEST_CASE("git.clone follows a tag that has moved", "[git]") {
  const Repositories all;
  check_clone(all, "ref = 'v1.4'", "v1.4");
  publish(all, "new");
  all.git({"tag", "--force", "--annotate", "--message", "moved", "v1.4"});
  all.git({"push", "--quiet", "--force", "origin", "v1.4"});
  check_clone(all, "ref = 'v1.4'", "main");
  publish(all, "newer");
  check_clone(all, "ref = 'main'", "main");
}

TEST_CASE("A shallow clone can go to any branch, tag or commit", "[git]") {
  const Repositories all;
  publish(all, "tagged");
  all.git({"tag", "20240501"});
  publish(all, "untagged");
  const std::string commit = all.git({"rev-parse", "HEAD"}).substr(0, 40);
  publish(all, "newest");
  all.git({"push", "--quiet", "origin", "20240501"});
  all.git({"checkout", "--quiet", "-b", "next"});
  publish(all, "next");
  const std::string shallow = "', flags = { '--depth', '1' }";
  for (const std::string& ref : {std::string("20240501"), commit, std::string("next")}) {
    check_clone(all, "ref = '" + ref + shallow, ref);
  }
  CHECK(all.git({"-C", "copy", "rev-list", "--count", "HEAD"}) == "1\n");
  publish(all, "next again");
  check_clone(all, "ref = 'next'", "next");
  CHECK_THAT(all.run(step_of(clone_call(all, "ref = 'v9'"))).err,
             ContainsSubstring("the remote has no branch or tag v9"));
}

TEST_CASE("A repository of another user is reported as such", "[git]") {
  Repositories all;
  all.git({"clone", "--quiet", "https://git.example/site.git", "copy"});
  all.environment["GIT_TEST_ASSUME_DIFFERENT_OWNER"] = "1";
  for (const std::string& call : {clone_call(all), std::string("git.push { folder = 'copy' }")}) {
    CHECK_THAT(all.run(step_of(call)).err,
               ContainsSubstring("the repository belongs to another user") &&
                   ContainsSubstring("safe.directory " + (all.project.path() / "copy").string()));
  }
}
