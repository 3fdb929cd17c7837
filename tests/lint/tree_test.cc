// The shape of the tree: names, READMEs, sizes, and what must not be in it.
#include "tests/lint/tree.h"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>

#include "tests/support/catch.h"

using namespace runbook::lint;

namespace {

/// The words of a file name: "child_process.cc" → child, process, cc.
std::vector<std::string> words(const std::string& name) {
  std::vector<std::string> result(1);
  for (const char c : name) {
    if (is_word(c) && c != '_') {
      result.back() += c;
    } else {
      result.emplace_back();
    }
  }
  return result;
}

/// Lines that hold `text` not preceded by a letter, digit or one of ._-
std::vector<std::string> lines_with(const std::string& text) {
  std::vector<std::string> found;
  for (const File& file : all_files()) {
    for (auto at = file.text.find(text); at != std::string::npos;
         at = file.text.find(text, at + 1)) {
      const char before = at == 0 ? ' ' : file.text[at - 1];
      if (!is_word(before) && before != '.' && before != '-') {
        const auto line = std::count(file.text.begin(),
                                     file.text.begin() + static_cast<std::ptrdiff_t>(at), '\n');
        found.push_back(file.path + ":" + std::to_string(line + 1) + " mentions " + text);
      }
    }
  }
  return found;
}

void expect_nowhere(const std::vector<std::string>& texts) {
  std::vector<std::string> complaints;
  for (const std::string& text : texts) {
    for (const std::string& line : lines_with(text)) {
      complaints.push_back(line);
    }
  }
  expect_none(complaints);
}

}  // namespace

TEST_CASE("No file or folder has a name that says nothing", "[lint]") {
  const std::set<std::string> empty = {"util",    "utils",   "common", "helper",
                                       "helpers", "manager", "misc"};
  std::vector<std::string> complaints;
  for (const File& file : all_files()) {
    for (const std::string& part : split(file.path, '/')) {
      if (std::ranges::any_of(words(part),
                              [&](const auto& word) { return empty.contains(word); })) {
        complaints.push_back(file.path);
      }
    }
  }
  expect_none(complaints);
}

TEST_CASE("The top of the tree is fixed", "[lint]") {
  const std::set<std::string> known = {"CMakeLists.txt",
                                       "engine",
                                       "stdlib",
                                       "recipes",
                                       "modules",
                                       "examples",
                                       "tests",
                                       "README.md",
                                       "LICENSE",
                                       "package.json",
                                       "debian-packages.txt",
                                       "docs"};
  std::set<std::string> complaints;
  for (const File& file : all_files()) {
    const std::string top = split(file.path, '/').front();
    if (!known.contains(top) && !top.starts_with('.')) {
      complaints.insert(top);
    }
  }
  expect_none({complaints.begin(), complaints.end()});
}

TEST_CASE("The tests directory has at most 16 entries", "[lint]") {
  std::set<std::string> entries;
  for (const File& file : all_files()) {
    if (file.path.starts_with("tests/")) {
      entries.insert(split(file.path, '/')[1]);
    }
  }
  CHECK(entries.size() <= 16);
}

TEST_CASE("Each folder says what it is for", "[lint]") {
  std::set<std::string> wanted = {"engine", "modules", "stdlib", "examples", "recipes", "tests"};
  std::set<std::string> present;
  for (const File& file : all_files()) {
    const auto parts = split(file.path, '/');
    const bool listed = parts[0] == "engine" || parts[0] == "modules" || parts[0] == "recipes";
    if (listed && parts.size() > 2) {
      wanted.insert(parts[0] + "/" + parts[1]);
    }
    if (parts.back() == "README.md") {
      present.insert(folder_of(file.path));
    }
  }
  std::vector<std::string> complaints;
  for (const std::string& folder : wanted) {
    if (!present.contains(folder)) {
      complaints.push_back(folder + " has no README.md");
    }
  }
  expect_none(complaints);
}

TEST_CASE("Time and randomness come through the clock and id.h", "[lint]") {
  std::vector<std::string> complaints;
  // read_watch.cc compares file times, which the kernel takes from its coarse clock.
  const std::set<std::string> allowed = {"engine/base/clock.cc", "engine/base/id.cc",
                                         "engine/files/inputs/read_watch.cc"};
  for (const File& file : all_files()) {
    const bool host = file.path.starts_with("engine/") || file.path.starts_with("modules/");
    if (!host || !is_cpp(file) || allowed.contains(file.path)) {
      continue;
    }
    for (const char* source : {"system_clock::", "random_device", "mt19937", "std::rand(",
                               "getrandom(", "gettimeofday(", "std::time(", "CLOCK_REALTIME"}) {
      if (file.text.find(source) != std::string::npos) {
        complaints.push_back(file.path + " uses " + source);
      }
    }
  }
  expect_none(complaints);
}

