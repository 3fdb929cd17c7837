#include "engine/base/secrets/credential_masker.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <initializer_list>
#include <optional>

#include "engine/base/secrets/secret_name.h"

namespace runbook {
namespace {

constexpr std::string_view kSpacesAndQuotes = " \t\r\"'\\";

/// Returns the first position from `at` that has none of `characters`, or the end of the text.
std::size_t skip_any(std::string_view text, std::size_t at, std::string_view characters) {
  return std::min(text.find_first_not_of(characters, at), text.size());
}

std::string_view key_at(std::string_view text, std::size_t at) {
  text.remove_prefix(at);
  return {text.begin(), std::ranges::find_if_not(text, [](unsigned char c) {
            return std::isalnum(c) != 0 || c == '_' || c == '-';
          })};
}

bool is_same_word(std::string_view word, std::string_view lower_case) {
  return std::ranges::equal(word, lower_case,
                            [](unsigned char a, char b) { return std::tolower(a) == b; });
}

bool is_word_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [word](auto other) { return is_same_word(word, other); });
}

bool has_suffix_among(std::string_view word, std::initializer_list<std::string_view> suffixes) {
  return std::ranges::any_of(suffixes, [word](std::string_view suffix) {
    return is_same_word(word.substr(word.size() - std::min(word.size(), suffix.size())), suffix);
  });
}

/// Returns whether a credential follows this word and a space anywhere in a line.
bool introduces_credential(std::string_view word) {
  return has_suffix_among(word, {"password", "_token", "_secret", "_key"}) ||
         is_word_among(
             word, {"authorization", "bearer", "bindpw", "masterauth", "requirepass", "rootpw"});
}

bool is_credential_key(std::string_view key) {
  return (introduces_credential(key) || field_suggests_secret(key)) &&
         !has_suffix_among(key, {"secretname", "secret_name", "secretref", "keyref"}) &&
         !is_word_among(key, {"proxy_pass", "fastcgi_pass", "grpc_pass", "uwsgi_pass"});
}

/// Returns whether the value at the start of `rest` is a boolean, a quantity or the path of a file.
bool is_harmless_value(std::string_view key, std::string_view rest) {
  const std::size_t begin = skip_any(rest, 0, kSpacesAndQuotes);
  if (rest.substr(begin).starts_with('/')) {
    return has_suffix_among(key, {"file", "path", "dir"});
  }
  const std::string_view value = key_at(rest, begin);
  const std::string_view tail = rest.substr(begin + value.size());
  if (tail.find_first_not_of(" \t\r\"'\\,;})") != std::string_view::npos &&
      !tail.starts_with("</") && !tail.starts_with(" #") && !tail.starts_with(" --")) {
    return false;
  }
  const std::size_t digits = skip_any(value, 0, "0123456789");
  const bool is_quantity = digits > 0 && value.size() <= digits + 2 && field_suggests_secret(key) &&
                           !field_suggests_secret_number(key) && !has_suffix_among(key, {"id"});
  return is_quantity || is_word_among(value, {"true", "false", "yes", "no", "on", "off", "null"});
}

/// Returns whether `rest` starts with the USER:PASSWORD of this flag, as for curl. A URL, a
/// format of `date -u` and Docker's UID:GID have no password.
bool is_user_with_password(std::string_view flag, std::string_view rest) {
  const bool is_short = flag.rfind('-') == 0 && flag.ends_with('u');  // also as in -sSu
  if (!is_short && flag != "--user" && flag != "--proxy-user") {
    return false;
  }
  rest.remove_prefix(skip_any(rest, 0, kSpacesAndQuotes));
  const std::string_view value = rest.substr(0, rest.find_first_of(kSpacesAndQuotes));
  const std::size_t colon = value.find(':');
  return colon != std::string_view::npos && !value.starts_with('+') &&
         !value.substr(colon).starts_with("://") &&
         skip_any(value, 0, "0123456789:") < value.size();
}

