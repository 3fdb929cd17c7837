#pragma once
// Takes care of states that an apply could not store. Terraform leaves them in the folder of the
// configuration, or only prints them.

#include "engine/module/module.h"

namespace runbook::terraform {

/// The file in which terraform leaves a state that it cannot store. It holds all secrets of the
/// state, and terraform creates it readable by everyone.
constexpr const char* kErroredState = "errored.tfstate";

/// On destruction, restricts a kErroredState that has appeared since construction to its owner.
class ErroredStateGuard {
 public:
  explicit ErroredStateGuard(const std::filesystem::path& directory);
  ~ErroredStateGuard();
  ErroredStateGuard(const ErroredStateGuard&) = delete;
  ErroredStateGuard& operator=(const ErroredStateGuard&) = delete;

 private:
  std::filesystem::path file_;
  bool existed_;
};

/// Stores the state that an apply of this run has left, if there is one. Without it, the next plan
/// would make everything a second time. Half a state is put aside if terraform was killed, or has
/// printed the whole one. Throws Error(Code::terraform_state_unsaved) for any other half, if the
/// state still cannot be stored, or if it is not of this run. REQUIRES: make_ready().
Task<void> store_unsaved_state(Call& call);

}  // namespace runbook::terraform
