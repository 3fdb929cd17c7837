#pragma once
// A URL that is not declared with param.url stays plain text, so the recipe and its commands get
// the whole URL. Its password is masked in the journal and the output.

#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/base/secrets/protected_values.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/io/process/program.h"
#include "engine/recipe/parameter_declaration.h"
#include "engine/session/engine_parts.h"

namespace runbook {

/// Masks the passwords of earlier sessions, and those that this session registers later. A test
/// sees its own values unchanged.
inline void mask_url_logins(EngineParts& parts) {
  if (parts.host.answers != nullptr) {
    return;
  }
  ProtectedValues& values = *parts.journal.protected_values();
  values.mask_login = [&parts](const std::string& login) {
    parts.redactor.add(kUrlLoginName, login);
    parts.reaper.mask(kUrlLoginName, login);
  };
  for (const std::string& login : values.logins()) {
    values.mask_login(login);
  }
}

/// Registers the passwords in the values of parameters. A default is part of the recipe's source.
inline void protect_url_logins(Journal& journal, const std::vector<Parameter>& declared,
                               const Json& values) {
  for (const Parameter& parameter : declared) {
    const auto value = values.find(parameter.name);
    if (value != values.end() && *value != parameter.fallback) {
      journal.protected_values()->add_logins(*value);
    }
  }
}

/// Registers the passwords in the variables that commands inherit. Call it after the parameters are
/// read, because the password of a param.url is a secret instead.
inline void protect_inherited_logins(Journal& journal) {
  Environment environment = Environment::inherited();
  for (const char* const* entry = environment.pointers(); *entry != nullptr; ++entry) {
    journal.protected_values()->add_logins(*entry);
  }
}

}  // namespace runbook
