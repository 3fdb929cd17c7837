// The rules of each type of parameter, one function each: long because the types are many.
#include "engine/recipe/parameter_value.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "engine/base/duration.h"
#include "engine/base/formats/written_values.h"
#include "engine/base/formats/yaml_scalar.h"
#include "engine/base/numbers/bigint.h"
#include "engine/base/numbers/eip55.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/base/text/suggestion.h"
#include "engine/base/text/utf8.h"
#include "engine/base/url.h"
#include "engine/lua/values.h"
#include "engine/recipe/path_parameters.h"
#include "engine/recipe/url_parts.h"

namespace runbook {
namespace {

constexpr std::int64_t kLargestWhole = std::int64_t{1} << 53;

ParameterReading wrong(std::string problem) {
  return {nullptr, std::move(problem)};
}

std::string_view json_kind(const Json& value) {
  return value.is_array() ? "a list" : value.is_object() ? "a table" : value.type_name();
}

ParameterReading in_range(const Parameter& declared, Json value) {
  const double number = value.get<double>();
  if (declared.min && number < *declared.min) {
    return wrong(fmt::format("must be at least {}, not {}", *declared.min, value.dump()));
  }
  if (declared.max && number > *declared.max) {
    return wrong(fmt::format("must be at most {}, not {}", *declared.max, value.dump()));
  }
  return {std::move(value), {}};
}

ParameterReading read_integer(const Parameter& declared, const std::string& text) {
  std::int64_t number = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failed == std::errc::invalid_argument || end != text.data() + text.size()) {
    return wrong(fmt::format("must be an integer, not \"{}\"", text));
  }
  if (failed != std::errc() || number < -kLargestWhole || number > kLargestWhole) {
    return wrong("exceeds 2^53, the limit for exact integers in Lua: declare it as a bigint");
  }
  return in_range(declared, number);
}

ParameterReading read_number(const Parameter& declared, const std::string& text) {
  double number = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failed != std::errc() || end != text.data() + text.size() || !std::isfinite(number)) {
    return wrong(fmt::format("must be a number, not \"{}\"", text));
  }
  return in_range(declared, number);
}

/// Spreadsheets write TRUE, and Python writes True.
ParameterReading read_boolean(const std::string& text) {
  const Json value = resolve_plain_scalar(text).value_or(nullptr);
  return value.is_boolean() ? ParameterReading{value, {}}
                            : wrong(fmt::format("must be true or false, not \"{}\"", text));
}

/// In stored form, as the recipe records it.
ParameterReading read_bigint(const std::string& text) {
  try {
    return {{{"$bigint", Bigint::parse(text).text()}}, {}};
  } catch (const Error& error) {
    return wrong(
        fmt::format("must be an amount such as 1000, 0x3e8 or \"0.5 ether\": {}", error.message));
  }
}

ParameterReading read_bigint_data(const Json& data) {
  if (data.is_number_integer()) {
    return read_bigint(data.dump());
  }
  const bool tagged = data.is_object() && data.size() == 1 && data.contains("$bigint");
  const Json& text = tagged ? data.at("$bigint") : data;  // a default that is a bigint already
  return text.is_string()
             ? read_bigint(text.get<std::string>())
             : wrong(fmt::format("must be an amount written as an integer or a string, not {}",
                                 data.is_number() ? data.dump() : std::string(json_kind(data))));
}

ParameterReading read_choice(const Parameter& declared, const std::string& text) {
  if (std::ranges::find(declared.values, text) != declared.values.end()) {
    return {text, {}};
  }
  return wrong(fmt::format("must be one of {}, not \"{}\"{}", fmt::join(declared.values, ", "),
                           text, did_you_mean(text, declared.values)));
}

ParameterReading read_duration(const std::string& text) {
  try {
    parse_duration(text);
  } catch (const Error& error) {
    return wrong(fmt::format("must be a duration such as 30s or 1h30m: {}", error.message));
  }
  return {text, {}};
}

/// In one spelling, so that one account is one value.
ParameterReading read_address(const std::string& text) {
  const std::string_view digits =
      std::string_view(text).substr(std::min<std::size_t>(2, text.size()));
  if (!text.starts_with("0x") || digits.size() != 40 ||
      digits.find_first_not_of("0123456789abcdefABCDEF") != std::string_view::npos) {
    return wrong(
        fmt::format("must be an address (0x followed by 40 hexadecimal digits), not \"{}\"", text));
  }
  const std::string checked = with_checksum(digits);
  const bool has_lower = digits.find_first_of("abcdef") != std::string_view::npos;
  const bool has_upper = digits.find_first_of("ABCDEF") != std::string_view::npos;
  if (has_lower && has_upper && checked != digits) {
    return wrong(fmt::format("{} has an invalid EIP-55 checksum: check it for typos", text));
  }
  return {"0x" + checked, {}};
}