TEST_CASE("Only the journal knows the keys and functions of recorded values", "[lint]") {
  std::vector<std::string> complaints;
  for (const File& file : all_files()) {
    const bool host = file.path.starts_with("engine/") || file.path.starts_with("modules/");
    if (!host || !is_cpp(file) || file.path.starts_with("engine/journal/")) {
      continue;
    }
    for (const char* name : {"value_key", "scope_of_key", "ValueRecorded{", "RunRecord<",
                             "ScopedRecord<", "TypedRecord<"}) {
      if (file.text.find(name) != std::string::npos) {
        complaints.push_back(file.path + " uses " + name + ": see engine/journal/records");
      }
    }
  }
  expect_none(complaints);
}

TEST_CASE("Sources use none of what the style refuses", "[lint]") {
  std::vector<std::string> complaints;
  for (const File& file : all_files()) {
    if (!is_cpp(file) || file.path.starts_with("tests/lint/")) {
      continue;
    }
    // From std::views on: clang 14, which builds for the sanitizers, cannot compile them.
    for (const char* refused :
         {"std::regex", "NOLINT", "TODO", "FIXME", "using namespace std;", "std::format(",
          "std::expected<", "std::views::", "std::ranges::unique(", "std::ranges::remove",
          "std::ranges::partition(", "std::ranges::stable_partition(", "std::ranges::equal_range(",
          "std::ranges::search(", "std::ranges::find_end(", "std::ranges::rotate("}) {
      const bool names_document = std::string_view(refused) == "TODO" &&
                                  file.path.starts_with("engine/journal/records/file_changes.");
      if (!names_document && file.text.find(refused) != std::string::npos) {
        complaints.push_back(file.path + " has " + refused);
      }
    }
  }
  expect_none(complaints);
}

TEST_CASE("ctest can run each test by its name", "[lint]") {
  std::vector<std::string> complaints;
  const std::string begin = "TEST_CASE(\"";
  for (const File& file : all_files()) {
    if (!is_cpp(file) || !file.path.starts_with("tests/")) {
      continue;
    }
    for (std::size_t at = file.text.find(begin); at != std::string::npos;
         at = file.text.find(begin, at)) {
      at += begin.size();
      const std::string name = file.text.substr(at, file.text.find('"', at) - at);
      // CMake's lists end an entry at a semicolon; Catch2 takes a dash for an option.
      if (name.starts_with('-') || name.find(';') != std::string::npos) {
        complaints.push_back(file.path + ": " + name);
      }
    }
  }
  expect_none(complaints);
}

TEST_CASE("No file contains the absolute path of this checkout's sources", "[lint]") {
  // The root alone is not evidence: a checkout may be in /work or /src, which examples also use.
  std::vector<std::string> paths;
  for (const char* entry : {"/build/runbook", "/docs/", "/engine/", "/examples/", "/modules/",
                            "/recipes/", "/stdlib/", "/tests/"}) {
    paths.push_back(std::string(SOURCE_FOLDER) + entry);
  }
  expect_nowhere(paths);
}

TEST_CASE("The tree names no package registry", "[lint]") {
  const std::string dot = ".";
  expect_nowhere({"registry" + dot + "npmjs", "registry" + dot + "yarnpkg", "pypi" + dot + "org",
                  "crates" + dot + "io", "deb" + dot + "debian" + dot + "org",
                  "proxy" + dot + "golang" + dot + "org", "\"resolved\": \"http"});
}

TEST_CASE("Text ends with a newline and has no carriage returns or tabs in C++", "[lint]") {
  std::vector<std::string> complaints;
  for (const File& file : all_files()) {
    if (!is_source(file) && !file.path.ends_with(".md")) {
      continue;
    }
    if (!file.text.empty() && !file.text.ends_with('\n')) {
      complaints.push_back(file.path + " does not end with a newline");
    }
    if (file.text.find('\r') != std::string::npos ||
        (is_cpp(file) && file.text.find('\t') != std::string::npos)) {
      complaints.push_back(file.path + " has a carriage return or a tab");
    }
  }
  expect_none(complaints);
}
