// The archive of a run's files, and its installation in a job's working directory.
#include <filesystem>
#include <map>
#include <random>
#include <string>

#include "engine/base/fs/file.h"
#include "engine/cluster/workspace.h"
#include "engine/files/file_archive.h"
#include "tests/support/catch.h"
#include "tests/support/expect_error.h"
#include "tests/support/temporary_folder.h"

using namespace runbook;

namespace {

/// Few names, so that a path often changes between a file, a link and a directory.
FileArchive random_archive(std::mt19937& random) {
  FileArchive files;
  for (const char* top : {"a", "b c", "\xff\n"}) {
    const std::string name = top + std::string(random() % 2 == 0 ? "" : "/in/side");
    if (random() % 4 != 0) {
      files[name] = {static_cast<ArchivedFile::Type>(random() % 3), std::to_string(random() % 3)};
    }
  }
  return files;
}

FileArchive files_in(const std::filesystem::path& root) {
  FileArchive files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root)) {
    const std::string name = entry.path().lexically_relative(root);
    if (const auto file = read_archived_file(entry); file && !name.starts_with(".runbook")) {
      files[name] = *file;
    }
  }
  return files;
}

struct TestWorkspace {
  void install(const std::string& blob, bool may_overwrite = false) {
    install_files(
        folder.path(), blob, [this](const std::string& name) { return archives.at(name); },
        may_overwrite);
  }
  TemporaryFolder folder;
  std::map<std::string, FileArchive> archives;
};

}  // namespace

TEST_CASE("An archive is unpacked unchanged, and a truncated one is rejected", "[cluster]") {
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    const FileArchive files = random_archive(random);
    const std::string packed = pack_archive(files);
    CHECK(unpack_archive(packed) == files);
    expect_error(Code::journal_corrupt,
                 [&] { unpack_archive(packed.substr(0, random() % packed.size())); });
  }
}

TEST_CASE("An archive cannot name a path outside the project", "[cluster]") {
  for (const char* name : {"", ".", "..", "../x", "/x", "a/../../x", "a/", "link/x"}) {
    const FileArchive files{{name, {}}, {"link", {ArchivedFile::Type::link, "/"}}};
    expect_error(Code::journal_corrupt, [&] { unpack_archive(pack_archive(files)); });
  }
}

TEST_CASE("A working directory follows any sequence of updates", "[cluster]") {
  std::mt19937 random(2);
  TestWorkspace workspace;
  for (int round = 0; round < 25; ++round) {
    const std::string blob = std::to_string(round);
    workspace.archives[blob] = random_archive(random);
    workspace.install(blob);
    REQUIRE(files_in(workspace.folder.path()) == workspace.archives[blob]);
  }
}

TEST_CASE("A file that a step has changed is overwritten only with consent", "[cluster]") {
  TestWorkspace workspace;
  workspace.archives = {{"first", {{"a", {.content = "1"}}, {"b", {.content = "1"}}}},
                        {"second", {{"a", {.content = "2"}}, {"b", {.content = "2"}}}}};
  workspace.install("first");
  write_file_atomically(workspace.folder.path() / "b", "step");
  const FileArchive changed = files_in(workspace.folder.path());
  workspace.install("first");
  expect_error(Code::files_differ, [&] { workspace.install("second"); });
  CHECK(files_in(workspace.folder.path()) == changed);
  workspace.install("second", true);
  CHECK(files_in(workspace.folder.path()) == workspace.archives["second"]);
}

TEST_CASE("An interrupted installation leaves no stale file", "[cluster]") {
  TestWorkspace workspace;
  workspace.archives = {{"first", {{"a", {}}, {"b", {}}}}, {"second", {{"c", {}}}}};
  std::filesystem::create_directory(workspace.folder.path() / "b");
  CHECK_THROWS(workspace.install("first"));
  std::filesystem::remove(workspace.folder.path() / "b");
  workspace.install("second");
  CHECK(files_in(workspace.folder.path()) == workspace.archives["second"]);
}
