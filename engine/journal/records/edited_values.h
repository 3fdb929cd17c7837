#pragma once
// The findings of engine/resume/code. They have the names of variables, but never their values.

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"
#include "engine/journal/records/record.h"

namespace runbook {

struct EditedValues {
  Sequence found = 0;
  /// Such as "settings.port", "" for the step's own code, or a quoted list of inserted steps. None
  /// after the edit was reverted.
  std::vector<std::string> names{};
  bool is_allowed = false;  ///< only a parameter of --may-change differs
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(EditedValues, found, names, is_allowed)

/// Follows the list in a name if those steps were not inserted, but reopened by `mark not-done`.
inline constexpr const char* kWithdrawnSuffix = ", which will now run";

inline bool names_inserted_steps(std::string_view name) {
  return name.starts_with('"');
}
/// Returns the first step that had finished before the path, or one above it, was inserted before
/// it; null if it was not inserted.
const StepState* step_after_insertion(const RunState& state, std::string_view path);
/// Returns whether `path` precedes `other` in the recipe, although the run has started it later.
bool is_inserted_before(const RunState& state, std::string_view path, const StepState& other);

namespace records {

inline constexpr ScopedRecord<EditedValues> kEditedValues{"later sources", "edited values"};
/// By the path of an inserted step: the first step that had finished without it.
inline constexpr RunRecord<std::string> kInsertedBefore{"later sources", "inserted "};
/// The warning about all those steps; empty once they are current.
inline constexpr RunRecord<std::string> kEditWarning{"later sources", "values warning"};
/// A fingerprint of the sources and parameters for which a comparison found nothing; else empty.
inline constexpr RunRecord<std::string> kEditsCompared{"later sources", "values compared"};

}  // namespace records
}  // namespace runbook
