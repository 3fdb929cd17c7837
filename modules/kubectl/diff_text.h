#pragma once
// Makes what kubectl diff prints fit for people and for digests.

#include <map>
#include <string>
#include <string_view>

#include "modules/kubectl/field_migration.h"

namespace runbook::kubectl {

/// Returns the name that `kubectl diff` gives an object: "apps.v1.Deployment.shop.web".
std::string diff_file_name(const Json& object);

/// By diff_file_name().
using MigrationsByFile = std::map<std::string, FieldMigration>;

/// KUBECTL_EXTERNAL_DIFF. It prints whole objects, because a hunk may begin inside a credential.
inline constexpr const char* kWholeObjectDiff = "diff -N -U1000000";

/// Returns the output of kWholeObjectDiff as a deterministic diff that is masked like a plan.
/// The notes of `migrations` follow it.
std::string readable_diff(std::string_view text, const MigrationsByFile& migrations = {});

}  // namespace runbook::kubectl
