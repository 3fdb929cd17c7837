#include "modules/helm/hiding.h"

#include <algorithm>

#include "engine/base/error.h"
#include "engine/base/formats/yaml_reader.h"
#include "engine/base/hash.h"
#include "modules/kubectl/redaction.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

constexpr std::size_t kShortest = 12;

/// { name = "DB_PASSWORD", value = … }, as containers have it.
bool is_named_beside(const Json& object, const std::string& key) {
  return key == "value" && kubectl::is_credential(kubectl::text_at(object, "/name"));
}

/// `secretName`, and the `key` of a toleration or of a reference: names, no secrets.
bool is_name(const Json& object, const std::string& key) {
  static constexpr std::array<const char*, 4> kBeside{"name", "operator", "effect", "path"};
  return key.ends_with("Name") ||
         (key == "key" &&
          std::ranges::any_of(kBeside, [&](const char* field) { return object.contains(field); }));
}

/// As it is where it is no base64: the cluster refuses it then.
std::string decoded(const std::string& text) {
  try {
    return from_base64(text);
  } catch (const Error&) {
    return text;
  }
}

/// Adds what a document of a manifest holds: an object, those of a List, or nothing.
void add_objects(Json document, std::vector<Json>& objects) {
  if (!document.is_object()) {
    return;
  }
  if (!kubectl::text_at(document, "/kind").ends_with("List") || !document.contains("items")) {
    objects.push_back(std::move(document));
    return;
  }
  for (Json& item : document.at("items")) {
    add_objects(std::move(item), objects);
  }
}

}  // namespace

HiddenSecrets::HiddenSecrets(const std::vector<Json>& objects) {
  for (const Json& object : objects) {
    if (kubectl::text_at(object, "/kind") != "Secret") {
      continue;
    }
    for (const Json& value : kubectl::at_path(object, "/stringData")) {
      add(value.is_string() ? value.get<std::string>() : value.dump());
    }
    for (const Json& value : kubectl::at_path(object, "/data")) {
      add(value.is_string() ? decoded(value.get<std::string>()) : "");
    }
  }
  std::ranges::sort(texts_, std::greater(), &std::string::size);
}

void HiddenSecrets::add(const std::string& plain) {
  if (plain.size() >= kShortest) {
    texts_.push_back(plain);
    texts_.push_back(to_base64(plain));
  }
}

std::string HiddenSecrets::in_text(std::string text) const {
  for (const std::string& secret : texts_) {
    for (std::size_t at = text.find(secret); at != std::string::npos; at = text.find(secret, at)) {
      text.replace(at, secret.size(), kubectl::kRedacted);
    }
  }
  return text;
}

Json HiddenSecrets::in_values(Json values, bool is_secret) const {
  if (!values.is_structured()) {
    return is_secret && !values.is_null() && !values.is_boolean() ? Json(kubectl::kRedacted)
           : values.is_string() ? Json(in_text(values.get<std::string>()))
                                : values;
  }
  const Json whole = values;
  for (auto entry = values.begin(); entry != values.end(); ++entry) {
    const bool is_named = values.is_object() && (kubectl::is_credential(entry.key()) ||
                                                 is_named_beside(whole, entry.key()));
    *entry = in_values(std::move(*entry), is_secret || is_named);
  }
  return values;
}

Json HiddenSecrets::in_object(const Json& object) const {
  return in_fields(kubectl::redacted(object));
}

Json HiddenSecrets::in_fields(Json fields) const {
  if (!fields.is_structured()) {
    return fields.is_string() ? Json(in_text(fields.get<std::string>())) : fields;
  }
  const Json whole = fields;
  for (auto entry = fields.begin(); entry != fields.end(); ++entry) {
    const bool is_hidden = fields.is_object() && entry->is_string() &&
                           (is_named_beside(whole, entry.key()) ||
                            (kubectl::is_credential(entry.key()) && !is_name(whole, entry.key())));
    *entry = is_hidden ? Json(kubectl::kRedacted) : in_fields(std::move(*entry));
  }
  return fields;
}

std::vector<Json> objects_of(const Json& record, bool hooks) {
  std::string text = kubectl::text_at(record, "/manifest");
  for (const Json& hook : hooks ? kubectl::at_path(record, "/hooks") : Json()) {
    text += "\n---\n" + kubectl::text_at(hook, "/manifest");
  }
  std::vector<Json> objects;
  for (Json& document : parse_yaml_documents(text, "the manifest of the release")) {
    add_objects(std::move(document), objects);
  }
  return objects;
}

}  // namespace runbook::helm
