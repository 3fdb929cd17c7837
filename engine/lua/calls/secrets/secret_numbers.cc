#include "engine/lua/calls/secrets/secret_numbers.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace runbook::lua {
namespace {

using NumberOf = std::function<Json(const std::string& placeholder)>;

bool is_secret_number(const SecretVault& vault, const Json& value) {
  return value.is_string() && vault.is_placeholder(value.get_ref<const std::string&>()) &&
         vault.to_references(value).front().get<std::string>().starts_with(kNumberPrefix);
}

bool has_secret_number(const SecretVault& vault, const Json& value) {
  if (!value.is_structured()) {
    return is_secret_number(vault, value);
  }
  return std::any_of(value.begin(), value.end(),
                     [&](const Json& part) { return has_secret_number(vault, part); });
}

void replace_secret_numbers(const SecretVault& vault, Json& value, const NumberOf& number_of) {
  if (value.is_structured()) {
    for (Json& part : value) {
      replace_secret_numbers(vault, part, number_of);
    }
  } else if (is_secret_number(vault, value)) {
    value = number_of(value.get<std::string>());
  }
}

Json data_options_with(const SecretVault& vault, const Function& function, const Json& options,
                       const NumberOf& number_of) {
  Json changed = Json::object();
  if (!vault.has_name_starting_with(kNumberPrefix)) {
    return changed;
  }
  for (const Option& option : function.options) {
    const auto given = options.find(std::string(option.name));
    if (option.type == Type::data && given != options.end() && has_secret_number(vault, *given)) {
      replace_secret_numbers(vault, changed[given.key()] = *given, number_of);
    }
  }
  return changed;
}

}  // namespace

Json options_with_numbers(const SecretVault& vault, const Function& function, const Json& options) {
  return vault.reveal(
      data_options_with(vault, function, options, [&](const std::string& placeholder) {
        return parse_json(vault.reveal(placeholder), "a secret number");
      }));
}

void quote_secret_numbers(const SecretVault& vault, Json& value) {
  if (!vault.has_name_starting_with(kNumberPrefix)) {
    return;
  }
  if (value.is_structured()) {
    for (Json& part : value) {
      quote_secret_numbers(vault, part);
    }
  } else if (value.is_number() && vault.name_of(value.dump())) {
    value = value.dump();
  }
}

// Each secret number is passed as a marker, which is then replaced in the text.
Json compute_around_numbers(const SecretVault& vault, const Function& function, const Json& options,
                            const std::function<Json(const Json& options)>& compute) {
  constexpr std::int64_t kFirstMarker = 8'391'027'465'000'000;
  std::vector<std::string> placeholders;
  const Json changed =
      data_options_with(vault, function, options, [&](const std::string& placeholder) {
        placeholders.push_back(placeholder);
        return kFirstMarker + static_cast<std::int64_t>(placeholders.size() - 1);
      });
  if (changed.empty()) {
    return compute(options);
  }
  Json marked = options;
  marked.update(changed);
  const Json result = compute(marked);
  std::string text = result.is_string() ? result.get<std::string>() : std::string();
  std::int64_t marker = kFirstMarker;
  for (const std::string& placeholder : placeholders) {
    const std::string digits = std::to_string(marker++);
    if (text.find(digits) == std::string::npos) {
      return compute(options);  // it computes with the number instead of writing it
    }
    for (auto at = text.find(digits); at != std::string::npos; at = text.find(digits, at)) {
      text.replace(at, digits.size(), placeholder);
    }
  }
  return text;
}

}  // namespace runbook::lua
