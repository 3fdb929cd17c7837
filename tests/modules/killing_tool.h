#pragma once
// A command line tool on PATH that kills the engine once: before, while or after the real one does
// what it is asked. So a call is cut off at a known moment.

#include <filesystem>
#include <string>
#include <vector>

#include "tests/support/program.h"
#include "tests/support/share.h"

namespace runbook::test {

enum class CutAt { before, during, after };

/// The moments for a default test. `during` kills after a sleep, which no seed can repeat, so it is
/// left to the campaign, which never uses the default seed.
inline std::vector<CutAt> kill_moments() {
  if (seed() == 1) {
    return {CutAt::before, CutAt::after};
  }
  return {CutAt::before, CutAt::during, CutAt::after};
}

class KillingTool {
 public:
  /// At the first call in whose arguments `words` stand: " push ". `pause`: the seconds after which
  /// the real one is in the middle of it.
  KillingTool(const std::filesystem::path& real, CutAt moment, const std::string& words,
              Environment environment, const std::string& pause = "0.05")
      : environment_(std::move(environment)) {
    const std::string acts[] = {"kill -9 $PPID; sleep 60",
                                "\"$real\" \"$@\" & sleep " + pause + "; kill -9 $PPID; wait",
                                "\"$real\" \"$@\" >\"$own/out\" 2>&1; kill -9 $PPID; sleep 60"};
    const std::string name = real.filename().string();
    folder_.write(name, "#!/bin/sh\nreal='" + real.string() +
                            "'\nown=$(dirname \"$0\")\ncase \" $* \" in *\"" + words +
                            "\"*) if mkdir \"$own/killed\" 2>/dev/null; then " +
                            acts[static_cast<int>(moment)] +
                            "; fi ;; esac\nexec \"$real\" \"$@\"\n");
    std::filesystem::permissions(folder_.path() / name, std::filesystem::perms::owner_all);
    environment_["PATH"] = folder_.path().string() + ":" + environment_.at("PATH");
  }

  const Environment& environment() const { return environment_; }
  bool has_killed() const { return std::filesystem::exists(folder_.path() / "killed"); }

 private:
  const Folder folder_;
  Environment environment_;
};

}  // namespace runbook::test
