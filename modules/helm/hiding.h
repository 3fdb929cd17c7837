#pragma once
// Hides the secrets of a release. Its values, manifests and notes have them in plain text.

#include <vector>

#include "engine/base/json.h"
#include "engine/base/secrets/credential_fields.h"

namespace runbook::helm {

/// The secrets of one release, which hide themselves in what is shown.
class HiddenSecrets {
 public:
  /// Takes the objects of the chart. The values of its Secrets are hidden wherever they stand, even
  /// within other text. Values of less than 12 characters are not, since they are parts of other
  /// words.
  explicit HiddenSecrets(const std::vector<Json>& objects);

  /// Returns the text without secrets.
  std::string in_text(std::string text) const;
  /// Returns the values without secrets, and without texts and numbers below a key such as
  /// `password`.
  Json in_values(Json values) const;
  /// Returns an object of a manifest without secrets, the data of Secrets, and credentials in
  /// ConfigMaps, variables and fields.
  Json in_object(const Json& object) const;

 private:
  /// Adds a value to what is hidden, also in base64, unless it is too short.
  void add(const std::string& plain);
  /// Returns the fields without secrets, and with the matching fields redacted.
  Json in_fields(Json fields, const FieldTest& is_redacted) const;

  std::vector<std::string> texts_;
};

/// Returns the objects in the manifest of a record, those of a List one by
/// one, and with `hooks` those of its hooks, too. Returns none if the record
/// is null. Throws Error(Code::yaml_invalid).
std::vector<Json> objects_of(const Json& record, bool hooks = false);
/// Returns the objects in the manifest, or none if helm has accepted text that is not strict YAML.
std::vector<Json> readable_objects(const Json& record);

}  // namespace runbook::helm
