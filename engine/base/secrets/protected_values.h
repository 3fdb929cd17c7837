#pragma once
// Credentials in live objects that a recipe reads in plain text, such as `apiKey` in a release's
// values. They are not secrets of the run: only their stored and displayed copies are replaced by
// placeholders. See README.md.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/json.h"
#include "engine/base/secrets/redactor.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/secrets/url_logins.h"

namespace runbook {

/// Returns whether an entry of a run's secret file is a protected value, and not a secret.
bool is_protected_name(std::string_view name);
/// Returns whether such an entry belongs to the password of a URL among the run's inputs.
bool is_login_name(std::string_view name);

class ProtectedValues {
 public:
  /// `stored` is the content of the run's secret file. The vault must outlive this object. It
  /// learns only the names, so that displays can show them.
  ProtectedValues(SecretVault& vault, const std::map<std::string, std::string>& stored);

  /// Durably adds an entry to the secret file. If it returns false, the value stays unprotected.
  std::function<bool(const std::string& name, const std::string& value)> store;

  /// Masks the text of a UrlLogin in the session's output. add_logins() does nothing without it.
  std::function<void(const std::string& login)> mask_login;

  bool empty() const { return exact_.empty() && by_field_.empty(); }
  /// Registers the credentials in a call's result, and returns whether it has any.
  bool find_in(Json result);
  /// Returns the data with placeholders for the registered values. Throws what `store` throws.
  Json protect(Json data);
  /// Reverses protect().
  Json restore(Json data) const;

  /// Registers the passwords of the URLs in an input of the run, such as a parameter.
  void add_logins(Json input);
  /// Returns the text of each registered UrlLogin.
  std::vector<std::string> logins() const;
  /// Like protect() and restore(), but only for those passwords.
  Json protect_logins(Json data);
  Json restore_logins(Json data) const;

 private:
  struct Login {
    UrlLogin parts;
    std::string placeholder{};  ///< of the password; empty until it is stored
  };

  void protect_logins_in(std::string& text);
  std::optional<std::string> store_as(const std::string& field, const std::string& value);
  bool find_in_text(const std::string& field, const std::string& text);
  bool add(const std::string& field, const std::string& value);
  void declare(const std::string& name, const std::string& value);
  std::string protect_text(const std::string& field, const std::string& text);
  std::string placeholder_of(const std::string& field, const std::string& value);
  std::string restore_text(std::string text) const;

  SecretVault& vault_;
  std::map<std::string, std::string> exact_;  ///< distinctive value → field; matches in any field
  Redactor search_;  ///< finds the distinctive values inside other strings, and encoded
  std::set<std::pair<std::string, std::string>> by_field_;  ///< field and value, for common words
  std::map<std::string, std::string> placeholders_;         ///< of the stored values
  std::map<std::string, std::string> values_;               ///< by placeholder
  std::map<std::string, Login> logins_;                     ///< by UrlLogin::text()
};

}  // namespace runbook
