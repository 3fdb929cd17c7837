#pragma once
// A project whose recipe acts on a cluster, by the real program; and the job of its tests.

#include <string>
#include <vector>

#include "engine/base/fs/file.h"
#include "tests/modules/nomad/cluster.h"
#include "tests/support/program.h"

namespace runbook::test {

inline constexpr const char* kToken = "6f1d2c3b-aaaa-bbbb-cccc-0123456789ab";
inline constexpr const char* kRuns = "echo starting; sleep 600";

/// A service with one group and one task, as a recipe writes it; `update` over its update settings.
/// Healthy after a second, failed after six.
inline Json web_job(int count, const std::string& command = kRuns, const Json& update = {}) {
  constexpr std::int64_t kSecond = 1'000'000'000;
  Json settings = {{"MaxParallel", 1},
                   {"MinHealthyTime", kSecond},
                   {"HealthyDeadline", 5 * kSecond},
                   {"ProgressDeadline", 6 * kSecond}};
  settings.update(update.is_null() ? Json::object() : update);
  const Json task = {{"Name", "t"},
                     {"Driver", "raw_exec"},
                     {"Config", {{"command", "/bin/sh"}, {"args", {"-c", command}}}},
                     {"KillTimeout", kSecond},
                     {"Resources", {{"CPU", 50}, {"MemoryMB", 32}}}};
  const Json group = {
      {"Name", "g"},
      {"Count", count},
      {"Update", settings},
      {"RestartPolicy", {{"Attempts", 0}, {"Mode", "fail"}}},
      {"ReschedulePolicy",
       {{"Unlimited", true}, {"Delay", 5 * kSecond}, {"DelayFunction", "constant"}}},
      {"Tasks", Json::array({task})}};
  return {{"ID", "web"},
          {"Namespace", "default"},
          {"Type", "service"},
          {"Datacenters", Json::array({"dc1"})},
          {"TaskGroups", Json::array({group})}};
}

struct NomadProject {
  /// `recipe` has `cluster`, and the files that are written.
  explicit NomadProject(const std::string& recipe) {
    folder.write("r.lua",
                 "local nomad = require 'nomad'\n"
                 "local cluster = nomad.cluster {\n"
                 "  address = env 'NOMAD_ADDR', token = secret('nomad', { env = 'NOMAD_TOKEN' }),\n"
                 "}\n" +
                     recipe);
  }
  void write(const std::string& name, const Json& job) const { folder.write(name, job.dump(2)); }
  /// A command that fails until mend().
  std::string failing() const {
    return "test -e " + (folder.path() / "mended").string() +
           " || { echo broken >&2; exit 3; }; sleep 600";
  }
  void mend() const { folder.write("mended", ""); }
  Environment environment() const {
    return {{"NOMAD_ADDR", cluster.address()}, {"NOMAD_TOKEN", kToken}};
  }
  Ran type(const std::vector<std::string>& arguments) const {
    return run_runbook(arguments, folder.path(), environment());
  }

  const NomadCluster cluster;
  const Folder folder;
};

/// The outputs of the last run.
inline Json outputs_of(const NomadProject& project) {
  return Json::parse(project.type({"status", "@last", "--output", "json"}).out).at("outputs");
}

/// Whether a file of the folder has this text.
inline bool holds(const std::filesystem::path& folder, const std::string& text) {
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    if (entry.is_regular_file() && read_file(entry.path()).find(text) != std::string::npos) {
      return true;
    }
  }
  return false;
}

}  // namespace runbook::test
