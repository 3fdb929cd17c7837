#pragma once
// A project whose recipe manages units, on this machine or on the host web1.

#include <filesystem>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/fs/file.h"
#include "tests/modules/ssh/hosts.h"

namespace runbook::test {

inline constexpr const char* kHead = R"lua(
local ssh, systemd = require 'ssh', require 'systemd'
local here, there = { user = true }, { user = true, host = ssh.host 'web1' }
local function unit(exec)
  return '[Service]\nExecStart=' .. exec .. '\n[Install]\nWantedBy=default.target\n'
end
)lua";

/// A project, and what its systemctl knows, here or on web1.
class Machine {
 public:
  explicit Machine(std::string place) : place_(std::move(place)) {
    for (const std::filesystem::path& bin : {folder() / "bin", folder() / "bin/on_hosts"}) {
      std::filesystem::copy(SOURCE_FOLDER "/tests/modules/systemd/stand_in", bin,
                            std::filesystem::copy_options::recursive);
    }
    std::filesystem::create_directories(folder() / "run");
  }
  ~Machine() {
    run_program({"sh", "-c", "for group in units/*/group; do kill -- -$(cat $group); done"}, bin());
  }
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;

  void write(const std::string& recipe) const {
    project_.write("r.lua", kHead + ("local place = " + place_ + "\n") + recipe);
  }
  Ran type(const std::vector<std::string>& arguments) const {
    return run_runbook(arguments, project_.path(), environment());
  }
  int start(const std::vector<std::string>& arguments) const {
    return start_runbook(arguments, project_.path(), environment());
  }

  Environment environment() const {
    Environment all = hosts_.environment();
    all["HOME"] = folder().string();
    all["XDG_RUNTIME_DIR"] = (folder() / "run").string();
    all["XDG_CONFIG_HOME"] = "";
    return all;
  }
  const std::filesystem::path& folder() const { return hosts_.folder(); }
  const std::filesystem::path& project() const { return project_.path(); }
  std::filesystem::path bin() const {
    return folder() / (place_ == "here" ? "bin" : "bin/on_hosts");
  }
  /// How often systemctl was asked to do this.
  long asked(const std::string& verb) const {
    std::istringstream all(read_file(bin() / "asked"));
    long count = 0;
    for (std::string line; std::getline(all, line);) {
      count += line.starts_with(verb + " ") ? 1 : 0;
    }
    return count;
  }

 private:
  const std::string place_;
  const Hosts hosts_{Hosts::Kind::folders};
  const Folder project_;
};

}  // namespace runbook::test
