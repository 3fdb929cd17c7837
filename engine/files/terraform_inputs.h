#pragma once
// The files that Terraform and OpenTofu load automatically. Git often ignores some of them.

#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <string>

namespace runbook {

/// Patterns of file names, in which a wildcard does not match a leading period.
inline constexpr std::array kTerraformInputs{"*.tf",
                                             "*.tf.json",
                                             "*.tofu",
                                             "*.tofu.json",
                                             "terraform.tfvars",
                                             "terraform.tfvars.json",
                                             "*.auto.tfvars",
                                             "*.auto.tfvars.json",
                                             ".auto.tfvars",
                                             ".auto.tfvars.json",
                                             ".*.auto.tfvars",
                                             ".*.auto.tfvars.json"};

inline bool is_terraform_input(const std::string& path) {
  const std::string name = path.substr(path.rfind('/') + 1);
  return std::ranges::any_of(kTerraformInputs, [&name](const char* pattern) {
    return fnmatch(pattern, name.c_str(), FNM_PERIOD) == 0;
  });
}

/// Returns whether this is where they save a state that the backend has rejected. They never load
/// it.
inline bool is_terraform_errored_state(const std::string& path) {
  return path.substr(path.rfind('/') + 1) == "errored.tfstate";
}

}  // namespace runbook
