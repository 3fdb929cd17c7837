#pragma once
// The records with which a run accounts for its work after an edit.

#include <cstddef>
#include <string>
#include <string_view>

#include "engine/journal/records/record.h"

namespace runbook::records {

/// An attempt of the enclosing step has ended without requesting this step.
inline constexpr std::string_view kLeftOutWork = "left out";
/// An operator has said that no step of the recipe replaces this one.
inline constexpr std::string_view kRemovedWork = "removed";

/// One of the above; empty once the recipe has the step again.
inline constexpr ScopedRecord<std::string> kWorkStatus{"later sources", "work status"};
/// A resume has found that the finished step uses other code or values.
inline constexpr ScopedRecord<bool> kWasEdited{"later sources", "was edited"};
/// The number of edits after which a session has accounted for all work.
inline constexpr RunRecord<std::size_t> kAccountedEdits{"later sources", "accounted edits"};
/// By new path: the event at which --same transferred work there.
inline constexpr RunRecord<Sequence> kTransferred{"later sources", "transferred "};

}  // namespace runbook::records
