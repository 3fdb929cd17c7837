#include "modules/eth/values/quantity.h"

#include <fmt/format.h>

#include <limits>

#include "engine/base/error.h"

namespace runbook::eth {

Bigint parse_quantity(const Json& value) {
  if (value.is_number_unsigned()) {
    return Bigint::parse(value.dump());
  }
  if (value.is_number_integer()) {
    return value.get<std::int64_t>();
  }
  if (value.is_string()) {
    return Bigint::parse(value.get<std::string>());
  }
  refuse(Code::bigint_invalid,
         value.is_number_float()
             ? fmt::format("{} is not an integer up to 2^53; pass a decimal string or a bigint",
                           value.dump())
             : fmt::format("expected an integer, got {}", value.type_name()));
}

std::optional<Bigint> quantity_option(const Json& options, std::string_view name) {
  const auto found = options.find(std::string(name));
  if (found == options.end() || found->is_null()) {
    return std::nullopt;
  }
  Bigint number;
  try {
    number = parse_quantity(*found);
  } catch (Error& error) {
    error.message = fmt::format("{}: {}", name, error.message);
    throw;
  }
  if (number.is_negative()) {
    refuse(Code::option_invalid, fmt::format("{} = {} is negative", name, number.text()));
  }
  return number;
}

std::optional<std::uint64_t> count_option(const Json& options, std::string_view name) {
  const std::optional<Bigint> number = quantity_option(options, name);
  if (!number) {
    return std::nullopt;
  }
  if (*number > Bigint(std::numeric_limits<std::int64_t>::max())) {
    refuse(Code::option_invalid, fmt::format("{} = {} is too large", name, number->text()));
  }
  return std::stoull(number->text());
}

Json stored(const Bigint& number) {
  return {{"$bigint", number.text()}};
}

}  // namespace runbook::eth
