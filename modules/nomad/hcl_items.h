#pragma once
// Splits HCL into its attributes and blocks without evaluating it. Nomad reports syntax errors.

#include <string_view>
#include <vector>

namespace runbook::nomad {

/// An attribute (`name = value`) or a block (`name "label" { body }`). Views into the source.
struct HclItem {
  std::string_view name;
  std::string_view label;  ///< the first label of a block, without quotes
  std::string_view body;   ///< of a block, without its braces
  std::string_view text;   ///< the whole item, without the final newline
  bool is_attribute = false;
};

/// Returns the items at the top level of `source`, in order.
std::vector<HclItem> hcl_items(std::string_view source);

}  // namespace runbook::nomad
