// Which parts of the second tier run after a change: tests/real/run.sh --plan, in a small
// repository of its own whose folder has an awkward name.
#include <filesystem>
#include <string>

#include "engine/base/file.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"
#include "tests/support/temporary_folder.h"

using namespace runbook;
namespace fs = std::filesystem;

namespace {

constexpr const char* kParts[] = {"campaign", "kubernetes", "threads", "fuzzing"};

class Repository {
 public:
  Repository() {
    fs::create_directories(top() / "tests/support");
    fs::copy(SOURCE_FOLDER "/tests/real", top() / "tests/real", fs::copy_options::recursive);
    fs::copy(SOURCE_FOLDER "/tests/support/suite.sh", top() / "tests/support/suite.sh");
    for (const char* folder : {"engine", "modules/kubectl", "modules/eth"}) {
      fs::create_directories(top() / folder);
      write_file_atomically(top() / folder / "a.cc", "1\n");
    }
    type("git init -q . && git config user.name a && git config user.email a@example.test");
    commit();
  }

  void commit() const { type("git add -A && git commit -q -m change"); }
  void change(const std::string& file) const { write_file_atomically(top() / file, "2\n"); }
  /// All parts passed at HEAD, the first of kParts the longest ago.
  void pass_all() const {
    type(
        "mkdir -p \"$RUNBOOK_REAL_CACHE/passed\"; time=1000; "
        "for part in $(sed -n 's/^\\([a-z_]*\\) | .*/\\1/p' tests/real/parts.sh); do "
        "time=$((time + 1)); "
        "echo \"$(git rev-parse HEAD) $time 60\" >\"$RUNBOOK_REAL_CACHE/passed/$part\"; done");
  }
  std::string plan(int minutes) const {
    return type("RUNBOOK_SECOND_TIER_MINUTES=" + std::to_string(minutes) +
                " sh tests/real/run.sh --plan");
  }
  /// What the command prints; it must succeed.
  std::string type(const std::string& command) const {
    write_file_atomically(folder_.path() / "command",
                          "cd \"$(dirname \"$0\")/it's a \\\"copy\\\"\"\n"
                          "export RUNBOOK_REAL_CACHE=\"$PWD/../cache\"\n" +
                              command + "\n");
    const test::Ran ran = test::run_program({"sh", "command"}, folder_.path());
    INFO(command << "\n" << ran.out << ran.err);
    REQUIRE(ran.exit == 0);
    return ran.out + ran.err;
  }

 private:
  fs::path top() const { return folder_.path() / "it's a \"copy\""; }

  const TemporaryFolder folder_;
};

/// How the plan begins its line of this part: touched, due or late.
std::string fate(const std::string& plan, const std::string& part) {
  const std::size_t at = plan.find(" " + part + " ");
  if (at == std::string::npos) {
    return "missing";
  }
  const std::size_t line = plan.rfind('\n', at) + 1;
  return plan.substr(line, plan.find(' ', line) - line);
}

}  // namespace

TEST_CASE("without a cache each part of the second tier runs, cut short where time is short",
          "[lint]") {
  const Repository repository;
  const std::string plan = repository.plan(5);
  INFO(plan);
  for (const char* part : kParts) {
    CHECK(fate(plan, part) == "touched");
  }
  CHECK_THAT(plan, ContainsSubstring("has not passed here yet") && ContainsSubstring("% of it"));
}

TEST_CASE("what a change touches runs first, the longest unseen in what time is left", "[lint]") {
  const Repository repository;
  repository.pass_all();
  repository.change("modules/kubectl/a.cc");
  repository.commit();
  const std::string plan = repository.plan(45);
  INFO(plan);
  CHECK(fate(plan, "kubernetes") == "touched");
  CHECK(fate(plan, "campaign") == "due");
  CHECK(fate(plan, "fuzzing") == "late");
  CHECK(plan.find(" kubernetes ") < plan.find(" campaign "));
  CHECK_THAT(plan, ContainsSubstring("passed last at "));
}

TEST_CASE("a part that hangs is stopped and reported, and does not count as passed", "[lint]") {
  const Repository repository;
  const std::string printed = repository.type(R"sh(
mkdir examples bin && : >examples/setup.sh
printf '#!/bin/sh\n' >bin/cmake && chmod +x bin/cmake
echo 'prove_campaign() { echo waiting; sleep 600; }' >>tests/real/parts.sh
sed -i 's/3 \* $1 + 120/1/' tests/real/run.sh
PATH="$PWD/bin:$PATH" RUNBOOK_SECOND_TIER_END=1 sh tests/real/run.sh campaign
test ! -e "$RUNBOOK_REAL_CACHE/passed/campaign")sh");
  CHECK_THAT(printed, ContainsSubstring("RESULT UNKNOWN: campaign\n    waiting\n") &&
                          ContainsSubstring("0 passed, 0 failed, 1 skipped"));
}

TEST_CASE("a change in engine/ touches every part, committed or not", "[lint]") {
  const Repository repository;
  repository.pass_all();
  CHECK(fate(repository.plan(0), "threads") == "late");
  repository.change("engine/a.cc");
  const std::string plan = repository.plan(1);
  INFO(plan);
  for (const char* part : kParts) {
    CHECK(fate(plan, part) == "touched");
  }
}

TEST_CASE("in a shallow clone, and without git, a part that passed elsewhere counts as touched",
          "[lint]") {
  const Repository repository;
  repository.pass_all();
  repository.change("README.md");
  repository.commit();
  CHECK(fate(repository.plan(0), "threads") == "late");
  repository.type(
      "git clone -q --depth 1 \"file://$PWD\" ../shallow && rm -rf .git && mv ../shallow/.git "
      ".git");
  CHECK(fate(repository.plan(0), "threads") == "touched");
  repository.type("rm -rf .git");
  const std::string plan = repository.plan(1);
  CHECK(fate(plan, "threads") == "touched");
  CHECK_THAT(plan, ContainsSubstring("without a commit"));
}
