#include "modules/chainlink/job_spec.h"

#include <fmt/format.h>

#include <cctype>

#include <toml++/toml.h>

namespace runbook::chainlink {

namespace {

constexpr std::size_t kUuidSize = 36;
constexpr const char* kIdKey = "externalJobID";

/// A UUID of version 5's form, of whatever makes this job the one that is meant.
std::string derived_id(Call& call) {
  Digest digest = sha256(fmt::format("runbook job\n{}\n{}\n{}", call.host().run_id,
                                     call.text("url"), call.text("toml")));
  digest[6] = static_cast<std::uint8_t>((digest[6] & 0x0f) | 0x50);
  digest[8] = static_cast<std::uint8_t>((digest[8] & 0x3f) | 0x80);
  const std::string hex = to_hex(digest);
  return fmt::format("{}-{}-{}-{}-{}", hex.substr(0, 8), hex.substr(8, 4), hex.substr(12, 4),
                     hex.substr(16, 4), hex.substr(20, 12));
}

toml::table parse_toml(const std::string& text) {
  try {
    return toml::parse(text);
  } catch (const toml::parse_error& error) {
    refuse(Code::chainlink_refused, fmt::format("the job spec is not valid TOML: line {}: {}",
                                                error.source().begin.line, error.description()));
  }
}

/// `line` after line number `after` of the text; 0: at its beginning.
std::string with_line(const std::string& text, std::size_t after, const std::string& line) {
  std::size_t at = 0;
  for (std::size_t number = 0; number < after && at != std::string::npos; ++number) {
    at = text.find('\n', at);
    at = at == std::string::npos ? at : at + 1;
  }
  return at == std::string::npos ? text + "\n" + line
                                 : text.substr(0, at) + line + "\n" + text.substr(at);
}

/// The spec's own externalJobID; empty if it has no such key.
std::string own_id(const toml::table& table) {
  if (!table.contains(kIdKey)) {
    return "";
  }
  const std::string text = table[kIdKey].value_or(std::string());
  if (text.empty()) {
    refuse(Code::option_invalid,
           fmt::format("the {} in the job spec is empty or not a string", kIdKey),
           "set the field to a UUID, or omit it so that runbook generates one");
  }
  return read_uuid(kIdKey, text);
}

std::string given_id(const Call& call, const std::string& own) {
  if (!call.has("external_id") || call.text("external_id").empty()) {
    return own;
  }
  std::string id = read_uuid("external_id", call.text("external_id"));
  if (!own.empty() && id != own) {
    refuse(
        Code::option_invalid,
        fmt::format("the job spec has {} {}, but option \"external_id\" is {}", kIdKey, own, id));
  }
  return id;
}

}  // namespace

std::string read_uuid(std::string_view name, const std::string& text) {
  std::string uuid = text;
  bool is_right = text.size() == kUuidSize;
  for (std::size_t at = 0; is_right && at < kUuidSize; ++at) {
    const auto letter = static_cast<unsigned char>(text[at]);
    const bool is_dash = at == 8 || at == 13 || at == 18 || at == 23;
    is_right = is_dash ? letter == '-' : std::isxdigit(letter) != 0;
    uuid[at] = static_cast<char>(std::tolower(letter));
  }
  if (!is_right) {
    refuse(Code::option_invalid, fmt::format("{} \"{}\" is not a UUID", name, text));
  }
  return uuid;
}

JobSpec read_job_spec(Call& call) {
  JobSpec spec{.toml = call.text("toml"), .name = {}, .external_id = {}};
  const toml::table table = parse_toml(spec.toml);
  const std::string own = own_id(table);
  spec.name = table["name"].value_or(std::string());
  spec.external_id = given_id(call, own);
  if (spec.external_id.empty()) {
    spec.external_id = derived_id(call);
  }
  if (own.empty()) {
    const toml::node* name = table.get("name");
    const std::size_t after = name == nullptr ? 0 : name->source().end.line;
    spec.toml = with_line(spec.toml, after, fmt::format("{} = \"{}\"", kIdKey, spec.external_id));
  }
  return spec;
}

}  // namespace runbook::chainlink
