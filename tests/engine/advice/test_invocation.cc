// The options that a suggested command keeps, and the text of advice.
#include "engine/advice/invocation.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "tests/support/catch.h"

using namespace runbook;

namespace {

Invocation invocation_with(CommandLine::Options options) {
  return {.run = "7f3a", .recipe = "a.lua", .options = std::move(options)};
}

}  // namespace

TEST_CASE("Each use of a command keeps its own options", "[advice]") {
  const Invocation typed = invocation_with(
      {{"-p tag=v2"}, {"--timeout 5m"}, {"--until", "a b"}, {"--rerun", "x"}, {"--mocks"}});
  CHECK(line_text(repeated_command(typed, {{"--rerun", "y"}})) ==
        "runbook resume 7f3a --until 'a b' --timeout 5m --rerun x -p tag=v2 --mocks --rerun y");
  CHECK(line_text(plain_resume(typed)) == "runbook resume 7f3a --until 'a b' --mocks");
  CHECK(line_text(plain_resume(typed, {{"--until", "c"}})) ==
        "runbook resume 7f3a --mocks --until c");
  CHECK(line_text(complete({"cancel", "7f3a"}, typed)) == "runbook cancel 7f3a --mocks");
  CHECK(line_text(complete({"resume", "8a00"}, typed)) == "runbook resume 8a00");
  CHECK(line_text(fresh_start_command(typed)) ==
        "runbook run a.lua --fresh --until 'a b' -p tag=v2 --mocks");
  CHECK_FALSE(restart_command(typed.with({{"--once-for 1"}})));
  CHECK_FALSE(is_ever_kept("--answer"));
}

TEST_CASE("Only a real command that nobody can confirm gets --yes", "[advice]") {
  const CommandLine restart{
      .command = "run", .options = {{"--restart"}}, .words = {"a.lua"}, .needs_confirmation = true};
  Invocation typed = invocation_with({{"--on prod"}});
  const auto text = [&restart](const Invocation& invocation) {
    return line_text(complete(restart, invocation, CommandUse::start));
  };
  CHECK(text(typed) == "runbook run a.lua --restart --on prod");
  typed.can_ask = false;
  CHECK(text(typed) == "runbook run a.lua --restart --yes --on prod");
  CHECK(text(typed.without("--on").with({{"--dry-run"}})) == "runbook run a.lua --dry-run");
}

TEST_CASE("Completing an error changes its commands, and none of its text", "[advice]") {
  const Error error = advised_error(
      Code::files_differ, "",
      {.findings = {R"("x: runbook resume" has finished.)"},
       .answers = {{"go on",
                    {CommandLine{.command = "resume", .run = "7f3a", .preparation = "ls"}}},
                   {"or see it", CommandLine{"status", "7f3a"}}},
       .notes = {"a note"}});
  const Error shown = StateOption("s", {"resume", "status"}).for_run("7f3a").completed(error);
  CHECK(shown.hint ==
        "\"x: runbook resume\" has finished.\n"
        "go on:\n  ls && runbook resume --state s 7f3a\n"
        "or see it:\n  runbook status --state s 7f3a\n"
        "note: a note");
  CHECK(current_decision(shown) != nullptr);
  CHECK_FALSE(shown.to_json().contains("decision"));
}

TEST_CASE("A decision is ignored once its hint has changed", "[advice]") {
  Error error = answered_error(Code::files_differ, "", {{"go on", {CommandLine{"resume"}}}});
  error.hint += ", or wait";
  CHECK(current_decision(error) == nullptr);
  add_answer(error, {"or end it", {CommandLine{"cancel", "7f3a"}}});
  CHECK(error.hint == "go on:\n  runbook resume, or wait\nor end it:\n  runbook cancel 7f3a");
}
