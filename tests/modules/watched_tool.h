#pragma once
// A command line tool on PATH that notes down what it is asked, and runs the real one: so a test
// sees whether a secret stands where others can read it.

#include <filesystem>
#include <string>

#include "tests/support/program.h"

namespace runbook::test {

class WatchedTool {
 public:
  WatchedTool(const std::filesystem::path& real, Environment environment)
      : environment_(std::move(environment)) {
    const std::string name = real.filename().string();
    folder_.write(name, "#!/bin/sh\nprintf '%s\\n' \"$*\" >>\"$(dirname \"$0\")/asked\"\nexec '" +
                            real.string() + "' \"$@\"\n");
    std::filesystem::permissions(folder_.path() / name, std::filesystem::perms::owner_all);
    environment_["PATH"] = folder_.path().string() + ":" + environment_.at("PATH");
  }

  const Environment& environment() const { return environment_; }
  std::string asked() const { return folder_.read("asked"); }

  /// The files in which hunter2 stands, also as base64: of what the run keeps, but for the file of
  /// its secrets, of what runbook has printed, and of the tool's arguments. "" if there are none.
  std::string places_of_hunter2(const Folder& project, const Ran& ran) const {
    folder_.write("printed", ran.out + ran.err);
    return run_program({"grep", "-rlE", "--exclude=secrets.json*", "hunter2|aHVudGVy",
                        (project.path() / ".runbook").string(),
                        (folder_.path() / "printed").string(), (folder_.path() / "asked").string()},
                       project.path())
        .out;
  }

 private:
  const Folder folder_;
  Environment environment_;
};

}  // namespace runbook::test
