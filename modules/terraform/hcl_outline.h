#pragma once
// Splits HCL into attributes and blocks without evaluating it. Terraform has no command that
// reports how a variable is declared, or which value a .tfvars file gives it.

#include <string>
#include <string_view>
#include <vector>

namespace runbook::terraform {

/// An attribute or a block.
struct HclItem {
  std::string name;   ///< the attribute's name, or the block's type
  std::string label;  ///< the block's first label; empty if there is none
  std::string text;   ///< source of the expression, or of the body between the braces
  bool is_block = false;
};

/// Returns the top-level items of a file or a block body, in order. Invalid input is not an error:
/// terraform reports it.
std::vector<HclItem> hcl_items(std::string_view body);

}  // namespace runbook::terraform
