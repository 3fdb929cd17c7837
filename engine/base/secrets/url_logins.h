#pragma once
// Finds the passwords in URLs such as postgres://app:password@db/shop and
// postgres://db/shop?password=password.

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

/// A value that Redactor::add() gets under this name is the text of a UrlLogin. Its password is
/// masked in output, but it is not a secret: Redactor::places() ignores it.
inline constexpr std::string_view kUrlLoginName = "://";
inline constexpr std::string_view kMaskedPassword = "[secret]";

struct UrlLogin {
  std::string user;  ///< "the query" if the password is a parameter of the URL
  std::string password;

  /// Returns "://user:password@", or "password=password".
  std::string text() const { return with_password(password); }
  std::string with_password(std::string_view other) const;
};

/// Returns the logins with a password in all strings of the value.
std::vector<UrlLogin> url_logins(Json value);
/// Returns the value with kMaskedPassword in place of the password of each URL.
Json mask_url_passwords(Json value);
/// Returns the text of a UrlLogin with kMaskedPassword in place of its password.
std::string mask_login_text(std::string_view text);
/// Replaces each occurrence of `from` in the text.
void replace_url_login(std::string& text, const std::string& from, const std::string& to);

}  // namespace runbook