ParameterReading read_url(const std::string& text) {
  if (!is_url(text)) {
    return wrong("must be a URL such as https://host/path");
  }
  const std::string_view password = split_url(text).password;
  if (!password.empty() && password.size() < kShortestSecret) {
    return wrong(fmt::format("has a password of fewer than {} characters, which cannot be masked",
                             kShortestSecret));
  }
  return {text, {}};
}

ParameterReading read_secret(const std::string& text) {
  if (text.size() < kShortestSecret) {
    return wrong(
        fmt::format("must have at least {} characters so that it can be masked", kShortestSecret));
  }
  return {text, {}};
}

ParameterReading read_path(const std::string& text, const std::filesystem::path& root) {
  if (text.empty()) {
    return wrong("must be a non-empty path");
  }
  if (text.find('\0') != std::string::npos) {
    return wrong("must be a path without NUL bytes");
  }
  return read_written_path(text, root);
}

Parameter item_of(const Parameter& list) {
  Parameter item;
  item.name = list.name;
  item.type = list.of;
  item.values = list.values;
  item.min = list.min;
  item.max = list.max;
  return item;
}

/// Collects the items, or the first problem with its place.
template <typename Items, typename Read>
ParameterReading read_items(const Items& items, const Read& read) {
  Json list = Json::array();
  for (const auto& item : items) {
    ParameterReading reading = read(item);
    if (!reading.problem.empty()) {
      return wrong(fmt::format("item {} {}", list.size() + 1, reading.problem));
    }
    list.push_back(std::move(reading.value));
  }
  return {std::move(list), {}};
}

ParameterReading read_json_text(const Parameter& declared, const std::string& text,
                                const std::filesystem::path& root) {
  try {
    const Json data = parse_json(text, declared.name);
    ParameterReading reading = read_parameter_data(declared, data, root);
    return reading.problem.empty()
               ? std::move(reading)
               : read_parameter_as_written(declared, data, json_spelling(text), root);
  } catch (const Error& error) {
    return wrong(fmt::format("is not valid JSON: {}", error.message));
  }
}

ParameterReading read_list_text(const Parameter& declared, const std::string& text,
                                const std::filesystem::path& root) {
  if (trimmed(text).starts_with('[')) {
    return read_json_text(declared, text, root);
  }
  std::vector<std::string> items;
  std::string_view rest = trimmed(text);
  while (!rest.empty()) {
    const std::size_t comma = std::min(rest.find(','), rest.size());
    items.emplace_back(trimmed(rest.substr(0, comma)));
    rest.remove_prefix(std::min(comma + 1, rest.size()));
  }
  const Parameter item = item_of(declared);
  return read_items(items,
                    [&](const std::string& one) { return read_parameter_text(item, one, root); });
}

bool is_text_type(ParameterType type) {
  using enum ParameterType;
  return type == string || type == enumeration || type == url || type == path || type == duration ||
         type == address || type == secret;
}

ParameterReading read_whole_number(const Parameter& declared, const Json& data) {
  const bool whole =
      data.is_number_integer() ||
      (data.is_number_float() && std::trunc(data.get<double>()) == data.get<double>() &&
       std::fabs(data.get<double>()) <= static_cast<double>(kLargestWhole));
  if (!whole) {
    return wrong(fmt::format("must be an integer, not {}",
                             data.is_number() ? data.dump() : std::string(json_kind(data))));
  }
  return read_integer(declared, data.is_number_float()
                                    ? std::to_string(static_cast<std::int64_t>(data.get<double>()))
                                    : data.dump());
}

/// Returns 3 for "3". A leading zero may mean an octal number, so "012" stays a string.
Json unquoted_number(const Json& data) {
  const Json parsed =
      data.is_string() ? Json::parse(data.get<std::string>(), nullptr, false) : Json();
  return parsed.is_number() ? parsed : data;
}

ParameterReading read_number_data(const Parameter& declared, const Json& data) {
  return data.is_number() ? in_range(declared, data)
                          : wrong(fmt::format("must be a number, not {}", json_kind(data)));
}

ParameterReading read_list_data(const Parameter& declared, const Json& data,
                                const std::filesystem::path& root) {
  if (data.is_object() && data.empty()) {
    return {Json::array(), {}};  // {} in Lua
  }
  if (!data.is_array()) {
    return wrong(fmt::format("must be a list, not {}", json_kind(data)));
  }
  const Parameter item = item_of(declared);
  return read_items(data, [&](const Json& one) { return read_parameter_data(item, one, root); });
}

}  // namespace

