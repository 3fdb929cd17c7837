#include "engine/lua/calls/made_secrets.h"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>
#include <sstream>
#include <utility>

#include "engine/base/secrets/secret_forms.h"
#include "engine/base/secrets/secret_name.h"
#include "engine/lua/calls/kept_secrets.h"
#include "engine/lua/calls/live_call.h"
#include "engine/lua/calls/secret_fields.h"
#include "engine/lua/calls/secret_numbers.h"

namespace runbook::lua {

MadeSecrets::MadeSecrets(Session& session, SourceIndex& sources, std::string file)
    : session_(session), sources_(sources), file_(std::move(file)) {
  SecretVault& vault = session_.vault;
  for (const auto& [name, value] : file_.values()) {
    vault.add_made(name, value);
  }
  vault.keep_found = [this, &vault](const std::string& name, const std::string& found) {
    const std::string made = vault.add_made(name, found);
    keep(made, found);
    return vault.placeholder(made);
  };
}

MadeSecrets::~MadeSecrets() {
  session_.vault.keep_found = nullptr;
}

void MadeSecrets::keep(const std::string& name, const std::string& value) {
  file_.set(name, value);
  file_.save();
}

void MadeSecrets::keep_produced(const Json& options, Json& result) {
  const auto wanted = options.find("keep");
  if (wanted == options.end()) {
    return;
  }
  Json others = options;
  if (const Json rules = take_field_rules(others["keep"]); !rules.empty()) {
    if (!others["keep"].is_null()) {
      keep_produced(others, result);
    }
    hide_fields(rules, result, [this](const std::string& name, const std::string& value) {
      return placeholder_for(name, value);
    });
    return;
  }
  if (wanted->is_array()) {
    hide_parts(*wanted, options, result);
    return;
  }
  SecretVault& vault = session_.vault;
  for (const KeptSecret& secret : kept_secrets(*wanted, result)) {
    if (session_.state().values.contains(value_key("", "secret", "=" + secret.name))) {
      vault.declare(secret.name);  // by a step that is finished: its name is not free
    }
    refuse_short_secret(secret.name, secret.value);
    file_.set(vault.add_made(secret.name, secret.value), secret.value);
  }
  if (wanted->is_string() && result.is_object() && result.contains("value")) {
    classify_fields(scalar_fields(vault, result["value"], ""), options);  // decoded from the secret
  }
  file_.save();
}

void MadeSecrets::keep_and_log(LiveCall& call, Json& result) {
  keep_produced(call.options(), result);
  if (!call.keeps() || !result.is_object() || call.options().value("quiet", false)) {
    return;
  }
  Json others = call.options().at("keep");
  take_field_rules(others);
  if (others.is_null()) {
    std::istringstream output(result.value("stdout", ""));
    for (std::string line; std::getline(output, line);) {
      call.log(Stream::out, line);
    }
    call.end_log();
  }
}

std::string MadeSecrets::placeholder_for(const std::string& name, const std::string& value) {
  SecretVault& vault = session_.vault;
  if (vault.is_placeholder(value)) {
    return value;
  }
  if (const std::optional<std::string> known = vault.name_of(value)) {
    return vault.placeholder(*known);  // under a second name it would make other calls
  }
  if (session_.state().values.contains(value_key("", "secret", "=" + name))) {
    vault.declare(name);  // by a finished step, so the name is taken
  }
  return vault.keep_found(name, value);
}

void MadeSecrets::hide_parts(const Json& pointers, const Json& options, Json& result) {
  const bool has_value = result.is_object() && result.contains("value");
  Json& value = has_value ? result["value"] : result;
  std::vector<ScalarField> fields;
  for (const Json& pointer : pointers) {
    const std::string text = pointer.get<std::string>();
    if (part_at(value, text) != nullptr) {
      std::ranges::move(scalar_fields(session_.vault, value[Json::json_pointer(text)], text),
                        std::back_inserter(fields));
    }
  }
  classify_fields(fields, options);
  file_.save();
  for (const char* undecoded : {"stdout", "body", "base64"}) {
    if (has_value && result.contains(undecoded)) {
      result[undecoded] = "";
    }
  }
}

// The secret fields first: a field that repeats or contains one of them is secret, too.
void MadeSecrets::classify_fields(const std::vector<ScalarField>& fields, const Json& options) {
  PlainFields rules(session_, sources_, options);
  std::vector<const ScalarField*> secret;
  std::vector<const ScalarField*> candidates;
  for (const ScalarField& field : fields) {
    (rules.may_be_plain(field) ? candidates : secret).push_back(&field);
  }
  for (const ScalarField* field : secret) {
    hide_field(*field);
  }
  for (const ScalarField* field : candidates) {
    if (!rules.confirm(*field)) {
      hide_field(*field);
    }
  }
}

void MadeSecrets::hide_field(const ScalarField& field) {
  SecretVault& vault = session_.vault;
  Json& value = *field.value;
  if (value.is_string() && value != field.text) {
    return;  // two pointers overlap, and it is hidden already
  }
  const std::string name =
      std::string(value.is_number() ? kNumberPrefix : kDerivedPrefix) + field.id;
  if (!vault.value(name)) {
    file_.set(vault.add_made(name, field.text), field.text);
    if (field.text.size() < kShortestSecret && field_suggests_secret(field.name)) {
      session_.notice(fmt::format(
          "the secret field \"{}\" has fewer than {} characters, so it cannot be masked if a "
          "command prints it",
          field.path, kShortestSecret));
    }
  }
  value = vault.placeholder(name);
}

Json MadeSecrets::derive(Json result) {
  for (ScalarField& field : scalar_fields(session_.vault, result, "")) {
    if (field.value->is_string()) {
      field.name.clear();
      hide_field(field);
    }
  }
  file_.save();
  return result;
}

}  // namespace runbook::lua
