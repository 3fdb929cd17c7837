#pragma once
// The records with which a resume resolves the parameters again.

#include <string>
#include <utility>
#include <vector>

#include "engine/journal/records/record.h"

namespace runbook::records {

/// Each path, and the fingerprint of the content that a step has left in the file, if any.
using FileList = std::vector<std::pair<std::string, std::string>>;

inline constexpr RunRecord<FileList> kParameterFiles{"later sources", "parameter files"};
inline constexpr RunRecord<bool> kKeptChildParameter{"later sources", "kept parameter "};

}  // namespace runbook::records
