// Pushes that the remote rejects, and credentials in the URL of a remote.

#include "tests/modules/git/repositories.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// A colleague pushes a commit on top of main, tagged v2.
void push_from_elsewhere(const Repositories& all) {
  all.git({"clone", "--quiet", "https://git.example/site.git", "other"});
  all.git({"-C", "other", "commit", "--quiet", "--allow-empty", "--message", "Theirs"});
  all.git({"-C", "other", "tag", "v2"});
  all.git({"-C", "other", "push", "--quiet", "origin", "main", "v2"});
}

}  // namespace

TEST_CASE("Pushing a tag fails if the remote has it at a later commit", "[git]") {
  const Repositories all;
  all.git({"tag", "v2"});
  push_from_elsewhere(all);
  for (const std::string refspec : {"v2", "HEAD:refs/tags/v2"}) {
    const Ran ran = all.run(step_of("git.push { '" + refspec + "' }"));
    CHECK(ran.exit == 1);
    CHECK_THAT(ran.err, ContainsSubstring("the tag already exists on the remote"));
  }
}

TEST_CASE("A push is rejected if the remote branch is ahead or has diverged", "[git]") {
  const Repositories all;
  push_from_elsewhere(all);
  const std::string push =
      "output(step('it', function() return git.push { 'HEAD:main', 'v1.4' } end))\n";
  CHECK_THAT(all.run(push).err, ContainsSubstring("HEAD:main was rejected"));
  all.git({"commit", "--quiet", "--allow-empty", "--message", "Mine"});
  CHECK_THAT(all.run(push).err, ContainsSubstring("pull --rebase origin main;"));
}

TEST_CASE("Credentials in the URL of a remote reach no message, log or journal", "[git]") {
  const Repositories all;
  const std::string credentials = GENERATE("ci:glpat-0123", "glpat-0123456789abcdef");
  all.git({"remote", "set-url", "origin", "https://" + credentials + "@git.example/other.git"});
  const Ran cloned = all.run(step_of("git.clone('https://git.example/site.git', '.')"));
  CHECK_THAT(cloned.err, ContainsSubstring("is a clone of https://git.example/other.git") &&
                             !ContainsSubstring("glpat"));
  const Ran read = all.run(
      "output { url = step('it', function()\n"
      "  return git.run({ 'remote', 'get-url', 'origin', reads = true }).text\nend) }\n");
  INFO(read.err);
  CHECK_THAT(read.out, ContainsSubstring("@git.example/other.git") && !ContainsSubstring("glpat"));
  CHECK(run_program({"grep", "-rl", "--exclude=secrets.json*", "glpat", ".runbook"},
                    all.project.path())
            .out.empty());
}

TEST_CASE("A URL with a secret in it is rejected with a hint that names password", "[git]") {
  const Repositories all;
  const Ran ran =
      all.run("local token = secret('TOKEN', { env = 'GIT_TOKEN' })\n" +
              step_of("git.clone('https://ci:' .. token .. '@git.example/site.git', 'copy')"));
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB0616") && ContainsSubstring("password = secret("));
}

TEST_CASE("An organisation's name as the user of a remote is not a secret", "[git]") {
  const Repositories all;
  const std::string name = "a-long-organisation-name";
  all.git({"remote", "set-url", "origin", "https://" + name + "@git.example/" + name + "/site"});
  const Ran ran = all.run(
      step_of("git.run { 'config', 'user.name', 'ci' } and git.run { 'config', 'user.name', '" +
              name + "' }"));
  INFO(ran.err);
  CHECK(ran.exit == 0);
}
