#pragma once
// The facts that a primitive declares for the replay rules.

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

/// Describes a call whose result is a plan, which a once call applies.
struct PlanTraits {
  std::string_view applied_by{};  ///< the primitive of that call
  std::string_view id_field{};    ///< the field of its result that equals the plan's `id`
  bool (*is_empty)(const Json& plan) = nullptr;
};

struct ReplayTraits {
  // Each of these names an option.
  std::string_view file{};    ///< the only path that the call reads or changes
  std::string_view key{};     ///< the only key of the project state that it reads or changes
  std::string_view source{};  ///< the path that it copies to `file`
  /// The call returns a new directory. In a later attempt it receives that directory as the option
  /// `path`, and empties it.
  bool is_temporary = false;
  /// Function::preview also works outside a dry run. If it finds no change, repeating the call is
  /// not a conflict.
  bool previews_repeat = false;
  PlanTraits plan{};

  /// Returns an ID for each deployment that a finished call has made or rolled back. The result
  /// may come from a mock or an operator, so any field may be missing.
  using Deployments = std::vector<std::string> (*)(const Json& options, const Json& result);
  Deployments deploys = nullptr;
  Deployments rolls_back = nullptr;

  /// The result is one or more objects with `kind`, `name` and `outcome`, such as "configured".
  bool has_outcomes = false;
  bool reads_content = false;     ///< the result is the content of `file`
  bool replaces_content = false;  ///< `file` gets the content of `source`, or the option `content`
};

}  // namespace runbook
