#pragma once
// The comparison of two session contexts.

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/journal/records/session_context.h"

namespace runbook {

struct ContextDifference {
  enum class Kind : std::uint8_t { parameter, option, variable, cluster_setting, commit, files };
  Kind kind = Kind::parameter;
  std::string name{};             ///< optional for `commit`, and for `files`, where it is the run
  std::string before{}, after{};  ///< for display
  bool is_unknown = false;        ///< one side is unknown, so the two may be equal
  bool was_set = true, is_set = true;
  std::string file{};  ///< of a variable that is not set: the default file, which has changed

  /// Returns, for example, "the environment variable PGHOST was db1 and is now db2".
  Sentence sentence() const;
};

/// Compares the members that are set in both contexts.
std::vector<ContextDifference> context_differences(const SessionContext& before,
                                                   const SessionContext& after);

}  // namespace runbook
