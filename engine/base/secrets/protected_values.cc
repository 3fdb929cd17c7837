#include "engine/base/secrets/protected_values.h"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <sstream>

#include "engine/base/id.h"
#include "engine/base/json_exchange.h"
#include "engine/base/secrets/credential_fields.h"
#include "engine/base/secrets/credential_masker.h"
#include "engine/base/secrets/mask.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/text/utf8.h"

namespace runbook {
namespace {

constexpr std::string_view kProtectedTag = " (protected ";
constexpr std::string_view kPlaceholderStart = "rbsecret-";
constexpr std::string_view kLoginField = "URL password of ";  // and the user name
constexpr const char* kLoginForm = "URL login";  // the field of its whole text and its encodings
constexpr std::size_t kLongestSearched = 1024;

/// Returns whether the value is unlikely to occur by chance, unlike "postgres" or "8080".
bool is_distinctive(std::string_view value) {
  constexpr std::size_t kLongWord = 12;
  const bool is_word = std::ranges::all_of(value, [](unsigned char c) { return std::islower(c); });
  const bool is_number = value.find_first_not_of("0123456789.") == std::string_view::npos;
  return value.size() >= (is_word || is_number ? kLongWord : kShortestSecret);
}

/// Returns whether the field is a setting such as TOKEN_URL or auth.username, or a qualified label.
/// Protecting those would hide hosts and versions throughout the run.
bool is_ordinary_setting(const DataField& field) {
  std::string name = field.name;
  std::ranges::transform(name, name.begin(), [](unsigned char c) { return std::tolower(c); });
  for (const char* suffix :
       {"address",    "database", "endpoint",    "existingsecret", "host", "image",
        "method",     "mode",     "name",        "namespace",      "path", "provider",
        "repository", "tag",      "topologykey", "type",           "uri",  "url",
        "user",       "version"}) {
    if (name.ends_with(suffix)) {
      return true;
    }
  }
  return is_reference_field(field) || name.find('/') != std::string::npos;
}

/// Matches a credential, or a flat list or table of them such as `apiKeys`.
bool holds_credentials(const DataField& field) {
  const Json& value = field.value;
  if (!value.is_string() && !value.is_structured()) {
    return false;
  }
  const std::string text = value.is_string() ? value.get<std::string>() : "";
  return is_credential_field(field.name, text) && !is_ordinary_setting(field) &&
         std::none_of(value.begin(), value.end(), std::mem_fn(&Json::is_structured));
}

}  // namespace

bool is_protected_name(std::string_view name) {
  return name.find(kProtectedTag) != std::string_view::npos;
}

bool is_login_name(std::string_view name) {
  return name.starts_with(kLoginField) || name.substr(0, name.rfind(kProtectedTag)) == kLoginForm;
}

ProtectedValues::ProtectedValues(SecretVault& vault,
                                 const std::map<std::string, std::string>& stored)
    : vault_(vault) {
  for (const auto& [name, value] : stored) {
    if (!is_protected_name(name)) {
      continue;
    }
    const std::string field = name.substr(0, name.rfind(kProtectedTag));
    if (field.starts_with(kLoginField)) {
      const Login login{{field.substr(kLoginField.size()), value}, vault_.declare(name)};
      values_[login.placeholder] = value;
      logins_.emplace(login.parts.text(), login);
      add(kLoginForm, login.parts.text());
    } else {
      add(field, value);
      declare(name, value);
    }
  }
}

bool ProtectedValues::find_in(Json result) {
  bool has_any = false;
  const FieldVisitor search = [&](const std::string& name, const Json& value) {
    if (value.is_string()) {
      has_any |= find_in_text(name, value.get_ref<const std::string&>());
    }
  };
  const FieldVisitor add_all = [&](const std::string& outer, Json& credentials) {
    walk_fields(credentials, is_ordinary_setting, search,
                [&](const std::string& name, const Json& value) {
                  if (value.is_string() && value != kRedacted) {
                    has_any |= add(name.empty() ? outer : name, value.get<std::string>());
                  }
                });
  };
  walk_fields(result, holds_credentials, add_all, search);
  return has_any;
}

// A configuration file is protected line by line, so that the recipe can edit its other lines.
bool ProtectedValues::find_in_text(const std::string& field, const std::string& text) {
  if (text.starts_with('{')) {
    if (std::optional<Json> document = try_parse_json(text)) {
      return find_in(std::move(*document)) && add(field, text);
    }
  }
  if (has_private_key(text)) {
    return add(field, text);
  }
  const std::string masked = mask_credentials(text, kRedacted);
  if (masked == text) {
    return false;
  }
  std::istringstream lines(text);
  std::istringstream masked_lines(masked);
  for (std::string line, shown; std::getline(lines, line) && std::getline(masked_lines, shown);) {
    if (line != shown) {
      line.erase(0, line.find_first_not_of(" \t"));
      add(field, is_distinctive(line) && line.size() <= kLongestSearched ? line : text);
    }
  }
  return true;
}

bool ProtectedValues::add(const std::string& field, const std::string& value) {
  if (value.empty() || vault_.is_placeholder(value)) {
    return false;
  }
  if (!is_distinctive(value)) {
    if (by_field_.emplace(field, value).second) {
      for (const char* separator : {"=", ": ", R"(":")", R"(": ")"}) {  // the field in encoded data
        add(field, field + separator + value);
      }
    }
    return true;
  }
  // The redactor would also match each line of a longer text, including the harmless ones.
  const bool is_one_line = value.find('\n') >= value.size() - 1;
  if (exact_.emplace(value, field).second && is_one_line && value.size() <= kLongestSearched) {
    search_.add(field, value);
  }
  return true;
}

void ProtectedValues::declare(const std::string& name, const std::string& value) {
  const std::string placeholder = vault_.declare(name);
  placeholders_[value] = placeholder;
  values_[placeholder] = value;
}

Json ProtectedValues::protect(Json data) {
  if (empty()) {
    return data;
  }
  walk_scalars(data, [this](const std::string& name, Json& value) {
    if (value.is_string() && name != "$secret" && name != "$bigint" && name != "$blob") {
      protect_logins_in(value.get_ref<std::string&>());
      value = protect_text(name, value.get_ref<const std::string&>());
    }
  });
  return data;
}

void ProtectedValues::add_logins(Json input) {
  for (const UrlLogin& login : url_logins(std::move(input))) {
    const std::string text = login.text();
    if (mask_login && is_utf8(text) && !vault_.is_masked_in(login.password) &&
        logins_.emplace(text, Login{login}).second) {
      add(kLoginForm, text);  // finds its encodings
      mask_login(text);
    }
  }
}

std::vector<std::string> ProtectedValues::logins() const {
  std::vector<std::string> texts;
  for (const auto& entry : logins_) {
    texts.push_back(entry.first);
  }
  return texts;
}

// A password in a query can start with another one, so the longer one comes first.
void ProtectedValues::protect_logins_in(std::string& text) {
  for (auto entry = logins_.rbegin(); entry != logins_.rend(); ++entry) {
    auto& [plain, login] = *entry;
    if (text.find(plain) == std::string::npos) {
      continue;
    }
    if (login.placeholder.empty()) {
      const auto name = store_as(std::string(kLoginField) + login.parts.user, login.parts.password);
      if (!name) {
        continue;
      }
      login.placeholder = vault_.declare(*name);
      values_[login.placeholder] = login.parts.password;
    }
    replace_url_login(text, plain, login.parts.with_password(login.placeholder));
  }
}

Json ProtectedValues::protect_logins(Json data) {
  if (logins_.empty()) {
    return data;
  }
  walk_scalars(data, [this](const std::string& /*name*/, Json& value) {
    if (value.is_string()) {
      protect_logins_in(value.get_ref<std::string&>());
    }
  });
  return data;
}

Json ProtectedValues::restore_logins(Json data) const {
  if (logins_.empty()) {
    return data;
  }
  walk_scalars(data, [this](const std::string& /*name*/, Json& value) {
    for (const auto& [plain, login] : logins_) {
      if (value.is_string() && !login.placeholder.empty()) {
        replace_url_login(value.get_ref<std::string&>(),
                          login.parts.with_password(login.placeholder), plain);
      }
    }
  });
  return data;
}

std::string ProtectedValues::protect_text(const std::string& field, const std::string& text) {
  if (const auto known = exact_.find(text); known != exact_.end()) {
    return placeholder_of(known->second, text);
  }
  if (by_field_.contains({field, text})) {
    return placeholder_of(field, text);
  }
  std::string result;
  std::size_t copied = 0;
  for (const Redactor::Place& place : search_.places(text)) {
    const std::string found = text.substr(place.begin, place.end - place.begin);
    if (is_utf8(found)) {
      result += text.substr(copied, place.begin - copied) + placeholder_of(place.name, found);
      copied = place.end;
    }
  }
  return result + text.substr(copied);
}

// The name is random so that it never gets a second value, even if the secret file is deleted.
std::optional<std::string> ProtectedValues::store_as(const std::string& field,
                                                     const std::string& value) {
  const std::string name = fmt::format("{}{}{:.8})", field, kProtectedTag, new_uuid());
  if (values_.contains(vault_.placeholder(name))) {
    return store_as(field, value);
  }
  return store && store(name, value) ? std::optional(name) : std::nullopt;
}

std::string ProtectedValues::placeholder_of(const std::string& field, const std::string& value) {
  if (!placeholders_.contains(value)) {
    const std::optional<std::string> name = store_as(field, value);
    if (!name) {
      return value;
    }
    declare(*name, value);
  }
  return placeholders_.at(value);
}

Json ProtectedValues::restore(Json data) const {
  if (values_.empty()) {
    return data;
  }
  if (is_protected_name(string_field(data, "$secret"))) {  // recorded by an older version
    data = vault_.from_references(std::move(data));
  }
  if (data.is_string()) {
    return restore_text(data.get<std::string>());
  }
  if (data.is_structured()) {
    for (Json& item : data) {
      item = restore(std::move(item));
    }
  }
  return data;
}

std::string ProtectedValues::restore_text(std::string text) const {
  const std::size_t length = values_.begin()->first.size();
  for (std::size_t at = text.find(kPlaceholderStart); at != std::string::npos;
       at = text.find(kPlaceholderStart, at + 1)) {
    if (const auto known = values_.find(text.substr(at, length)); known != values_.end()) {
      text.replace(at, length, known->second);
    }
  }
  return text;
}

}  // namespace runbook
