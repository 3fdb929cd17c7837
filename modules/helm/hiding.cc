#include "modules/helm/hiding.h"

#include <algorithm>

#include "engine/base/error.h"
#include "engine/base/formats/yaml_reader.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/credential_fields.h"
#include "modules/kubectl/redaction.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

constexpr std::size_t kShortest = 12;

bool is_redacted_value(const DataField& field) {
  return kubectl::is_credential(field.key == "value" ? field.name : field.key);
}

bool is_redacted_in_manifest(const DataField& field) {
  return field.value.is_string() && is_redacted_value(field) && !is_reference_field(field);
}

void redact_strings_and_numbers(const std::string& /*name*/, Json& values) {
  walk_scalars(values, [](const std::string& /*name*/, Json& value) {
    if (value.is_string() || value.is_number()) {
      value = kRedacted;
    }
  });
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
      text.replace(at, secret.size(), kRedacted);
    }
  }
  return text;
}

Json HiddenSecrets::in_values(Json values) const {
  return in_fields(std::move(values), is_redacted_value);
}

Json HiddenSecrets::in_object(const Json& object) const {
  return in_fields(kubectl::redacted(object), is_redacted_in_manifest);
}

Json HiddenSecrets::in_fields(Json fields, const FieldTest& is_redacted) const {
  walk_fields(fields, is_redacted, redact_strings_and_numbers,
              [this](const std::string& /*name*/, Json& value) {
                if (value.is_string()) {
                  value = in_text(value.get<std::string>());
                }
              });
  return fields;
}

std::vector<Json> objects_of(const Json& record, bool hooks) {
  std::string text = kubectl::text_at(record, "/manifest");
  for (const Json& hook : hooks ? kubectl::at_path(record, "/hooks") : Json()) {
    text += "\n---\n" + kubectl::text_at(hook, "/manifest");
  }
  std::vector<Json> objects;
  for (Json& document :
       parse_yaml_documents(text, "the manifest of the release", YamlRules::helm)) {
    add_objects(std::move(document), objects);
  }
  return objects;
}

std::vector<Json> readable_objects(const Json& record) {
  try {
    return objects_of(record);
  } catch (const Error& error) {
    RB_CHECK(error.code == Code::yaml_invalid);
    return {};
  }
}

}  // namespace runbook::helm
