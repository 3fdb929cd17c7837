#pragma once
// The parameters and environment variables that steps have used, and the changes of those
// variables. engine/step/values/ writes these records.

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/journal/records/record.h"

namespace runbook {

/// What the code of a step has used, without its nested steps.
struct UsedValues {
  bool has_all_parameters = false;     ///< it has listed or encoded them, or that is unknown
  std::set<std::string> parameters{};  ///< of the run's own recipe
  std::set<std::string> variables{};   ///< each has a record in kInheritedVariable
  /// The parameters that any code of the session had read by then, from which its values may be
  /// derived. It has "*" once they have been listed or encoded.
  std::set<std::string> read_in_session{};

  bool operator==(const UsedValues&) const = default;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(UsedValues, has_all_parameters, parameters, variables,
                                   read_in_session)

struct VariableVersion {
  Sequence since = 0;
  std::string value{};
  bool is_applied = true;  ///< false until a session gets past the check of finished work with it

  bool operator==(const VariableVersion&) const = default;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(VariableVersion, since, value, is_applied)
using VariableVersions = std::vector<VariableVersion>;

namespace records {

/// The key is the event's own sequence. The value describes the steps that get their result in
/// that session until the next such record, so a long loop needs only one.
inline constexpr RunRecord<UsedValues> kStepValues{"later sources", "step values "};
/// What the recipe's calls of `setup` have used, in all sessions.
inline constexpr RunRecord<UsedValues> kSetupValues{"later sources", "setup values"};
/// By name: the values that replace every recorded result of `env`.
inline constexpr RunRecord<VariableVersions> kCorrectedVariable{"later sources", "corrected env "};
/// By name: the fingerprints of a variable that a script or `setup` takes from each session.
inline constexpr RunRecord<VariableVersions> kInheritedVariable{"later sources", "inherited env "};
/// By name: --may-change covers the changes of the variable in this many sessions.
inline constexpr RunRecord<std::uint32_t> kAllowedVariable{"later sources", "allowed env "};

}  // namespace records
}  // namespace runbook
