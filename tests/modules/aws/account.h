#pragma once
// A project with a mock of the AWS CLI on PATH.

#include <cstdlib>
#include <filesystem>
#include <string>

#include "engine/base/json.h"
#include "tests/support/program.h"

namespace runbook::test {

/// A project, and an aws on PATH that knows an empty account.
class AwsAccount {
 public:
  AwsAccount() {
    std::filesystem::copy(TEST_FOLDER "/aws", program());
    environment = {{"HOME", tool.path().string()},
                   {"PATH", tool.path().string() + ":" + std::getenv("PATH")}};
    skip_time(3600);
  }

  /// Makes the probes, which read the time from `date`, see a call as this much older.
  void skip_time(int seconds) const {
    const std::string script =
        "#!/bin/sh\necho $(($(/bin/date +%s) + " + std::to_string(seconds) + "))\n";
    std::filesystem::permissions(tool.write("date", script), std::filesystem::perms::owner_all);
  }

  std::filesystem::path program() const { return tool.path() / "aws"; }
  Json state() const { return Json::parse(tool.read("aws.json")); }
  void set(const Json& state) const { tool.write("aws.json", state.dump()); }
  /// How often it was asked for something.
  int asked(const std::string& command) const {
    const Json all = state();
    int count = 0;
    for (const Json& one : all.at("asked")) {
      count += one.at(0) == command ? 1 : 0;
    }
    return count;
  }
  Ran run(const std::string& body) const { return run(body, environment); }
  /// A step that returns what `body` calls.
  Ran run(const std::string& body, const Environment& with) const {
    project.write("r.lua",
                  "local aws = require 'aws'\n"
                  "local shop = aws.account { profile = 'shop', region = 'eu-central-1' }\n"
                  "output { it = step('it', function() return " +
                      body + " end) }\n");
    return run_runbook({"run", "--fresh", "r.lua"}, project.path(), with);
  }
  Ran resume(const Environment& with) const {
    return run_runbook({"resume"}, project.path(), with);
  }

  const Folder tool, project;
  Environment environment;
};

inline std::string refused(const std::string& code, const std::string& sentence) {
  return "An error occurred (" + code + ") when calling the ListUsers operation: " + sentence;
}

}  // namespace runbook::test
