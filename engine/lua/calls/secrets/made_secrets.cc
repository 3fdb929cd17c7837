#include "engine/lua/calls/secrets/made_secrets.h"

#include <fmt/core.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <sstream>
#include <utility>

#include "engine/base/secrets/protected_values.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/secrets/secret_name.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/secret_records.h"
#include "engine/journal/records/short_secret_record.h"
#include "engine/lua/calls/live_call.h"
#include "engine/lua/calls/secrets/kept_fingerprints.h"
#include "engine/lua/calls/secrets/kept_secrets.h"
#include "engine/lua/calls/secrets/secret_fields.h"
#include "engine/lua/calls/secrets/secret_numbers.h"
#include "engine/store/shared_store.h"

namespace runbook::lua {
namespace {

void record_origin(Session& session, const std::string& path, bool is_generated) {
  if (is_generated) {
    session.journal.append(kGeneratedSecret.event(true));
  }
  const StepState* step = session.state().find_step(path);
  if (step != nullptr && step->state == runbook::State::running &&
      (is_generated || !kSecretsWereRead.exists(session.state(), path))) {
    session.journal.append(kSecretsWereRead.event(!is_generated), path);
  }
}

}  // namespace

MadeSecrets::MadeSecrets(Session& session, SourceIndex& sources, std::string file)
    : session_(session),
      sources_(sources),
      file_(file),
      local_file_(file.empty() ? "" : std::move(file) + kLocalSecretsSuffix) {
  SecretVault& vault = session_.vault;
  for (const auto& [name, value] : file_.values()) {
    vault.add_stored(name, value);
  }
  if (session_.journal.shared_store() != nullptr) {  // after a crash, or a move from SQLite
    unlisted_ = file_.values();
    std::erase_if(unlisted_, [](const auto& entry) { return is_protected_name(entry.first); });
    for (const auto& listed : kept_fingerprints(session_.state())) {
      unlisted_.erase(listed.first);
    }
  }
  vault.keep_found = [this](const std::string& name, const std::string& found) {
    return keep_form(name, found);
  };
  if (ProtectedValues* values = session_.journal.protected_values()) {
    values->store = std::bind_front(&MadeSecrets::store_protected, this);
  }
}

MadeSecrets::~MadeSecrets() {
  session_.vault.keep_found = nullptr;
  if (ProtectedValues* values = session_.journal.protected_values()) {
    values->store = nullptr;
  }
}

// Without the team key, the password of a URL is recorded, because a resume needs it.
bool MadeSecrets::store_protected(const std::string& name, const std::string& value) {
  const SharedStore* shared = session_.journal.shared_store();
  if (shared != nullptr && shared->keys().empty()) {
    if (keeps_protected_local_ && !is_login_name(name)) {
      local_file_.set(name, value);
      local_file_.save();
      return true;
    }
    if (!std::exchange(has_warned_, true)) {
      session_.warn("unencrypted_credential",
                    "a value that looks like a credential is recorded in the shared store in plain "
                    "text. To encrypt such values, set RUNBOOK_STATE_KEY");
    }
    return false;
  }
  file_.set(name, value);
  file_.save();
  return true;
}

void MadeSecrets::require_key(const Scope& scope, const std::string& primitive, const Json& options,
                              Effect effect) const {
  const bool is_replayed = session_.settings.replay_only && scope.mode == Mode::act;
  if (is_replayed || !options.contains("keep")) {
    return;
  }
  Json keep = options.at("keep");
  if (effect == Effect::read) {
    take_field_rules(keep);
  }
  if (!keep.is_null()) {
    require_state_key(session_.journal.shared_store(),
                      fmt::format("a secret that {} keeps", primitive));
  }
}

void MadeSecrets::set(const std::string& name, const std::string& value) {
  if (const SharedStore* shared = session_.journal.shared_store()) {
    require_state_key(shared, "a kept secret");
    if (!file_.values().contains(name)) {
      unlisted_[name] = value;
    }
  }
  file_.set(name, value);
}

void MadeSecrets::save() {
  file_.save();
  if (!unlisted_.empty() && session_.state().last > 0) {
    session_.journal.append(kept_fingerprints_event(session_.vault, std::exchange(unlisted_, {})));
  }
}

// No call can announce that its output will contain an encoded secret, and the result of a call
// that has taken effect must be recorded. So without a key the text lasts only for this session.
// The fingerprint in its name keeps a later session from giving that name to another text.
std::string MadeSecrets::keep_form(const std::string& name, const std::string& found) {
  SecretVault& vault = session_.vault;
  const SharedStore* shared = session_.journal.shared_store();
  if (shared != nullptr && shared->keys().empty()) {
    const std::string print = vault.fingerprint(found);
    const std::string unique =
        fmt::format("{} (not kept, {})", name, print.substr(print.size() - 8));
    return vault.placeholder(vault.add_made(unique, found));
  }
  const std::string made = vault.add_made(name, found);
  set(made, found);
  file_.save();  // the caller may be in the middle of recording an event
  return vault.placeholder(made);
}

void MadeSecrets::keep(const std::string& name, const std::string& value) {
  set(name, value);
  save();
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
    save();
    return;
  }
  if (wanted->is_array()) {
    hide_parts(*wanted, options, result);
    return;
  }
  SecretVault& vault = session_.vault;
  for (const KeptSecret& secret : kept_secrets(*wanted, result)) {
    if (records::kSecretFingerprint.exists(session_.state(), secret.name)) {
      vault.declare(secret.name);  // by a step that is finished: its name is not free
    }
    refuse_short_secret(secret.name, secret.value);
    set(vault.add_made(secret.name, secret.value), secret.value);
  }
  if (wanted->is_string() && result.is_object() && result.contains("value")) {
    classify_fields(scalar_fields(vault, result["value"], ""), options);  // decoded from the secret
  }
  save();
}

void MadeSecrets::keep_and_log(LiveCall& call, const std::string& primitive, Json& result) {
  // The record comes first: a crash right after it must not leave a secret that no step has used.
  if (call.options().contains("keep")) {
    record_origin(session_, call.step_path(),
                  !call.intents().empty() || primitive == "crypto.random");
  }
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
  if (records::kSecretFingerprint.exists(session_.state(), name)) {
    vault.declare(name);  // by a finished step, so the name is taken
  }
  const std::string made = vault.add_made(name, value);
  set(made, value);
  file_.save();
  return vault.placeholder(made);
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
  save();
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
    require_state_key(session_.journal.shared_store(), "a kept secret");  // before the vault has it
    set(vault.add_made(name, field.text), field.text);
    if (field.text.size() < kShortestSecret && field_suggests_secret(field.name)) {
      session_.journal.append(records::kShortSecret.event(true, name));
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
  save();
  return result;
}

}  // namespace runbook::lua
