#include "engine/base/json_exchange.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <vector>

namespace runbook {
namespace {

bool has_large_float(const Json& value) {
  if (value.is_structured()) {
    return std::any_of(value.begin(), value.end(), has_large_float);
  }
  const double size = value.is_number_float() ? std::fabs(value.get<double>()) : 0;
  return size >= 0x1p53 && size < 1e78;
}

/// The double nearest to 1e23 is 99999999999999991611392, so a number that a short decimal literal
/// can produce is written as that literal. Any other, such as 2^60, is written exactly.
std::string integer_digits(double number) {
  std::string digits = fmt::format("{:.14e}", number);
  if (std::stod(digits) != number) {
    return fmt::format("{:.0f}", number);
  }
  const std::size_t exponent = std::stoul(digits.substr(digits.find('e') + 1));
  digits.erase(digits.find('e'));
  std::erase(digits, '.');
  return digits.append(exponent - 14, '0');
}

}  // namespace

std::string dump_request_json(const Json& value) {
  if (!has_large_float(value)) {
    return dump_json(value);
  }
  if (value.is_number()) {
    return integer_digits(value.get<double>());
  }
  std::vector<std::string> items;
  for (const auto& [key, item] : value.items()) {
    const std::string label = value.is_object() ? dump_json(key) + ":" : "";
    items.push_back(label + dump_request_json(item));
  }
  const std::string list = fmt::format("{}", fmt::join(items, ","));
  return value.is_object() ? "{" + list + "}" : "[" + list + "]";
}

}  // namespace runbook
