#include "engine/base/secrets/secret_forms.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/formats/hcl_text.h"
#include "engine/base/formats/yaml_writer.h"
#include "engine/base/json.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/unescaped_text.h"
#include "engine/base/text/ansi_c_quoting.h"
#include "engine/base/text/utf8.h"

namespace runbook {

namespace {

constexpr std::size_t kNone = std::string_view::npos;

bool is_alphanumeric(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

std::string in_case(std::string text, bool upper) {
  for (char& c : text) {
    if (upper && c >= 'a' && c <= 'z') {
      c = static_cast<char>(c - 'a' + 'A');
    } else if (!upper && c >= 'A' && c <= 'Z') {
      c = static_cast<char>(c - 'A' + 'a');
    }
  }
  return text;
}

std::string replace_each(std::string_view text, char what, std::string_view with) {
  std::string result;
  for (const char c : text) {
    result.append(c == what ? with : std::string_view(&c, 1));
  }
  return result;
}

std::string with_backslash_before(std::string_view text, std::string_view which) {
  std::string result;
  for (const char c : text) {
    if (which.find(c) != std::string_view::npos) {
      result += '\\';
    }
    result += c;
  }
  return result;
}

void add_percent(std::set<std::string>& forms, std::string_view value) {
  // RFC 3986, encodeURIComponent and encodeURI differ in what they leave as it is.
  for (const std::string_view kept : {"-._~", "-._~!*'()", "-._~!*'();,/?:@&=+$#"}) {
    std::string upper;
    std::string lower;
    for (const char c : value) {
      if (is_alphanumeric(c) || kept.find(c) != std::string_view::npos) {
        upper += c;
        lower += c;
      } else {
        upper += fmt::format("%{:02X}", static_cast<unsigned char>(c));
        lower += fmt::format("%{:02x}", static_cast<unsigned char>(c));
      }
    }
    for (const std::string& form : {upper, lower}) {
      forms.insert(form);
      std::string plus = form;
      for (auto at = plus.find("%20"); at != std::string::npos; at = plus.find("%20", at)) {
        plus.replace(at, 3, "+");
      }
      forms.insert(plus);
    }
  }
}

std::string json_escaped(std::string_view value, bool ascii) {
  const std::string quoted = Json(value).dump(-1, ' ', ascii, Json::error_handler_t::replace);
  return quoted.substr(1, quoted.size() - 2);
}

void add_json(std::set<std::string>& forms, std::string_view value) {
  for (const bool ascii : {false, true}) {
    const std::string once = json_escaped(value, ascii);
    forms.insert(once);
    forms.insert(json_escaped(once, ascii));                    // JSON in a string of JSON
    forms.insert(replace_each(once, '/', "\\/"));               // PHP and others
    std::string for_html = replace_each(once, '<', "\\u003c");  // Go
    for_html = replace_each(for_html, '>', "\\u003e");
    forms.insert(replace_each(for_html, '&', "\\u0026"));
  }
}

/// As runbook writes variables for terraform and nomad. Their JSON diagnostics quote the line.
void add_hcl(std::set<std::string>& forms, std::string_view value) {
  const std::string hcl = hcl_from_json(json_escaped(value, false));
  if (hcl != value) {
    forms.insert(hcl);
    add_json(forms, hcl);
  }
}

void add_yaml(std::set<std::string>& forms, std::string_view value) {
  if (!is_utf8(value)) {
    return;
  }
  const std::string line = dump_yaml(Json(value));
  if (line.starts_with('"')) {
    forms.insert(line.substr(1, line.rfind('"') - 1));
  }
}

/// Unit files double % and, in command lines, $. Compose files double $.
void add_unit_file(std::set<std::string>& forms, std::string_view value) {
  for (const std::string& text : {std::string(value), with_backslash_before(value, "\"\\")}) {
    const std::string percent = replace_each(text, '%', "%%");
    forms.insert({percent, replace_each(percent, '$', "$$"), replace_each(text, '$', "$$")});
  }
}

/// As handles.shell_line quotes for any shell: a backslash is written outside the quotes, too.
std::string quoted_for_any_shell(std::string_view value) {
  std::string text;
  for (const char c : value) {
    if (c == '\'' || c == '\\') {
      text += {'\'', '\\', c, '\''};
    } else {
      text += c;
    }
  }
  return text;
}

/// Removes the first character from the text, and returns it. REQUIRES: UTF-8, and not empty.
std::uint32_t take_code_point(std::string_view& text) {
  const auto lead = static_cast<unsigned char>(text.front());
  const auto length = static_cast<std::size_t>(std::max(std::countl_one(lead), 1));
  std::uint32_t character = length == 1 ? lead : lead & (0x7FU >> length);
  for (const char next : text.substr(1, length - 1)) {
    character = character << 6U | (static_cast<unsigned char>(next) & 0x3FU);
  }
  text.remove_prefix(length);
  return character;
}

/// Escapes a character as PyYAML does between double quotes.
std::string pyyaml_escaped(std::uint32_t character) {
  constexpr std::array<std::pair<std::uint32_t, char>, 8> kNamed = {{{0, '0'},
                                                                     {0x1B, 'e'},
                                                                     {'"', '"'},
                                                                     {'\\', '\\'},
                                                                     {0x85, 'N'},
                                                                     {0xA0, '_'},
                                                                     {0x2028, 'L'},
                                                                     {0x2029, 'P'}}};
  char letter = control_letter(character);
  for (const auto& [named, name] : kNamed) {
    letter = named == character ? name : letter;
  }
  if (letter != '\0') {
    return {'\\', letter};
  }
  if (character >= ' ' && character < 0x7F) {
    return {static_cast<char>(character)};
  }
  return character <= 0xFF     ? fmt::format("\\x{:02X}", character)
         : character <= 0xFFFF ? fmt::format("\\u{:04X}", character)
                               : fmt::format("\\U{:08X}", character);
}

/// Also adds the form as unescape() reads it, which is not always the value. That matches if a tool
/// escapes other characters, depending on the locale, or folds the line.
void add_escaped(std::set<std::string>& forms, const std::string& form) {
  forms.insert(form);
  if (std::string read = unescape(form, true).text; read.size() >= kShortestSecret) {
    forms.insert(std::move(read));
  }
}

void add_pyyaml(std::set<std::string>& forms, std::string_view value) {
  if (!is_utf8(value)) {
    return;
  }
  std::string escaped;
  while (!value.empty()) {
    escaped += pyyaml_escaped(take_code_point(value));
  }
  if (escaped.find('\\') != kNone) {
    add_escaped(forms, escaped);
  }
}

void add_ansi_c(std::set<std::string>& forms, std::string_view value) {
  for (const bool is_c_locale : {false, true}) {
    if (const std::string once = ansi_c_quoted(value, is_c_locale); once != value) {
      add_escaped(forms, once);
      add_escaped(forms, replace_each(once, '\'', R"('\'')"));  // set -x of printf %q
    }
  }
}

void add_shell(std::set<std::string>& forms, std::string_view value) {
  // Twice: a quoted command is quoted again for ssh or sudo.
  for (const std::string& once :
       {replace_each(value, '\'', R"('\'')"), quoted_for_any_shell(value)}) {
    forms.insert({once, replace_each(once, '\'', R"('\'')"), quoted_for_any_shell(once),
                  ansi_c_quoted(once, false)});
  }
  forms.insert(replace_each(value, '\'', R"('"'"')"));
  forms.insert(replace_each(value, '\'', R"(\')"));
  forms.insert(replace_each(value, '\'', "''"));   // YAML, SQL
  forms.insert(replace_each(value, '"', "\"\""));  // CSV
  forms.insert(with_backslash_before(value, "\"\\$`"));
  const std::string by_printf = with_backslash_before(value, " !\"#$&'()*,;<=>?[\\]^`{|}~");
  forms.insert({by_printf, replace_each(by_printf, '\'', R"('\'')")});  // %q, also under set -x
}

/// The characters of base64 that depend on `value` alone when `before` bytes precede it and unknown
/// ones follow.
std::string aligned_base64(std::string_view value, std::size_t before) {
  const std::string text = to_base64(std::string(before, '\0') + std::string(value));
  const std::size_t begin = before == 0 ? 0 : before + 1;
  const std::size_t end = (before + value.size()) * 8 / 6;
  return text.substr(begin, end - begin);
}

/// The same where nothing follows: with the last character, and without padding.
std::string last_base64(std::string_view value, std::size_t before) {
  const std::string text = to_base64(std::string(before, '\0') + std::string(value));
  const std::size_t begin = before == 0 ? 0 : before + 1;
  return text.substr(begin, text.find('=') - begin);
}

void add_base64(std::set<std::string>& forms, std::string_view value) {
  const auto insert = [&forms](const std::string& text) {
    forms.insert(text);
    forms.insert(replace_each(replace_each(text, '+', "-"), '/', "_"));
  };
  for (const std::size_t before : {0U, 1U, 2U}) {
    insert(aligned_base64(value, before));
    // Where nothing follows, the last character and the padding go too.
    const std::string ending = to_base64(std::string(before, '\0') + std::string(value));
    insert(ending.substr(before == 0 ? 0 : before + 1));
    insert(last_base64(value, before));
  }
  // base64(1) breaks lines at 76, PEM at 64.
  const std::string whole = to_base64(value);
  for (const std::size_t width : {64U, 76U}) {
    for (std::size_t at = 0; whole.size() > width && at < whole.size(); at += width) {
      if (whole.size() - at >= kShortestSecret) {
        insert(whole.substr(at, width));
      }
    }
  }
}

std::string_view without_0x(std::string_view value) {
  return value.starts_with("0x") || value.starts_with("0X") ? value.substr(2) : value;
}

void add_hex(std::set<std::string>& forms, std::string_view value) {
  for (const bool upper : {false, true}) {
    const std::string hex = in_case(to_hex(value), upper);
    forms.insert(hex);
    forms.insert("0x" + hex);
  }
  // A value that is hex itself (a private key) is printed in either case, with or without 0x.
  const std::string_view digits = without_0x(value);
  if (digits.size() >= kShortestSecret && std::ranges::all_of(digits, is_hex_digit)) {
    forms.insert(std::string(digits));
    for (const bool upper : {false, true}) {
      forms.insert(in_case(std::string(digits), upper));
      forms.insert("0x" + in_case(std::string(digits), upper));
    }
  }
}

void add_textual(std::set<std::string>& forms, std::string_view value) {
  forms.insert(std::string(value));
  add_percent(forms, value);
  add_json(forms, value);
  add_shell(forms, value);
  add_hcl(forms, value);
  add_yaml(forms, value);
  add_pyyaml(forms, value);
  add_ansi_c(forms, value);
  add_unit_file(forms, value);
}

}  // namespace

void refuse_short_secret(std::string_view name, std::string_view value) {
  if (value.size() < kShortestSecret) {
    refuse(Code::secret_too_short,
           fmt::format("the secret {} has {} bytes, which is too short to be masked", name,
                       value.size()));
  }
}

std::set<std::string> loose_secret_forms(std::string_view value) {
  constexpr std::size_t kLong = 16;  // fewer letters or digits stand beside each other by chance
  std::set<std::string> forms;
  const std::string hex = to_hex(value);
  forms.insert({hex, in_case(hex, true)});
  for (const std::size_t before : {0U, 1U, 2U}) {
    for (const std::string& text : {aligned_base64(value, before), last_base64(value, before)}) {
      forms.insert({text, replace_each(replace_each(text, '+', "-"), '/', "_")});
    }
  }
  std::string whole(value);
  std::erase_if(whole, [](char c) { return kBetweenBytes.find(c) != kNone; });
  if (whole.size() >= kLong) {
    forms.insert(whole);
    std::string hcl = hcl_from_json(json_escaped(value, false));  // terraform wraps its messages
    std::erase_if(hcl, [](char c) { return kBetweenBytes.find(c) != kNone; });
    forms.insert(hcl);
    const std::string_view digits = without_0x(whole);
    if (digits.size() >= kLong && std::ranges::all_of(digits, is_hex_digit)) {
      forms.insert({in_case(std::string(digits), true), in_case(std::string(digits), false)});
    }
  }
  return forms;
}

std::set<std::string> secret_forms(std::string_view value) {
  std::set<std::string> forms;
  add_textual(forms, value);
  add_base64(forms, value);
  add_hex(forms, value);
  // A program that reads a key file prints it line by line, and indents as it likes.
  for (std::string_view rest = value; !rest.empty();) {
    const auto newline = rest.find('\n');
    const std::string_view line = trimmed(rest.substr(0, newline));
    rest = newline == std::string_view::npos ? std::string_view() : rest.substr(newline + 1);
    if (line.size() >= kShortestSecret) {
      add_textual(forms, line);
    }
  }
  return forms;
}

}  // namespace runbook
