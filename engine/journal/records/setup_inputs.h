#pragma once
// The project files that a recipe has read in `setup`.

#include "engine/base/json.h"
#include "engine/journal/records/record.h"

namespace runbook::records {

struct SetupInput {
  Sequence first_read = 0;
  Json state{};  ///< at the latest read; see file_record()
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SetupInput, first_read, state)

inline constexpr RunRecord<SetupInput> kSetupInput{"later sources", "setup input "};

}  // namespace runbook::records
