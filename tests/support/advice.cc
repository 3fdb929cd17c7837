#include "tests/support/advice.h"

#include <cstdlib>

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
  constexpr std::size_t kLead = 7;
  for (std::size_t at = screen.rfind("\nNext:  "); at < screen.size() - 1;) {
    const std::size_t end = screen.find('\n', at + 1);
    const std::string line = screen.substr(at + 1, end - at - 1);
    if (line.size() <= kLead || line.compare(kLead, 8, "runbook ") != 0) {
      break;
    }
    const std::string command = line.substr(kLead, line.find("  # ") - kLead);
    commands.push_back(command.substr(0, command.find_last_not_of(' ') + 1));
    at = end;
  }
  return commands;
}

std::string advice_after(const Cause& cause, const Folder& folder, const std::string& url) {
  std::string recipe = cause.header + std::string(kWork) +
                       "local fs, http = require 'fs', require 'http'\n"
                       "step('a', function() work 'a' end)\nstep('b', function()\n" +
                       cause.line + "  -- wrong\n  work 'b'\nend)\n";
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