/// Returns where the value of the key in [begin, end) starts, if the syntax gives it one.
std::optional<std::size_t> credential_start(std::string_view line, std::size_t begin,
                                            std::size_t end) {
  const std::string_view before = line.substr(0, begin);
  const std::size_t next = skip_any(line, end, " \t\r\"'\\]");
  if (next == line.size()) {
    return std::nullopt;
  }
  if (line[next] == ':' || line[next] == '=' || (line[next] == '>' && before.ends_with('<'))) {
    return next + (line.substr(next).starts_with("=>") ? 2 : 1);
  }
  const std::string_view following = key_at(line, skip_any(line, next, " \t\"'\\,"));
  if (line[begin] == '-' && following.starts_with("--")) {
    return std::nullopt;
  }
  const bool takes_next = line[begin] == '-' || following == "value" || before.ends_with("('") ||
                          before.ends_with("(\"") || before.ends_with('<');
  if (line[next] == ',') {
    return takes_next ? std::optional(next + 1) : std::nullopt;
  }
  const std::size_t space = skip_any(line, end, "\"'\\");
  const bool is_directive =
      skip_any(line, 0, " \t#;") == begin || introduces_credential(line.substr(begin, end - begin));
  const bool has_space = line[space] == ' ' || line[space] == '\t';
  return has_space && (takes_next || is_directive) ? std::optional(space) : std::nullopt;
}

/// A value ends with its line, unless it is a string in JSON and more fields follow.
std::size_t credential_end(std::string_view line, std::size_t key_end, std::size_t begin) {
  if (!line.substr(key_end).starts_with("\":") || !line.substr(begin).starts_with('"')) {
    return line.size();
  }
  std::size_t at = begin + 1;
  while (at < line.size() && line[at] != '"') {
    at += line[at] == '\\' ? 2U : 1U;
  }
  return at + 1 < line.size() && line[at + 1] == ',' ? at + 1 : line.size();
}

struct CredentialSpan {
  std::size_t begin = 0;
  std::size_t end = 0;
};

/// `at` is the position after "://".
std::optional<CredentialSpan> url_password_at(std::string_view line, std::size_t at) {
  const std::size_t colon = line.find_first_of(":/ ", at);
  if (colon == std::string_view::npos || line[colon] != ':') {
    return std::nullopt;
  }
  const std::size_t end = std::min(line.find(' ', colon), line.find('"', line.find('@', colon)));
  const std::size_t sign = line.substr(colon, end - colon).rfind('@');
  if (sign == std::string_view::npos) {
    return std::nullopt;
  }
  return CredentialSpan{colon + 1, colon + sign};
}

/// Returns the credential that belongs to the word at `at`.
std::optional<CredentialSpan> credential_of_word(std::string_view line, std::size_t at,
                                                 bool is_named_credential) {
  const std::string_view key = key_at(line, at);
  const std::size_t end = at + key.size();
  if (line.substr(end).starts_with("://")) {
    return url_password_at(line, end + 3);
  }
  const std::optional<std::size_t> start = credential_start(line, at, end);
  const bool is_its_value =
      is_named_credential && has_suffix_among(key, {"value", "val", "default", "data", "content"});
  const bool is_curl_user = start && is_user_with_password(key, line.substr(*start)) &&
                            line.rfind("curl", at) != std::string_view::npos;
  if (!start || !(is_credential_key(key) || is_its_value || is_curl_user) ||
      is_harmless_value(key, line.substr(*start))) {
    return std::nullopt;
  }
  const std::size_t begin = skip_any(line, *start, " \t");
  return CredentialSpan{begin, credential_end(line, end, begin)};
}

/// Returns the column after the indentation and any list dashes.
std::size_t content_column(std::string_view line) {
  std::size_t at = skip_any(line, 0, " \t\r");
  while (line.substr(at).starts_with("- ")) {
    at = skip_any(line, at + 1, " ");
  }
  return at;
}

/// Returns a line of a list or a continued command without its punctuation.
std::string_view bare_item(std::string_view line) {
  line.remove_prefix(skip_any(line, content_column(line), kSpacesAndQuotes));
  return line.substr(0, line.find_last_not_of(" \t\r\"'\\,") + 1);
}