ParameterReading read_parameter_text(const Parameter& declared, const std::string& text,
                                     const std::filesystem::path& root) {
  if (!is_utf8(text)) {
    return wrong("is not valid UTF-8 text");
  }
  switch (declared.type) {
    case ParameterType::string:
      return {text, {}};
    case ParameterType::integer:
      return read_integer(declared, text);
    case ParameterType::number:
      return read_number(declared, text);
    case ParameterType::bigint:
      return read_bigint(text);
    case ParameterType::boolean:
      return read_boolean(text);
    case ParameterType::enumeration:
      return read_choice(declared, text);
    case ParameterType::list:
      return read_list_text(declared, text, root);
    case ParameterType::url:
      return read_url(text);
    case ParameterType::path:
      return read_path(text, root);
    case ParameterType::duration:
      return read_duration(text);
    case ParameterType::address:
      return read_address(text);
    case ParameterType::secret:
      return read_secret(text);
    case ParameterType::json:
      return read_json_text(declared, text, root);
  }
  return wrong("has no type");
}

ParameterReading read_parameter_data(const Parameter& declared, const Json& data,
                                     const std::filesystem::path& root) {
  if (is_text_type(declared.type)) {
    return data.is_string() ? read_parameter_text(declared, data.get<std::string>(), root)
                            : wrong(fmt::format("must be a string, not {}", json_kind(data)));
  }
  switch (declared.type) {
    case ParameterType::integer:
      return read_whole_number(declared, unquoted_number(data));
    case ParameterType::number:
      return read_number_data(declared, unquoted_number(data));
    case ParameterType::bigint:
      return read_bigint_data(data);
    case ParameterType::boolean:
      return data.is_boolean()
                 ? ParameterReading{data, {}}
                 : wrong(fmt::format("must be true or false, not {}", json_kind(data)));
    case ParameterType::list:
      return read_list_data(declared, data, root);
    default:
      return {data, {}};
  }
}

ParameterReading read_parameter_as_written(const Parameter& declared, const Json& data,
                                           const Json& spelling,
                                           const std::filesystem::path& root) {
  if (declared.type == ParameterType::list && data.is_array()) {
    std::size_t next = 0;
    return read_items(data, [&, item = item_of(declared)](const Json& one) {
      const Json spelled = next < spelling.size() ? spelling.at(next) : Json();
      ++next;
      ParameterReading reading = read_parameter_data(item, one, root);
      return reading.problem.empty() ? reading
                                     : read_parameter_as_written(item, one, spelled, root);
    });
  }
  const Json& text = data.is_string() ? data : spelling;
  // A numeric type takes quoted numbers already, except for those that may be octal.
  const bool is_numeric =
      declared.type == ParameterType::integer || declared.type == ParameterType::number;
  return text.is_string() && !is_numeric
             ? read_parameter_text(declared, text.get<std::string>(), root)
             : read_parameter_data(declared, data, root);
}

std::vector<SecretPart> secret_parts(const Parameter& declared, const Json& value) {
  std::vector<SecretPart> parts;
  if (declared.type == ParameterType::list && declared.of == ParameterType::url &&
      value.is_array()) {
    for (std::size_t i = 0; i < value.size(); ++i) {
      Parameter item = item_of(declared);
      item.name = fmt::format("{}.{}", declared.name, i + 1);
      std::ranges::move(secret_parts(item, value[i]), std::back_inserter(parts));
    }
  } else if (!value.is_string()) {
    return parts;  // recorded when the parameter had another type
  } else if (declared.type == ParameterType::secret) {
    parts.push_back({declared.name, value.get<std::string>()});
  } else if (declared.type == ParameterType::url) {
    parts = url_secrets(declared.name, value.get<std::string>());
  }
  return parts;
}

bool may_hold_secret(const Parameter& declared, const Json& value) {
  return declared.type == ParameterType::secret || declared.type == ParameterType::json ||
         declared.of == ParameterType::json || !secret_parts(declared, value).empty() ||
         (value != declared.fallback && !url_logins(value).empty());
}

bool may_hold_secret(const Parameter& declared, const std::string& text,
                     const std::filesystem::path& root) {
  const ParameterReading reading = read_parameter_text(declared, text, root);
  return !reading.problem.empty() || may_hold_secret(declared, reading.value);
}

bool is_free_text(const Parameter& parameter) {
  using enum ParameterType;
  return parameter.type == string || parameter.type == json || parameter.type == list;
}

bool is_never_empty(const Parameter& parameter) {
  return parameter.type == ParameterType::secret || parameter.type == ParameterType::url;
}

}  // namespace runbook
