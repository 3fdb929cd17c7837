#include "engine/lua/calls/secrets/short_secrets.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <string_view>
#include <utility>

#include "engine/base/secrets/credential_fields.h"
#include "engine/journal/records/short_secret_record.h"
#include "engine/lua/calls/secrets/secret_numbers.h"

namespace runbook::lua {
namespace {

bool continues_word(char before, char after) {
  const auto left = static_cast<unsigned char>(before);
  const auto right = static_cast<unsigned char>(after);
  return (std::isdigit(left) != 0 && std::isdigit(right) != 0) ||
         (std::isalpha(left) != 0 && std::isalpha(right) != 0);
}

std::string replace_short_secrets(const ShortSecrets& secrets, std::string_view text,
                                  bool by_placeholders) {
  std::string result;
  for (std::size_t at = 0; at < text.size();) {
    const auto found = std::ranges::find_if(secrets.entries, [&](const ShortSecrets::Entry& entry) {
      const std::size_t end = at + entry.value.size();
      return text.substr(at).starts_with(entry.value) &&
             (at == 0 || !continues_word(text[at - 1], text[at])) &&
             (end == text.size() || !continues_word(text[end - 1], text[end]));
    });
    if (found == secrets.entries.end()) {
      result += text[at++];
    } else {
      result += by_placeholders ? found->placeholder : "[secret]";
      at += found->value.size();
    }
  }
  return result;
}

}  // namespace

std::string ShortSecrets::mask(std::string text) const {
  return entries.empty() ? std::move(text) : replace_short_secrets(*this, text, false);
}

void ShortSecrets::mask_error(Error& error) const {
  error.message = mask(std::move(error.message));
  walk_scalars(error.detail, [this](const std::string& /*name*/, Json& value) {
    if (value.is_string()) {
      value = mask(value.get<std::string>());
    }
  });
}

void ShortSecrets::conceal_output(Json& result) const {
  if (entries.empty() || !result.contains("stdout")) {
    return;
  }
  const auto conceal = [this](const std::string& /*name*/, Json& value) {
    if (value.is_string()) {
      value = replace_short_secrets(*this, value.get_ref<const std::string&>(), true);
    }
  };
  for (const auto& [name, part] : result.items()) {
    // A `value` that is one string may be the output in base64.
    if (name == "stdout" || name == "stderr" || (name == "value" && part.is_structured())) {
      walk_scalars(part, conceal);
    }
  }
}

ShortSecrets find_short_secrets(const RunState& state, const SecretVault& vault,
                                const Json& options) {
  constexpr std::string_view kStart = "rbsecret-";
  constexpr std::size_t kDigits = 16;
  ShortSecrets secrets;
  if (!vault.has_name_starting_with(kDerivedPrefix)) {
    return secrets;
  }
  Json texts = options;
  walk_scalars(texts, [&](const std::string& /*name*/, Json& value) {
    const std::string_view text =
        value.is_string() ? std::string_view(value.get_ref<const std::string&>()) : "";
    for (std::size_t at = text.find(kStart); at != std::string_view::npos;
         at = text.find(kStart, at + 1)) {
      const std::string placeholder(text.substr(at, kStart.size() + kDigits));
      const std::string name = string_field(vault.to_references(placeholder), "$secret");
      const std::string secret = vault.value(name).value_or("");
      if (!secret.empty() && records::kShortSecret.exists(state, name)) {
        secrets.entries.push_back({secret, placeholder});
      }
    }
  });
  return secrets;
}

}  // namespace runbook::lua
