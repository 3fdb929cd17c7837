#pragma once
// The sizes of a snapshot's committed sources; see engine/files/inputs/source_sizes.h.

#include "engine/base/json.h"
#include "engine/journal/records/record.h"

namespace runbook::records {

/// `sizes` has a string for each directory, with a comma-separated field for each of its committed
/// files in order. A field is empty for a file that is not a source. `absent` maps each missing
/// path to the listed directory that has lacked it.
inline constexpr RunRecord<Json> kSourceSizes{"later sources", "source sizes"};

}  // namespace runbook::records
