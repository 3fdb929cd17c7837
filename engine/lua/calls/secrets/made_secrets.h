#pragma once
// Secrets that come into being in a run: what `keep =` takes out of a result, what is computed from
// other secrets, what is found in a text. The run's secret file has their values, so that a resume
// has them, too.

#include <map>
#include <string>
#include <vector>

#include "engine/base/secrets/secret_file.h"
#include "engine/lua/calls/secrets/plain_fields.h"
#include "engine/step/effect.h"
#include "engine/step/scope.h"
#include "engine/step/session.h"

namespace runbook::lua {

class LiveCall;

class MadeSecrets {
 public:
  /// Gives the session's vault the secrets that are in `file`, and its `keep_found`. An empty
  /// `file`: they are kept in memory only. Session and sources must outlive it. Fails as
  /// read_secret_file() does.
  MadeSecrets(Session& session, SourceIndex& sources, std::string file);
  ~MadeSecrets();
  MadeSecrets(const MadeSecrets&) = delete;
  MadeSecrets& operator=(const MadeSecrets&) = delete;

  /// Throws Error(state_key_missing) if a call is about to keep secrets in a shared store without a
  /// key. Field rules often match nothing, so a read with only those fails when one matches.
  void require_key(const Scope& scope, const std::string& primitive, const Json& options,
                   Effect effect) const;
  /// Keeps a value, in place of one that the name had; if there is a file, it is on the disk when
  /// this returns. The caller gives it to the vault. Fails as write_secret_file() does, and throws
  /// Error(state_key_missing) in a shared store without a key.
  void keep(const std::string& name, const std::string& value);
  /// In a shared store without a key, protected values now stay on this machine, instead of being
  /// recorded in plain text. The passwords of URLs are still recorded.
  void keep_protected_values_local() { keeps_protected_local_ = true; }
  /// Removes these entries from the file. The vault keeps them.
  void erase(const std::vector<std::string>& names) { file_.erase(names); }
  /// Makes secrets of what the option `keep` of a call, if it has one, names in the call's result:
  /// by names, as kept_secrets() says, or by a list of JSON pointers. The texts that a list finds
  /// become placeholders in `result`, and the output they were decoded from is emptied. If `keep`
  /// is one name, texts that were decoded from the output become placeholders. Plain fields
  /// (plain_fields.h) stay as they are. The caller conceals everything else. Throws
  /// Error(secret_missing | secret_too_short), and as keep(). REQUIRES: the call's end is not
  /// recorded yet, since the values must be known before.
  void keep_produced(const Json& options, Json& result);
  /// Calls keep_produced(). If `keep` has only field rules (secret_fields.h), then logs the output,
  /// which was held back until its secrets were known. Records whether the call has generated one.
  void keep_and_log(LiveCall& call, const std::string& primitive, Json& result);
  /// Makes a secret of each text in a result that was computed from secrets, unless it is empty,
  /// and returns the result with their placeholders. Equal texts have the same. Keys and numbers
  /// stay. Fails as keep() does.
  Json derive(Json result);

 private:
  /// Sets a value, which save() makes durable. Throws Error(state_key_missing).
  void set(const std::string& name, const std::string& value);
  /// Writes the file and, in a shared store, the fingerprints (kept_fingerprints.h).
  void save();
  /// Implements ProtectedValues::store.
  bool store_protected(const std::string& name, const std::string& value);
  /// Implements SecretVault::keep_found.
  std::string keep_form(const std::string& name, const std::string& found);
  /// Keeps a value that a field rule has found (secret_fields.h), and returns its placeholder.
  std::string placeholder_for(const std::string& name, const std::string& value);
  /// Hides the secret fields in these parts of the result's value, and drops the undecoded output.
  void hide_parts(const Json& pointers, const Json& options, Json& result);
  void classify_fields(const std::vector<ScalarField>& fields, const Json& options);
  /// Replaces the field by a placeholder. The caller saves the file.
  void hide_field(const ScalarField& field);

  Session& session_;
  SourceIndex& sources_;
  SecretFile file_;
  SecretFile local_file_;  ///< see kLocalSecretsSuffix
  bool keeps_protected_local_ = !local_file_.values().empty();
  bool has_warned_ = false;                      ///< that protected values cannot be stored
  std::map<std::string, std::string> unlisted_;  ///< in a shared store: not in the journal's list
};

}  // namespace runbook::lua
