// The form of includes and headers, and the folders that may include a third-party library.
#include <map>
#include <set>

#include "tests/lint/tree.h"
#include "tests/support/catch.h"

using namespace runbook::lint;

namespace {

/// Third-party libraries whose headers are heavy or whose use is one folder's business.
const std::map<std::string, std::set<std::string>> kLibraries = {
    {"<CLI/", {"engine/cli"}},
    {"<yaml-cpp/", {"engine/base/formats", "engine/recipe"}},
    {"<toml++/", {"engine/base/formats", "modules/chainlink"}},
    {"<kainjow/", {"modules/template"}},
    {"<dtl/", {"engine/step"}},
    {"<boost/beast", {"engine/io/rpc", "engine/web/http"}},
    {"<cmark", {"engine/web/pages"}},
    {"<spdlog/", {"engine/base"}},
    {"<sqlite3", {"engine/store"}},
    {"<libpq", {"engine/store/postgres"}},
    {"<curl/", {"engine/io/http"}},
    {"<boost/process", {"engine/io/process"}},
    {"<openssl/",
     {"engine/base", "engine/base/numbers", "engine/base/text", "engine/io/http", "modules/crypto",
      "modules/eth/keys"}},
    {"<secp256k1", {"modules/eth/keys"}},
    {"<lua.hpp",
     {"engine/lua", "engine/lua/calls", "engine/lua/calls/secrets", "engine/lua/globals",
      "engine/recipe", "engine/session", "engine/resume/code", "engine/check"}},
    {"<luajit", {"engine/lua"}},
    {"<boost/multiprecision", {"engine/base/numbers"}},
};

}  // namespace

TEST_CASE("Includes are rooted at the repository", "[lint]") {
  std::vector<std::string> complaints;
  for (const File& file : all_files()) {
    for (const std::string& included :
         is_cpp(file) ? includes_of(file) : std::vector<std::string>()) {
      const bool rooted = included.starts_with('<') || included.starts_with("engine/") ||
                          included.starts_with("modules/") || included.starts_with("tests/") ||
                          included.starts_with("examples/demo/");
      if (!rooted) {
        complaints.push_back(file.path + " includes " + included);
      }
    }
  }
  expect_none(complaints);
}

TEST_CASE("A third-party library is known to the folder that wraps it", "[lint]") {
  std::vector<std::string> complaints;
  for (const File& file : all_files()) {
    const bool host = file.path.starts_with("engine/") || file.path.starts_with("modules/");
    if (!host || !is_cpp(file)) {
      continue;
    }
    for (const std::string& included : includes_of(file)) {
      for (const auto& [prefix, folders] : kLibraries) {
        if (included.starts_with(prefix) && !folders.contains(folder_of(file.path))) {
          complaints.push_back(file.path + " includes " + included);
        }
      }
    }
  }
  expect_none(complaints);
}

TEST_CASE("Every folder that wraps a library exists", "[lint]") {
  std::set<std::string> folders;
  for (const File& file : all_files()) {
    folders.insert(folder_of(file.path));
  }
  std::vector<std::string> complaints;
  for (const auto& [library, wrapping] : kLibraries) {
    for (const std::string& folder : wrapping) {
      if (!folders.contains(folder)) {
        complaints.push_back("there is no " + folder);
      }
    }
  }
  expect_none(complaints);
}

TEST_CASE("Headers say #pragma once and what they are for", "[lint]") {
  std::vector<std::string> complaints;
  for (const File& file : all_files()) {
    if (!file.path.ends_with(".h")) {
      continue;
    }
    const auto lines = split(file.text, '\n');
    if (lines[0] != "#pragma once" || lines.size() < 2 || !lines[1].starts_with("//")) {
      complaints.push_back(file.path + ": begin with #pragma once and a line of purpose");
    }
  }
  expect_none(complaints);
}
