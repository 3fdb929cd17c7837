// The commands in the default hints of error codes.
#include <variant>

#include "engine/advice/command_scanner.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/default_hints.h"
#include "tests/support/catch.h"

using namespace runbook;

TEST_CASE("Only the marked commands of a default hint are completed", "[advice]") {
  const Sentence hint =
      read_marked_hint("fix recipe{ allow } for runbook resume: {runbook resume --rerun STEP}");
  CHECK(StateOption("s", {"resume"}).for_run("7f3a").text(hint) ==
        "fix recipe{ allow } for runbook resume: runbook resume --state s 7f3a --rerun STEP");
}

TEST_CASE("The table of errors marks every command of its hints", "[advice]") {
  for (const CodeInfo& row : all_codes()) {
    INFO(code_text(row.code) << ": " << row.marked_hint);
    std::size_t marked = 0;
    for (const Sentence::Part& part : hint_sentence(Error(row.code, "")).parts) {
      CHECK_FALSE(std::holds_alternative<ForeignText>(part));
      marked += std::holds_alternative<CommandLine>(part) ? 1U : 0U;
    }
    CHECK(marked == commands_in(row.hint).size());
  }
}

TEST_CASE("A default hint reads the same before and after it is stored", "[advice]") {
  const SuggestionContext context{
      .continuation =
          GENERATE(Continuation::resume, Continuation::undo, Continuation::repeat_command),
      .run = GENERATE("", "7f3a"),
      .state = "s",
      .state_commands = {"resume", "undo", "cancel", "mark", "run", "status", "store", "schedule"},
      .kept = {{"--until", "verify"}, {"--mocks"}},
      .is_verbose = GENERATE(false, true)};
  for (const CodeInfo& row : all_codes()) {
    Error error(row.code, "");
    complete_hint(error, context);
    CHECK(error.hint == render_suggestions(row.hint, context));
  }
}
