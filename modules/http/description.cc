#include "modules/http/description.h"

#include <fmt/format.h>

#include "engine/base/secrets/credential_fields.h"
#include "engine/base/secrets/secret_name.h"
#include "engine/base/url.h"
#include "engine/io/http/http_text.h"

namespace runbook::http {
namespace {

constexpr std::size_t kLongestDescribedBody = 200;

std::string described_url(const Call& call) {
  const std::string url = call.text("url");
  std::string text;
  try {
    text = shown_url(url);
  } catch (const Error&) {  // a secret's placeholder is not a valid URL
    text = split_url(url).host;
  }
  const Json query = call.options().value("query", Json::object());
  for (const auto& [name, value] : query.items()) {
    text += fmt::format("{}{}=…", text.find('?') == std::string::npos ? '?' : '&', name);
  }
  return text;
}

bool may_be_credential(const DataField& field) {
  const bool is_url =
      field.value.is_string() && field.value.get<std::string>().find("://") != std::string::npos;
  return is_url || field_suggests_secret(field.name) ||
         (field.key == "value" && names_secret(string_field(field.parent, "key")));
}

std::string described_fields(Json fields) {
  const std::size_t size = fields.dump(-1, ' ', false, Json::error_handler_t::replace).size();
  if (size > kLongestDescribedBody || !fields.is_structured()) {
    return fmt::format("(about {} bytes)", size);
  }
  walk_fields(fields, may_be_credential,
              [](const std::string& /*name*/, Json& value) { value = "(hidden)"; });
  return fields.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace

std::string describe_request(const Call& call, std::string_view method) {
  std::string text = fmt::format("{} {}", method, described_url(call));
  if (call.has("body")) {
    text += fmt::format(" ({} bytes)", call.text("body").size());
  } else if (call.has("json")) {
    text += " " + described_fields(call.options().at("json"));
  } else if (call.has("form")) {
    text += " form " + described_fields(call.options().at("form"));
  }
  return text;
}

}  // namespace runbook::http
