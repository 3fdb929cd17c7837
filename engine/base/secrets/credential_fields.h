#pragma once
// Finds credentials in structured data, as credential_masker.h does in text.

#include <functional>
#include <string>

#include "engine/base/json.h"

namespace runbook {

/// A member of an object, or an element of an array.
struct DataField {
  const Json& parent;
  std::string key;  ///< empty in an array
  /// What the value is called: its key, the variable's name in { name = …, value = … }, or the flag
  /// that precedes it in a list of arguments.
  std::string name;
  const Json& value;
};

using FieldTest = std::function<bool(const DataField& field)>;
using FieldVisitor = std::function<void(const std::string& name, Json& value)>;

/// Calls `on_match` for each field that `matches`, without descending into it, and `on_other` for
/// each remaining scalar. `matches` sees an object before any of its fields are changed.
void walk_fields(Json& data, const FieldTest& matches, const FieldVisitor& on_match,
                 const FieldVisitor& on_other = {});

/// Calls `visit` for each scalar in the data, including null.
void walk_scalars(Json& data, const FieldVisitor& visit);

/// Returns whether the field only refers to something: `secretName`, or the `key` of a toleration.
bool is_reference_field(const DataField& field);

}  // namespace runbook
