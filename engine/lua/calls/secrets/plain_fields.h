#pragma once
// Decides which fields of a structured secret, such as a sops file, are not secret. Masking a host
// name would replace it in every later result, and make it unequal to the recipe's own string.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/lua/source.h"
#include "engine/step/session.h"

namespace runbook::lua {

/// A string or number inside a structured secret.
struct ScalarField {
  Json* value = nullptr;
  std::string pointer;  ///< JSON pointer from the result's value
  std::string name;     ///< the nearest key; empty if there is none inside the secret
  std::string path;     ///< all keys inside the secret: "database.host"
  std::string text;     ///< the value; of a number its digits
  std::string id;       ///< identifies the value without revealing it
};

/// Returns the id of a value: the same in all sessions of a run.
std::string value_id(const SecretVault& vault, const std::string& text);

/// Returns the fields of `part`, which is at `pointer` in a result, that may be secret: non-empty
/// strings, and numbers whose name suggests a secret.
std::vector<ScalarField> scalar_fields(const SecretVault& vault, Json& part,
                                       const std::string& pointer);

/// The rules for the result of one call.
class PlainFields {
 public:
  /// Reads the call's options `plain` and `unencrypted`. Session and sources must outlive it.
  PlainFields(Session& session, SourceIndex& sources, const Json& options);

  /// Returns false if the field is secret, whatever else the run knows.
  bool may_be_plain(const ScalarField& field);
  /// Returns true, and records that for the rest of the run, unless the value is or contains a
  /// secret already. REQUIRES: may_be_plain().
  bool confirm(const ScalarField& field);

 private:
  bool is_listed(const ScalarField& field) const;
  bool is_in_recipe(const std::string& text);

  Session& session_;
  SourceIndex& sources_;
  std::vector<std::string> listed_;
  std::set<std::string> unencrypted_;
  std::optional<std::string> parameters_;  ///< the text of the non-secret ones
};

/// Tells the operator, once for each secret of the run, that the value of a field was found in a
/// result of `step` and will be replaced. Secrets that `given` contains are expected there.
void report_replaced_fields(Session& session, const std::string& step, const Json& result,
                            const Json& given = {});

}  // namespace runbook::lua
