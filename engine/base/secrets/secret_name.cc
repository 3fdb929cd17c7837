#include "engine/base/secrets/secret_name.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <initializer_list>
#include <string>

namespace runbook {
namespace {

/// Returns whether one of the words is a word of the name: of "dbPass" and "DB_PASS", db and pass.
bool has_any_word(std::string_view name, std::initializer_list<std::string_view> words) {
  std::string spaced = " ";
  bool was_lower = false;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalpha(byte) == 0 || (was_lower && std::isupper(byte) != 0)) {
      spaced += ' ';
    }
    if (std::isalpha(byte) != 0) {
      spaced += static_cast<char>(std::tolower(byte));
    }
    was_lower = std::islower(byte) != 0;
  }
  spaced += ' ';
  return std::ranges::any_of(words, [&spaced](std::string_view word) {
    return spaced.find(' ' + std::string(word) + ' ') != std::string::npos;
  });
}

}  // namespace

bool names_secret(std::string_view name) {
  std::string upper(name);
  std::ranges::transform(upper, upper.begin(), [](char c) {
    return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  });
  static constexpr std::array<std::string_view, 8> kWords{
      "SECRET", "TOKEN", "PASSWORD", "PASSWD", "PRIVATE", "CREDENTIAL", "MNEMONIC", "API_KEY"};
  return upper == "KEY" || upper.ends_with("_KEY") ||
         std::ranges::any_of(
             kWords, [&](std::string_view word) { return upper.find(word) != std::string::npos; });
}

bool field_suggests_secret(std::string_view name) {
  return names_secret(name) ||
         has_any_word(name, {"apikey",     "auth", "authorization", "cookie", "cvc",  "cvv",
                             "jwt",        "key",  "keys",          "otp",    "pass", "passcode",
                             "passphrase", "pin",  "pins",          "psk",    "puk",  "pw",
                             "pwd",        "salt", "seed",          "totp"});
}

bool field_suggests_secret_number(std::string_view name) {
  return field_suggests_secret(name) &&
         !has_any_word(
             name,
             {"age",    "at",       "attempts", "bits",     "bytes",      "cost",    "count",
              "days",   "decimals", "digits",   "duration", "expiration", "expires", "expiry",
              "hours",  "index",    "interval", "length",   "lifetime",   "limit",   "max",
              "min",    "minutes",  "ms",       "num",      "period",     "port",    "retries",
              "rounds", "seconds",  "shares",   "size",     "threshold",  "time",    "timeout",
              "ttl",    "type",     "uses",     "version",  "amount",     "id",      "supply"});
}

}  // namespace runbook
