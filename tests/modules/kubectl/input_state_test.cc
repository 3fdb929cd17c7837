// The patterns with which a manifest directory is declared as an input.
#include "engine/files/file_state.h"
#include "tests/support/catch.h"

using namespace runbook;

TEST_CASE("A pattern covers subdirectories only if it is recursive", "[kubectl][inputs]") {
  const InputPattern flat = parse_input_pattern("*.{json,yml}").value();
  const InputPattern recursive = parse_input_pattern("**/*.{json,yml}").value();
  CHECK(flat.covers("a.json"));
  CHECK_FALSE(flat.covers("more/a.yml"));
  CHECK(recursive.covers("more/a.yml"));
  CHECK_FALSE(recursive.covers("more/a.txt"));
}

TEST_CASE("A pattern stands for its directory", "[kubectl][inputs]") {
  CHECK(input_path("a/b/*.{json,yml}") == "a/b");
  CHECK(input_path("a/**/*.{json}") == "a");
  CHECK(input_path("*.{json}") == ".");
  CHECK(input_path("a/*.json") == "a/*.json");
}
