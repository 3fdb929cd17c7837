#pragma once
// Reads and writes HashiCorp's configuration language, for terraform and nomad.

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

/// An attribute (`name = body`) or a block (`name "label" { body }`). Views into the source.
struct HclItem {
  std::string_view name{};
  std::string_view label{};  ///< the first label of a block, without quotes
  std::string_view body{};
  std::string_view text{};  ///< the whole item, without the final newline
  bool is_attribute = false;
};

/// Returns the top-level items of a file or a block's body, without evaluating them. Invalid input
/// is not an error: the tool reports it.
std::vector<HclItem> hcl_items(std::string_view source);

/// Returns whether the source calls one of these functions. Comments and literal text do not count.
bool hcl_calls_any(std::string_view source, std::initializer_list<std::string_view> functions);

/// Returns a line "name = value" for each variable, sorted by name. Throws as dump_json().
std::string as_hcl(const Json& variables);

}  // namespace runbook
