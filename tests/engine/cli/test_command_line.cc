#include "tests/engine/cli/recorded.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("an unknown command is refused with the nearest one", "[cli]") {
  const Folder folder;
  const Ran ran = run_runbook({"statsu"}, folder.path());
  CHECK(ran.exit == 2);
  CHECK(ran.out.empty());
  CHECK(ran.err ==
        "error RB0101: unknown command \"statsu\"; did you mean status?\n"
        "hint: runbook --help\n");
}

TEST_CASE("an unknown option is refused with the nearest one", "[cli]") {
  const Folder folder;
  const Ran ran = run_runbook({"run", "x.lua", "--frehs"}, folder.path());
  CHECK(ran.exit == 2);
  CHECK_THAT(ran.err,
             ContainsSubstring("RB0102: run has no option --frehs; did you mean --fresh?"));
}

TEST_CASE("behind the mark everything is an argument", "[cli]") {
  const Folder folder;
  Script script;
  script.session().begin("-x").ok("-x").begin("--all").ok("--all");
  record_run(folder.path(), "7f3a-lucky-heron", script);
  const auto show = [&](const std::vector<std::string>& arguments) {
    return run_runbook(arguments, folder.path());
  };
  CHECK_THAT(show({"show", "7f3a", "--", "-x"}).out, ContainsSubstring("-x  ok\n"));
  CHECK_THAT(show({"show", "--output", "plain", "--", "7f3a", "--all"}).out,
             ContainsSubstring("--all  ok\n"));
  CHECK(show({"mark", "--reason", "r", "--", "7f3a", "-x", "done"}).exit == 0);
  const Ran unmarked = show({"show", "7f3a", "-x"});
  CHECK(unmarked.exit == 2);
  CHECK_THAT(unmarked.err, ContainsSubstring("show has no option -x"));
  CHECK_THAT(unmarked.err, ContainsSubstring("put -- before arguments that start with a dash"));
  const Ran many = show({"version", "--", "-x"});
  CHECK(many.exit == 2);
  CHECK_THAT(many.err, ContainsSubstring("unexpected argument \"-x\""));
  CHECK_THAT(show({"show", "--help"}).out,
             ContainsSubstring("Put -- before arguments that start with a dash"));
  CHECK_THAT(show({"man"}).out,
             ContainsSubstring("Put\n.B \\-\\-\nbefore arguments that start with a dash"));
}

TEST_CASE("an option before the command is refused and says where it belongs", "[cli]") {
  const Folder folder;
  const Ran ran = run_runbook({"--state", "x", "status"}, folder.path());
  CHECK(ran.exit == 2);
  CHECK_THAT(ran.err, ContainsSubstring("options come after the command"));
}

TEST_CASE("a missing argument, a missing value and one argument too many are usage errors",
          "[cli]") {
  const Folder folder;
  CHECK(run_runbook({"run"}, folder.path()).exit == 2);
  CHECK(run_runbook({"run", "x.lua", "--timeout"}, folder.path()).exit == 2);
  const Ran ran = run_runbook({"version", "now"}, folder.path());
  CHECK(ran.exit == 2);
  CHECK_THAT(ran.err, ContainsSubstring("unexpected argument \"now\""));
}

TEST_CASE("an output format that does not exist is refused", "[cli]") {
  const Folder folder;
  const Ran ran = run_runbook({"status", "--output", "jsn"}, folder.path());
  CHECK(ran.exit == 2);
  CHECK_THAT(ran.err, ContainsSubstring("did you mean json?"));
}

TEST_CASE("help lists every command and the exit codes on stdout", "[cli]") {
  const Folder folder;
  const Ran ran = run_runbook({"--help"}, folder.path());
  CHECK(ran.exit == 0);
  CHECK(ran.err.empty());
  for (const char* command : {"run", "resume", "status", "logs", "runs", "show", "explain", "mark",
                              "services", "state", "version"}) {
    CHECK_THAT(ran.out, ContainsSubstring(std::string("\n  ") + command + " "));
  }
  CHECK_THAT(ran.out, ContainsSubstring("11 unknown outcome, decision required"));
}

