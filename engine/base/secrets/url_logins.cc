#include "engine/base/secrets/url_logins.h"

#include <algorithm>
#include <cctype>
#include <cstddef>

#include "engine/base/secrets/credential_fields.h"
#include "engine/base/url.h"

namespace runbook {
namespace {

constexpr std::string_view kAfterScheme = "://";
constexpr std::string_view kQueryUser = "the query";  // a real user name has no space
constexpr std::string_view kPasswordParameter = "password=";

/// The password is a part of the searched text.
struct FoundLogin {
  std::string_view user, password;
};

/// Returns the character after the leading digits; NUL if there are no digits, or only digits.
char character_after_port(std::string_view text) {
  const std::size_t end = text.find_first_not_of("0123456789");
  return end == 0 || end == std::string_view::npos ? '\0' : text[end];
}

/// Returns the part of a URL after its scheme and before its path. If a colon is not followed by a
/// port, it can only start a password, which then continues past any / to the next @.
std::string_view authority_of(std::string_view url) {
  const std::string_view before_slash = url.substr(0, url.find('/'));
  const std::size_t colon = before_slash.find(':');
  const std::size_t sign = url.find('@');
  if (colon == std::string_view::npos || sign >= std::min(url.find(kAfterScheme), url.find('"'))) {
    return before_slash;
  }
  const auto next = static_cast<unsigned char>(character_after_port(url.substr(colon + 1)));
  const bool has_port = next != 0 && next != '+' && std::isalnum(next) == 0;
  return has_port ? before_slash : url.substr(0, url.find('/', sign));
}

/// Removes the login from the start of `url`, if it has one.
void take_user_login(std::string_view& url, std::vector<FoundLogin>& logins) {
  const std::string_view authority = authority_of(url);
  const std::size_t colon = authority.find_first_of(":?#[");
  const std::size_t sign = authority.rfind('@');
  if (sign == std::string_view::npos || colon >= sign || authority[colon] != ':') {
    return;
  }
  const std::string_view password = authority.substr(colon + 1, sign - colon - 1);
  // Clients such as libpq accept ? and # in a password. After a port, they end the host instead.
  const char next = character_after_port(password);
  if (!password.empty() && next != '?' && next != '#') {
    logins.push_back({authority.substr(0, colon), password});
    url.remove_prefix(sign);
  }
}

/// Consumes `url` up to the next URL in it. Some JDBC drivers separate parameters with semicolons.
void take_query_logins(std::string_view& url, std::vector<FoundLogin>& logins) {
  while (!url.empty() && !url.starts_with(kAfterScheme)) {
    const char separator = url.front();
    url.remove_prefix(1);
    if ((separator == '?' || separator == '&' || separator == ';') &&
        url.starts_with(kPasswordParameter)) {
      url.remove_prefix(kPasswordParameter.size());
      const std::string_view password = take_until(url, separator == ';' ? ";\"" : "&\"");
      if (!password.empty() && password != "[secret") {  // the first word of "[secret NAME]"
        logins.push_back({kQueryUser, password});
      }
    }
  }
}

/// Returns the logins in the order of the text. They do not overlap.
std::vector<FoundLogin> find_logins(std::string_view text) {
  std::vector<FoundLogin> logins;
  for (std::size_t at = text.find(kAfterScheme); at != std::string_view::npos;
       at = text.find(kAfterScheme)) {
    text.remove_prefix(at);
    for (std::string_view url = take_until(text, " \t\r\n"); !url.empty();) {
      url.remove_prefix(kAfterScheme.size());
      take_user_login(url, logins);
      take_query_logins(url, logins);
    }
  }
  return logins;
}

std::string with_masked_passwords(std::string_view text) {
  std::string masked;
  for (const FoundLogin& login : find_logins(text)) {
    const auto begin = static_cast<std::size_t>(login.password.data() - text.data());
    masked.append(text.substr(0, begin)).append(kMaskedPassword);
    text.remove_prefix(begin + login.password.size());
  }
  return masked.append(text);
}

}  // namespace

std::string UrlLogin::with_password(std::string_view other) const {
  return user == kQueryUser ? std::string(kPasswordParameter).append(other)
                            : "://" + user + ":" + std::string(other) + "@";
}

std::vector<UrlLogin> url_logins(Json value) {
  std::vector<UrlLogin> logins;
  walk_scalars(value, [&logins](const std::string& /*name*/, const Json& scalar) {
    if (scalar.is_string()) {
      for (const FoundLogin& login : find_logins(scalar.get_ref<const std::string&>())) {
        logins.push_back({std::string(login.user), std::string(login.password)});
      }
    }
  });
  return logins;
}

Json mask_url_passwords(Json value) {
  walk_scalars(value, [](const std::string& /*name*/, Json& scalar) {
    if (scalar.is_string()) {
      scalar = with_masked_passwords(scalar.get_ref<const std::string&>());
    }
  });
  return value;
}

std::string mask_login_text(std::string_view text) {
  return text.starts_with(kPasswordParameter)
             ? std::string(kPasswordParameter).append(kMaskedPassword)
             : with_masked_passwords(text);
}

void replace_url_login(std::string& text, const std::string& from, const std::string& to) {
  for (std::size_t at = text.find(from); at != std::string::npos;
       at = text.find(from, at + to.size())) {
    text.replace(at, from.size(), to);
  }
}

}  // namespace runbook
