// The module: its primitives are declared beside the code they call.

#include "engine/base/embedded.h"
#include "modules/modules.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

// Each stands beside the code that it calls.
Function plan_function();
Function apply_function();
Function destroy_function();  ///< apply.cc
Function connect_function();  ///< read.cc
Function output_function();   ///< read.cc
Function unlock_function();   ///< lock.cc
Function run_function();

}  // namespace runbook::terraform

namespace runbook {

std::span<const EmbeddedFile> terraform_files();  // generated: terraform.lua

Module terraform_module() {
  return {
      .name = "terraform",
      .summary = "Plans, approves and applies infrastructure changes with Terraform or OpenTofu.",
      .functions = {terraform::plan_function(), terraform::apply_function(),
                    terraform::destroy_function(), terraform::connect_function(),
                    terraform::output_function(), terraform::unlock_function(),
                    terraform::run_function()},
      .lua = terraform_files().front().text,
      .tools = {terraform::terraform().program, terraform::tofu().program}};
}

}  // namespace runbook
