#include <random>

#include "engine/advice/command_scanner.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/view/notice_lines.h"
#include "tests/support/catch.h"
#include "tests/support/share.h"

using namespace runbook;

TEST_CASE("the state folder is put into commands that take it, wherever they stand", "[view]") {
  const StateOption option("/srv/the state", {"resume", "runs"});
  CHECK(option.put_into("runbook resume 7f3a") == "runbook resume --state '/srv/the state' 7f3a");
  CHECK(option.put_into("see runbook runs; then runbook resume") ==
        "see runbook runs --state '/srv/the state'; then runbook resume --state '/srv/the "
        "state'");
}

TEST_CASE("A run is named in the commands that would select the latest run") {
  const StateOption option = StateOption().for_run("7f3a");
  CHECK(option.put_into("runbook logs; then runbook resume") ==
        "runbook logs 7f3a; then runbook resume 7f3a");
  CHECK(option.put_into("`runbook resume -p a=b`") == "`runbook resume 7f3a -p a=b`");
  CHECK(option.put_into("runbook cancel @last --force") == "runbook cancel 7f3a --force");
  for (const char* complete : {"runbook resume 7f3a", "runbook status 99aa", "runbook doctor",
                               "runbook logs -f -- 7f3a -step", "runbook logs -f deploy.lua",
                               "runbook run a.lua, then runbook approve @last go",
                               "runbook approve 7f3a 'read the runbook logs'"}) {
    CHECK(option.put_into(complete) == complete);
  }
  CHECK(StateOption("s", {"resume"}).for_run("7f3a").put_into("runbook resume") ==
        "runbook resume --state s 7f3a");
}

TEST_CASE("what takes no state folder, or is no command, stays as it is", "[view]") {
  const StateOption option("s", {"run", "resume"});
  for (const char* text : {"runbook explain RB0101", "runbook --help", "a runbook", "runbook "}) {
    CHECK(option.put_into(text) == text);
  }
  CHECK(option.put_into("runbook runs") == "runbook runs");
  CHECK(StateOption().put_into("runbook resume 7f3a") == "runbook resume 7f3a");
}

TEST_CASE("Prose that resembles a command stays as it is", "[view]") {
  const StateOption option = StateOption("s", {"status", "check", "resume"}).for_run("7f3a");
  for (const char* text : {"read the team runbook status page", "see the runbook check list",
                           "myrunbook status", "fix it, then resume", "runbook status.lua"}) {
    CHECK(option.put_into(text) == text);
  }
  CHECK(option.put_into("run 'runbook resume', or runbook resume deploy") ==
        "run 'runbook resume --state s 7f3a', or runbook resume --state s deploy");
  CHECK(commands_in(R"(runbook resume --rerun 'a/b' --rerun "c d".)").at(0).options ==
        CommandLine::Options{{"--rerun", "a/b"}, {"--rerun", "c d"}});
  CHECK(option.put_into("runbook resume --state t") == "runbook resume 7f3a --state t");
  CHECK(option.put_into("runbook resume --rerun $STEP, or --rerun <step>.") ==
        "runbook resume --state s 7f3a --rerun $STEP, or --rerun <step>.");
}

TEST_CASE("Without a context, rendering changes no text", "[view]") {
  const std::vector<std::string> pieces = {
      "runbook", "runbook",    "resume",   "mark",  "store",  "logs", "7f3a-x",
      "@last",   "--rerun",    "--answer", "a.b=c", "--yes",  "--",   "-p",
      "'a b'",   "'it'\\''s'", "'",        "$X",    "\"$q\"", "to",   "page",
      "x,",      "y.",         "`",        "(",     "\n",     "",     "--to=a"};
  std::mt19937 random(test::seed());
  for (int round = 0; round < 20'000; ++round) {
    std::string text;
    for (auto count = random() % 9; count > 0; --count) {
      text += pieces[random() % pieces.size()] + " ";
    }
    if (render_suggestions(text, {}) != text) {
      CHECK(render_suggestions(text, {}) == text);
    }
  }
  CHECK(parse_options("--approve 'a b' --limit x,y --timeout 5m --answer q.f=1") ==
        CommandLine::Options{
            {"--approve", "a b"}, {"--limit x,y"}, {"--timeout 5m"}, {"--answer", "q", ".f=1"}});
}

TEST_CASE("Only a sentence's commands and foreign text are completed", "[view]") {
  const StateOption option = StateOption("s", {"resume", "undo"}).for_run("7f3a");
  CHECK(option.text(format_sentence("keeping {}: {}, or {}", "runbook resume",
                                    CommandLine{"resume"}, ForeignText{"runbook resume"})) ==
        "keeping runbook resume: runbook resume --state s 7f3a, or runbook resume --state s 7f3a");
  const Sentence retry = format_sentence("then {}", CommandLine{"resume", {}, {{"-p a=b"}}});
  CHECK(option.for_run("7f3a", Continuation::undo).text(retry) ==
        "then runbook undo --state s 7f3a -p a=b");
  CHECK(option.for_run("7f3a", Continuation::repeat_command).text(retry) ==
        "then repeat the command with -p a=b");
}

TEST_CASE("A notice's final command has its own line, whatever its step is called", "[view]") {
  using Lines = std::vector<std::string>;
  const auto lines = [](const Sentence& text) {
    return notice_lines(Notice::warning("kind", text), {}, 40);
  };
  CHECK(lines(format_sentence("v1: runbook x is old: {}",
                              CommandLine{"resume", "7f3a", {{"--rerun", "1. build it"}}})) ==
        Lines{"warning: v1: runbook x is old:", "  runbook resume 7f3a --rerun '1. build it'"});
  CHECK(lines(ForeignText{"it is old: runbook resume 7f3a --rerun build"}) ==
        Lines{"warning: it is old:", "  runbook resume 7f3a --rerun build"});
}

TEST_CASE("A change of a sentence's texts reaches the arguments of its commands", "[view]") {
  const CommandLine command{"mark", "7f3a", {{"--rerun", "x"}}, "x", {"x"}, "x", "x"};
  const Sentence masked =
      with_changed_texts(format_sentence("{}{}{}", "x", command, ForeignText{"x"}),
                         [](const std::string& text) { return text == "x" ? "y" : text; });
  CHECK(sentence_text(masked) == "yy && runbook mark 7f3a y y --rerun y  # yy");
}