/// Returns whether the line is like "name: DB_PASSWORD", whose value is on a neighbouring line.
bool names_credential_variable(std::string_view line) {
  const std::size_t at = skip_any(line, content_column(line), "\"<{ ");
  const std::string_view key = key_at(line, at);
  return has_suffix_among(key, {"name"}) && is_credential_key(line.substr(at + key.size()));
}

class CredentialMasker {
 public:
  explicit CredentialMasker(std::string_view marker) : marker_(marker) {}

  std::string mask(std::string_view previous, std::string_view line, std::string_view next) {
    const std::size_t indent = skip_any(line, 0, " \t\r");
    if (indent == line.size()) {
      return std::string(line);
    }
    const std::size_t column = content_column(line);
    if (indent > block_ || (indent == block_ && column > indent)) {
      return std::string(line.substr(0, indent)).append(marker_);
    }
    block_ = std::string_view::npos;
    const std::string_view item = bare_item(previous);
    const std::string_view flag =
        previous.ends_with('\\') ? item.substr(item.rfind(' ') + 1) : item;
    if (column >= content_column(previous) && is_credential_argument(flag, bare_item(line))) {
      block_ = column - (column > indent ? 1 : 0);
      return std::string(line.substr(0, column)).append(marker_);
    }
    return mask_words(line,
                      names_credential_variable(previous) ||
                          (skip_any(next, 0, " \t") == column && names_credential_variable(next)));
  }

 private:
  std::string mask_words(std::string_view line, bool is_named_credential) {
    std::string shown;
    std::size_t copied = 0;
    for (std::size_t at = 0; at < line.size();) {
      const std::size_t length = key_at(line, at).size();
      const auto span =
          length == 0 ? std::nullopt : credential_of_word(line, at, is_named_credential);
      if (!span) {
        at += length == 0 ? separator_length(line.substr(at)) : length;
        continue;
      }
      const bool opens_block = skip_any(line, span->begin, " \t\r|>-+[{") == line.size();
      const std::size_t column = content_column(line);
      if (opens_block || (span->end == line.size() && line.find(' ', column) > at)) {
        block_ = column;
      }
      if (opens_block) {
        break;
      }
      shown.append(line.substr(copied, span->begin - copied)).append(marker_);
      at = copied = span->end;
    }
    return shown.append(line.substr(copied));
  }

  /// The letters of an escaped newline and of the redactor's placeholder are not keys.
  static std::size_t separator_length(std::string_view rest) {
    if (rest.starts_with("[secret ") && rest.find(']') != std::string_view::npos) {
      return rest.find(']');
    }
    return rest.starts_with("\\n") ? 2 : 1;
  }

  std::string_view marker_;
  std::size_t block_ = std::string_view::npos;  ///< lines indented further continue a credential
};

}  // namespace

bool has_private_key(std::string_view text) {
  return text.find("PRIVATE KEY") != std::string_view::npos ||
         text.find("AGE-SECRET-KEY") != std::string_view::npos;
}

std::string replace_url_logins(std::string text, std::string_view replacement) {
  for (std::size_t at = text.find("://"); at != std::string::npos; at = text.find("://", at + 1)) {
    const std::size_t begin = at + 3;
    const std::size_t end = text.find_first_of("/ \t\n\"'", begin);
    const std::size_t sign = text.substr(begin, end - begin).rfind('@');
    if (sign != std::string::npos) {
      text.replace(begin, sign + 1, replacement);
    }
  }
  return text;
}

bool is_credential_field(std::string_view name, std::string_view value) {
  return is_credential_key(name) && !is_harmless_value(name, value);
}

bool is_credential_argument(std::string_view previous, std::string_view argument) {
  return previous.starts_with('-') && previous.find_first_of("= ") == std::string_view::npos &&
         !argument.starts_with("--") &&
         (is_credential_field(previous, argument) || is_user_with_password(previous, argument));
}

std::string mask_credentials(std::string_view text, std::string_view marker) {
  CredentialMasker masker(marker);
  std::string shown;
  std::string_view previous;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    const std::string_view newline = text.substr(line.size(), 1);
    text.remove_prefix(line.size() + newline.size());
    shown.append(masker.mask(previous, line, text.substr(0, text.find('\n')))).append(newline);
    previous = line;
  }
  return shown;
}

}  // namespace runbook
