#include "engine/lua/made_secrets.h"

#include <sstream>
#include <utility>

#include "engine/base/hash.h"
#include "engine/base/secret_forms.h"
#include "engine/lua/kept_secrets.h"
#include "engine/lua/live_call.h"
#include "engine/lua/secret_fields.h"

namespace runbook::lua {

MadeSecrets::MadeSecrets(Session& session, std::string file)
    : session_(session), file_(std::move(file)) {
  if (!file_.empty()) {
    kept_ = read_secret_file(file_);
  }
  SecretVault& vault = session_.vault;
  for (const auto& [name, value] : kept_) {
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
  kept_[name] = value;
  if (!file_.empty()) {
    write_secret_file(file_, kept_);
  }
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
    hide_parts(*wanted, result);
    return;
  }
  SecretVault& vault = session_.vault;
  for (const KeptSecret& secret : kept_secrets(*wanted, result)) {
    if (session_.state().values.contains(value_key("", "secret", "=" + secret.name))) {
      vault.declare(secret.name);  // by a step that is finished: its name is not free
    }
    refuse_short_secret(secret.name, secret.value);
    keep(vault.add_made(secret.name, secret.value), secret.value);
  }
  if (wanted->is_string() && result.is_object() && result.contains("value")) {
    result["value"] = derive(std::move(result["value"]));  // what was decoded of the secret text
  }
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
  if (session_.state().values.contains(value_key("", "secret", "=" + name))) {
    vault.declare(name);  // by a finished step, so the name is taken
  }
  return vault.keep_found(name, value);
}

void MadeSecrets::hide_parts(const Json& pointers, Json& result) {
  const bool has_value = result.is_object() && result.contains("value");
  Json& value = has_value ? result["value"] : result;
  for (const Json& pointer : pointers) {
    const std::string text = pointer.get<std::string>();
    if (const Json* part = part_at(value, text)) {
      value[Json::json_pointer(text)] = derive(*part);
    }
  }
  for (const char* undecoded : {"stdout", "body", "base64"}) {
    if (has_value && result.contains(undecoded)) {
      result[undecoded] = "";
    }
  }
}

Json MadeSecrets::derive(Json result) {
  if (result.is_string()) {
    SecretVault& vault = session_.vault;
    const std::string value = result.get<std::string>();
    if (value.empty()) {
      return result;  // it hides nothing
    }
    const std::string name = "derived-" + to_hex(sha256(vault.fingerprint(value))).substr(0, 12);
    if (!vault.value(name)) {
      keep(vault.add_made(name, value), value);
    }
    return vault.placeholder(name);
  }
  if (result.is_structured()) {  // a number is a range, too, of itself
    for (Json& part : result) {
      part = derive(std::move(part));
    }
  }
  return result;
}

}  // namespace runbook::lua
