#include "engine/base/secrets/url_logins.h"

#include <cstddef>

#include "engine/base/secrets/credential_fields.h"
#include "engine/base/url.h"

namespace runbook {
namespace {

/// Clients such as libpq accept ? and # in a password. After a port, they end the host instead.
bool starts_with_port(std::string_view text) {
  const std::size_t end = text.find_first_not_of("0123456789");
  return end != 0 && end != std::string_view::npos && (text[end] == '?' || text[end] == '#');
}

void append_url_logins(std::string_view text, std::vector<UrlLogin>& logins) {
  constexpr std::string_view kStart = "://";
  for (std::size_t at = text.find(kStart); at != std::string_view::npos; at = text.find(kStart)) {
    text.remove_prefix(at + kStart.size());
    std::string_view rest = text;
    const std::string_view authority = take_until(rest, "/ \t\r\n");
    const std::size_t colon = authority.find_first_of(":?#[");
    const std::size_t sign = authority.rfind('@');
    if (sign == std::string_view::npos || colon >= sign || authority[colon] != ':') {
      continue;
    }
    const std::string_view password = authority.substr(colon + 1, sign - colon - 1);
    if (!password.empty() && !starts_with_port(password)) {
      logins.push_back({std::string(authority.substr(0, colon)), std::string(password)});
    }
  }
}

}  // namespace

std::vector<UrlLogin> url_logins(Json value) {
  std::vector<UrlLogin> logins;
  walk_scalars(value, [&logins](const std::string& /*name*/, const Json& scalar) {
    if (scalar.is_string()) {
      append_url_logins(scalar.get_ref<const std::string&>(), logins);
    }
  });
  return logins;
}

Json mask_url_passwords(Json value) {
  walk_scalars(value, [](const std::string& /*name*/, Json& scalar) {
    for (const UrlLogin& login : url_logins(scalar)) {
      replace_url_login(scalar.get_ref<std::string&>(), login.text(),
                        login.with_password(kMaskedPassword));
    }
  });
  return value;
}

void replace_url_login(std::string& text, const std::string& from, const std::string& to) {
  for (std::size_t at = text.find(from); at != std::string::npos;
       at = text.find(from, at + to.size())) {
    text.replace(at, from.size(), to);
  }
}

}  // namespace runbook
