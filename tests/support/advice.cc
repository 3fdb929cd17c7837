#include "tests/support/advice.h"

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "tests/support/catch.h"

namespace runbook::test {

Ran type(const std::filesystem::path& folder, const std::string& line) {
  const std::string programs = std::filesystem::path(RUNBOOK_BINARY).parent_path().string();
  return run_program(
      {"/bin/bash", "-c", line}, folder,
      {{"PATH", (folder / "bin").string() + ":" + programs + ":" + std::getenv("PATH")}});
}

std::vector<std::string> advice_in(const std::string& screen) {
  std::vector<std::string> commands;
  std::istringstream lines(screen.substr(std::min(screen.rfind("\nNext:"), screen.size())));
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("    runbook ")) {
      commands.push_back(line.substr(line.find("runbook ")));
    }
  }
  return commands;
}

std::string advice_after(const Cause& cause, const Folder& folder, const std::string& url) {
  std::string recipe = cause.header + std::string(kWork) +
                       "local fs, http = require 'fs', require 'http'\n"
                       "step('a', function() work 'a' end)\nstep('b', function()\n" +
                       cause.line + "  -- wrong -- runbook: ignore\n  work 'b'\nend)\n";
  for (std::size_t at = 0; (at = recipe.find("URL", at)) != std::string::npos;) {
    recipe.replace(at, 3, url);
  }
  folder.write("r.lua", recipe);
  type(folder.path(), cause.before);
  const Ran failed = type(folder.path(), cause.start);
  INFO(failed.err);
  CHECK(failed.exit != 0);
  CHECK_THAT(failed.err, ContainsSubstring("\n" + cause.code + " "));
  const std::vector<std::string> advice = advice_in(failed.err);
  REQUIRE_FALSE(advice.empty());
  return advice.front();
}

void check_advice(const std::string& advice, const Folder& folder) {
  const Ran typed = type(folder.path(), advice);
  INFO(advice << "\n" << typed.err);
  CHECK(typed.exit == 0);
  CHECK(folder.read("ledger") == "a\nb\n");
}

}  // namespace runbook::test
