#pragma once
// What the screen advises after a failure, typed as it stands.

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "tests/support/program.h"

namespace runbook::test {

/// As somebody would type it, with the program on the PATH, and before that those in bin.
Ran type(const std::filesystem::path& folder, const std::string& line);
/// The commands below the last "Next:", without what they are said to do.
std::vector<std::string> advice_in(const std::string& screen);

/// Begins a recipe: `work 'x'` is an effect that must happen once, and adds a line to `ledger`.
inline constexpr std::string_view kWork = R"lua(
local process = require 'process'
local function work(text)
  process.run { 'sh', '-c', 'echo "$0" >> ledger; if test -e hang; then : > begun; exec sleep 600; fi', text }
end
local function check(file) process.run { 'test', '-e', file, reads = true } end
)lua";

inline const std::string kEdit = "sed -i '/-- wrong/d' r.lua";
inline const std::string kReady = "touch ready";
/// Also extends the timeout that the first session had to exceed, so that the resume has time.
inline const std::string kReadyWithTime =
    R"(touch ready; sed -i "s/timeout = '[0-9a-z]*'/timeout = '2m'/" r.lua)";

/// An error that a step ends with, and what is done about it.
struct Cause {
  std::string code;
  std::string line;  ///< of the step; URL, here and in `header`, is that of a server
  std::string mend = kEdit;
  std::string before = "";  ///< typed before the run
  std::string header = "";
  std::string start = "runbook run r.lua";
};

/// Runs it until it fails so; returns the first line of the advice.
std::string advice_after(const Cause& cause, const Folder& folder, const std::string& url = "");
/// Once the cause is mended, the advice finishes the run, and no effect happens twice.
void check_advice(const std::string& advice, const Folder& folder);

}  // namespace runbook::test
