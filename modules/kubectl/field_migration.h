#pragma once
// Predicts what an object's first server-side apply removes. kubectl takes over the fields of
// client-side apply and then applies again, which drops those that the manifest omits. A dry run
// cannot store the new ownership, so its result still has these fields.

#include <string>
#include <vector>

#include "engine/base/json.h"

namespace runbook::kubectl {

struct FieldMigration {
  std::vector<std::string> removed{};  ///< "spec.ports[port=80,protocol=TCP]"
  bool is_incomplete = false;          ///< the annotation may not list all fields

  /// Returns the lines for a plan or a diff; none if no field can be lost.
  std::vector<std::string> notes(const std::string& object_name) const;
};

/// Returns whether client-side apply still manages the object, which must have its managedFields.
bool awaits_field_migration(const Json& live);

/// `live` is null if the object does not exist. Both objects must have their managedFields.
FieldMigration field_migration(const Json& live, const Json& dry_run);

}  // namespace runbook::kubectl
