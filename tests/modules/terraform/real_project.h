#pragma once
// A project with a configuration of terraform, by the real program. Whatever is made writes a line
// into the file `ledger`.

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include <boost/algorithm/string/replace.hpp>

#include "tests/modules/terraform/state_server.h"

namespace runbook::test {

inline constexpr const char* kTwo = R"(
resource "terraform_data" "first" {
  provisioner "local-exec" { command = "echo first >> ledger" }
}
resource "terraform_data" "second" {
  depends_on = [terraform_data.first]
  provisioner "local-exec" { command = "echo second >> ledger" }
}
)";

inline constexpr const char* kPlanned = R"(
local planned = step("plan", function() return infra:plan() end)
local approved = infra:approve(planned)
local done = step("apply", function() return infra:apply(approved) end)
output { planned = planned, done = done }
)";

/// A project with a configuration in infra/, and a recipe with a handle for it.
class Project {
 public:
  explicit Project(const std::string& configuration, const std::string& steps = kPlanned,
                   const std::string& more = "", const std::string& by = "terraform")
      : program(by.substr(0, by.find('-'))), installed_(by), is_oldest_(by == kOldest) {
    if (by != program) {  // an older version, such as terraform-1.5
      std::filesystem::create_directory(folder.path() / "older");
      std::filesystem::create_symlink(real_program(), folder.path() / "older" / program);
      environment["PATH"] = (folder.path() / "older").string() + ":" + environment["PATH"];
    }
    if (is_oldest_) {
      environment.erase("TF_CLI_CONFIG_FILE");  // its providers are beside it
    }
    configure("main.tf", configuration);
    folder.write(
        "r.lua",
        "local terraform = require \"terraform\"\nlocal infra = terraform.workspace { cwd = "
        "\"infra\", create = true, program = \"" +
            program + "\"" + more + " }\n" + steps);
  }
  /// Writes a file of the configuration. Terraform 0.12 has null_resource for terraform_data.
  void configure(const std::string& file, std::string text) const {
    folder.write("infra/" + file,
                 is_oldest_
                     ? boost::replace_all_copy(std::move(text), "terraform_data", "null_resource")
                     : text);
  }
  Ran type(const std::vector<std::string>& arguments) const {
    return run_runbook(arguments, folder.path(), environment);
  }
  Ran approve() const { return type({"run", "r.lua", "--approve", kGate}); }
  /// terraform, or tofu, in the folder of the configuration. By its path: the environment is the
  /// program's, and this machine's PATH need not have one.
  Ran terraform(std::vector<std::string> words) const {
    words.insert(words.begin(), real_program().string());
    return run_program(words, folder.path() / "infra", environment);
  }
  std::string ledger() const { return has("infra/ledger") ? folder.read("infra/ledger") : ""; }
  bool has(const char* file) const { return std::filesystem::exists(folder.path() / file); }
  Json outputs() const {
    return Json::parse(type({"status", "@last", "--output", "json"}).out).at("outputs");
  }

  static constexpr const char* kOldest = "terraform-0.12";
  static constexpr const char* kGate = "approve infrastructure";
  const std::string program;
  const Folder folder;
  Environment environment = terraform_environment();

 private:
  std::filesystem::path real_program() const { return real_cache() / "bin" / installed_; }

  const std::string installed_;
  const bool is_oldest_;
};

}  // namespace runbook::test
