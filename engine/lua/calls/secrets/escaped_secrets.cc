#include "engine/lua/calls/secrets/escaped_secrets.h"

#include <string>
#include <string_view>

#include "engine/base/error.h"

namespace runbook::lua {
namespace {

/// A character for private use, which nothing escapes. The value of a secret is written as
/// MARK placeholder MARK value MARK: so it is found again, however it was escaped meanwhile.
constexpr std::string_view kMark = "\xF3\xB0\x80\x80";

/// Returns the text with marked values in place of placeholders.
std::string mark_values(const SecretVault& vault, std::string text) {
  const std::size_t size = vault.placeholder("").size();
  for (std::size_t at = 0; (at = text.find("rbsecret-", at)) != std::string::npos;) {
    const std::string placeholder = text.substr(at, size);
    if (!vault.is_placeholder(placeholder)) {
      ++at;
      continue;
    }
    const std::string mark(kMark);
    const std::string marked = mark + placeholder + mark + vault.reveal(placeholder) + mark;
    text.replace(at, size, marked);
    at += marked.size();
  }
  return text;
}

/// Returns the placeholder of what has become of a secret's value: its own if it is unchanged, that
/// of a secret with this value, or a new one.
std::string placeholder_of(const SecretVault& vault, const std::string& secret,
                           const std::string& found) {
  if (vault.reveal(secret) == found) {
    return secret;
  }
  if (const std::optional<std::string> name = vault.name_of(found)) {
    return vault.placeholder(*name);
  }
  return vault.keep_found(vault.to_references(secret).front().get<std::string>(), found);
}

/// Returns the text with placeholders in place of marked values. Throws Error if one was cut in
/// two.
std::string hide_marked(const SecretVault& vault, std::string text) {
  for (std::size_t at = 0; (at = text.find(kMark, at)) != std::string::npos;) {
    const std::size_t secret = at + kMark.size();
    const std::size_t middle = text.find(kMark, secret);
    const std::size_t end =
        middle == std::string::npos ? middle : text.find(kMark, middle + kMark.size());
    if (end == std::string::npos) {
      refuse(Code::secret_missing, "a secret's placeholder was truncated");
    }
    const std::size_t value = middle + kMark.size();
    const std::string placeholder = placeholder_of(vault, text.substr(secret, middle - secret),
                                                   text.substr(value, end - value));
    text.replace(at, end + kMark.size() - at, placeholder);
    at += placeholder.size();
  }
  return text;
}

}  // namespace

// Mostly nothing has to be escaped, and the text around the placeholders is right as it is.
Json compute_around_secrets(const SecretVault& vault, const Json& options,
                            const std::function<Json(const Json& options)>& compute) {
  Json around = compute(options);
  try {
    const Json revealed = vault.reveal(options);
    const bool has_marks =
        revealed.dump(-1, ' ', false, Json::error_handler_t::replace).find(kMark) !=
        std::string::npos;
    if (has_marks || vault.reveal(around) == compute(revealed)) {
      return around;
    }
    const Json marked = change_strings(
        options, [&](std::string_view text) { return mark_values(vault, std::string(text)); });
    return change_strings(compute(marked), [&](std::string_view text) {
      return hide_marked(vault, std::string(text));
    });
  } catch (const Error&) {  // a secret without a value yet, or one that would break the text
    return around;
  }
}

}  // namespace runbook::lua
