// The hashes of a manifest directory, under its plain name and under a pattern.
#include <filesystem>

#include "engine/files/file_state.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("The plain name of a directory keeps its stored hash", "[kubectl][inputs]") {
  const Folder folder;
  std::filesystem::create_directory(folder.path() / "app");
  folder.write("app/a.yaml", "a");
  std::filesystem::create_symlink("a.yaml", folder.path() / "app/link");
  std::filesystem::create_symlink("app", folder.path() / "current");
  const FileState state = read_input_state(folder.path() / "app");
  CHECK(state.digest == "95d8336fb15d681e28135517f0f18d8e075b4e6d1e25a324b51f3dc9730d155d");
  CHECK(read_input_state(folder.path() / "current").digest == state.digest);
}

TEST_CASE("A pattern covers subdirectories only if it is recursive", "[kubectl][inputs]") {
  const Folder folder;
  std::filesystem::create_directory(folder.path() / "more");
  const auto digest = [&folder](const char* pattern) {
    return read_input_state(folder.path() / pattern).digest;
  };
  const std::string flat = digest("*.{json,yml}");
  const std::string recursive = digest("**/*.{json,yml}");
  folder.write("more/a.txt", "a");
  CHECK(digest("**/*.{json,yml}") == recursive);
  folder.write("more/a.yml", "a");
  CHECK(digest("**/*.{json,yml}") != recursive);
  CHECK(digest("*.{json,yml}") == flat);
  folder.write("a.json", "a");
  CHECK(digest("*.{json,yml}") != flat);
}

TEST_CASE("A pattern stands for its directory, unless a file has its name", "[kubectl][inputs]") {
  CHECK(input_path("a/b/*.{json,yml}") == "a/b");
  CHECK(input_path("a/**/*.{json}") == "a");
  CHECK(input_path("*.{json}") == ".");
  CHECK(input_path("a/*.json") == "a/*.json");
  const Folder folder;
  CHECK(read_input_state(folder.path() / "missing/*.{json}").type == "absent");
  CHECK(read_input_state(folder.path() / "*.{json}").type == "directory");
  CHECK(read_input_state(folder.write("*.{json}", "")).type == "file");
}