TEST_CASE("every command explains its options", "[cli]") {
  const Folder folder;
  const Ran ran = run_runbook({"run", "--help"}, folder.path());
  CHECK(ran.exit == 0);
  for (const char* option : {"--fresh", "--param", "--params-file", "--state", "--output",
                             "--no-input", "--timeout", "--grace", "--rerun", "--accept-new"}) {
    CHECK_THAT(ran.out, ContainsSubstring(option));
  }
}

TEST_CASE("nothing typed shows the help and is a usage error", "[cli]") {
  const Folder folder;
  const Ran ran = run_runbook({}, folder.path());
  CHECK(ran.exit == 2);
  CHECK(ran.out.empty());
  CHECK_THAT(ran.err, ContainsSubstring("runbook: run Lua workflows"));
}

TEST_CASE("version prints one line", "[cli]") {
  const Folder folder;
  CHECK(run_runbook({"version"}, folder.path()).out == "runbook 0.8.0\n");
  CHECK(run_runbook({"--version"}, folder.path()).out == "runbook 0.8.0\n");
}

TEST_CASE("version prints the store formats on stderr, or as JSON", "[cli]") {
  const Folder folder;
  CHECK(run_runbook({"version"}, folder.path()).err == "store formats: SQLite 4, PostgreSQL 2\n");
  const Ran json = run_runbook({"version", "--output", "json"}, folder.path());
  CHECK(json.out == R"({"v":1,"version":"0.8.0","store_formats":{"sqlite":4,"postgresql":2}})"
                    "\n");
  CHECK(json.err.empty());
}

TEST_CASE("results that cannot be written are an error", "[cli]") {
  const Folder folder;
  const Ran ran =
      run_program({"/bin/sh", "-c", "'" RUNBOOK_BINARY "' version >/dev/full"}, folder.path());
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("No space left"));
}

TEST_CASE("closed standard streams are no place for a database", "[cli]") {
  const Folder folder;
  const Ran ran =
      run_program({"/bin/sh", "-c", "'" RUNBOOK_BINARY "' version <&- >&- 2>&-"}, folder.path());
  CHECK(ran.exit == 0);
}

TEST_CASE("explain knows what a module adds in Lua, with the classes it names", "[cli]") {
  const Folder folder;
  const Ran chain = run_runbook({"explain", "eth.chain"}, folder.path());
  CHECK(chain.exit == 0);
  CHECK_THAT(chain.out, ContainsSubstring("eth.chain  Creates a handle for a chain and a sender") &&
                            ContainsSubstring("\n  keystore ") &&
                            ContainsSubstring("runbook explain eth.chain:contract\n"));
  CHECK_THAT(chain.out, !ContainsSubstring("500000000000000000"));
  CHECK_THAT(
      run_runbook({"explain", "eth"}, folder.path()).out,
      ContainsSubstring("  eth.ether                Converts ether to wei: eth.ether '0.5' is"));
  CHECK_THAT(run_runbook({"explain", "eth.chian"}, folder.path()).err,
             ContainsSubstring("did you mean eth.chain?"));
}

TEST_CASE("explain prints pages of errors and functions offline", "[cli]") {
  const Folder folder;
  const Ran page = run_runbook({"explain", "RB0106"}, folder.path());
  CHECK(page.exit == 0);
  CHECK_THAT(page.out, ContainsSubstring("RB0106"));
  CHECK_THAT(page.out, ContainsSubstring("Exit code: 12"));
  const Ran function = run_runbook({"explain", "process.run"}, folder.path());
  CHECK(function.exit == 0);
  CHECK_THAT(function.out, ContainsSubstring("Options"));
  CHECK_THAT(function.out, ContainsSubstring("RB0612"));
  CHECK_THAT(run_runbook({"explain", "process"}, folder.path()).out,
             ContainsSubstring("process.run"));
  const Ran all = run_runbook({"explain"}, folder.path());
  CHECK_THAT(all.out, ContainsSubstring("RB5001"));
  const Ran unknown = run_runbook({"explain", "proces.run"}, folder.path());
  CHECK(unknown.exit == 2);
  CHECK_THAT(unknown.err, ContainsSubstring("did you mean process.run?"));
}
