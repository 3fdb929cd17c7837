#pragma once
// The options by which a recipe decides what a resume does with a finished step after a change.

#include <string>
#include <string_view>

#include "engine/base/json.h"
#include "engine/base/path.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/record.h"

namespace runbook {

/// The options that one step or loop sets itself. An empty string means that it has none.
struct ChangeOptions {
  std::string on_change{};
  std::string on_replay{};  ///< only after an edit; StepUsage has the value with which it ran
  bool idempotent = false;

  bool operator==(const ChangeOptions&) const = default;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ChangeOptions, on_change, on_replay, idempotent)

namespace records {

/// By the path of a step or loop. The header has the empty path. A resume updates them after an
/// edit, so they describe the present recipe.
inline constexpr RunRecord<ChangeOptions> kChangeOptions{"later sources", "change options "};

}  // namespace records

struct InheritedOption {
  std::string value{};
  std::string_view path{};  ///< of the step or loop that sets it
};

/// Returns the option that applies to a step. A called recipe does not inherit it.
inline InheritedOption inherited_option(const RunState& state, std::string_view path,
                                        std::string ChangeOptions::*option) {
  for (;; path = parent_path(path)) {
    const ChangeOptions own = records::kChangeOptions.find(state, path).value_or(ChangeOptions());
    if (!(own.*option).empty()) {
      return {own.*option, path};
    }
    if (path.empty() || records::kChildCall.exists(state, path)) {
      return {};
    }
  }
}

/// Returns the path under which a step's own options are recorded.
inline std::string_view path_of_options(std::string_view path, Kind kind) {
  return kind == Kind::item ? parent_path(path) : path;
}

}  // namespace runbook
