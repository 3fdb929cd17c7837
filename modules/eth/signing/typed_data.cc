#include "modules/eth/signing/typed_data.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/numbers/keccak.h"
#include "modules/eth/abi/word.h"
#include "modules/eth/signing/typed_struct.h"
#include "modules/eth/values/quantity.h"
#include "modules/eth/values/word.h"

namespace runbook::eth {

namespace {

constexpr unsigned kMostDepth = 64;  ///< of structs and arrays in each other

constexpr const char* kDomain = "EIP712Domain";

/// Hashes values by the structs of one typed data.
class Hasher {
 public:
  Hasher(const Json& types, const Json& domain) : structs_(types, domain) {}

  std::string hash(const std::string& type, const Json& value, const std::string& place,
                   unsigned depth) {
    const TypedFields* fields = structs_.find(type);
    if (fields == nullptr) {
      refuse(Code::abi_invalid, fmt::format("typed data: unknown type {}", type));
    }
    check_fields(*fields, type, value, place);
    refuse_unsigned(*fields, type, value, place);
    std::string encoded = structs_.hash(type);
    for (const TypedField& field : *fields) {
      encoded += word(field.type, value.at(field.name), place + "." + field.name, depth);
    }
    return word_bytes(keccak256(encoded));
  }

 private:
  static void check_fields(const TypedFields& fields, const std::string& type, const Json& value,
                           const std::string& place) {
    if (!value.is_object() && !(value.is_array() && value.empty())) {
      refuse(Code::abi_value_invalid,
             fmt::format("{}: {} is not a valid {}", place, shown_value(value), type));
    }
    for (const TypedField& field : fields) {
      if (!value.contains(field.name)) {
        refuse(Code::abi_value_invalid,
               fmt::format("{}.{} ({}) is missing", place, field.name, field.type));
      }
    }
  }

  static void refuse_unsigned(const TypedFields& fields, const std::string& type, const Json& value,
                              const std::string& place) {
    for (const auto& [name, member] : value.items()) {
      if (!member.is_null() && std::ranges::find(fields, name, &TypedField::name) == fields.end()) {
        refuse(
            Code::abi_value_invalid,
            fmt::format("{}.{} is not a field of {}, so it would not be signed", place, name, type),
            fmt::format("declare it in types.{}, or remove it", type));
      }
    }
  }

  /// The 32 bytes that stand for a value in its struct or array.
  std::string word(const std::string& type, const Json& value, const std::string& place,
                   unsigned depth) {
    if (depth > kMostDepth) {
      refuse(Code::abi_value_invalid,
             fmt::format("typed data: structs and arrays are nested more than {} levels deep",
                         kMostDepth));
    }
    if (type.ends_with(']')) {
      return array_word(type, value, place, depth);
    }
    if (structs_.find(type) != nullptr) {
      return hash(type, value, place, depth + 1);
    }
    const AbiType elementary = elementary_type(type);
    if (type_text(elementary) != type) {
      refuse(Code::abi_invalid, fmt::format("{}: {} must be written as {} in typed data", place,
                                            type, type_text(elementary)));
    }
    try {
      return elementary_word(elementary, value);
    } catch (Error& error) {
      error.message = fmt::format("{} ({}): {}", place, type, error.message);
      throw;
    }
  }

  static std::string elementary_word(const AbiType& type, const Json& value) {
    if (type.kind == AbiKind::bytes) {
      return word_bytes(keccak256(hex_value(value)));
    }
    if (type.kind == AbiKind::string) {
      if (!value.is_string()) {
        refuse(Code::abi_value_invalid, shown_value(value) + " is not a string");
      }
      return word_bytes(keccak256(value.get_ref<const std::string&>()));
    }
    return word_bytes(word_of(type, value));
  }

  std::string array_word(const std::string& type, const Json& value, const std::string& place,
                         unsigned depth) {
    const std::size_t open = type.rfind('[');
    if (open == std::string::npos || open == 0) {
      refuse(Code::abi_invalid, fmt::format("{}: {} is not a valid type", place, type));
    }
    const bool list = value.is_array() || (value.is_object() && value.empty());
    if (!list) {
      refuse(Code::abi_value_invalid,
             fmt::format("{} ({}): {} is not a list", place, type, shown_value(value)));
    }
    const std::string length = type.substr(open + 1, type.size() - open - 2);
    if (!length.empty() && length != std::to_string(value.size())) {
      refuse(Code::abi_value_invalid,
             fmt::format("{} ({}): wrong number of elements ({})", place, type, value.size()));
    }
    std::string encoded;
    std::size_t position = 0;
    for (const Json& each : value) {
      encoded +=
          word(type.substr(0, open), each, fmt::format("{}[{}]", place, ++position), depth + 1);
    }
    return word_bytes(keccak256(encoded));
  }

  TypedStructs structs_;
};

Json read_typed_data(const Json& option) {
  return option.is_string() ? parse_json(option.get_ref<const std::string&>(), "typed_data")
                            : option;
}

Json portable_value(const TypedStructs& structs, const std::string& type, const Json& value) {
  if (type.ends_with(']')) {
    Json elements = Json::array();
    for (const Json& element : value) {
      elements.push_back(portable_value(structs, type.substr(0, type.rfind('[')), element));
    }
    return elements;
  }
  if (const TypedFields* fields = structs.find(type)) {
    Json members = Json::object();
    for (const TypedField& field : *fields) {
      members[field.name] = portable_value(structs, field.type, value.at(field.name));
    }
    return members;
  }
  const bool is_integer = type.starts_with("uint") || type.starts_with("int");
  return is_integer ? Json(parse_quantity(value).text()) : value;
}

Json portable_fields(const TypedFields& fields) {
  Json list = Json::array();
  for (const TypedField& field : fields) {
    list.push_back(Json{{"name", field.name}, {"type", field.type}});
  }
  return list;
}

}  // namespace

Digest typed_data_hash(const Json& option) {
  const Json typed_data = read_typed_data(option);
  const std::string primary = typed_text(typed_data, "primaryType", "the top level");
  for (const char* name : {"types", "domain", "message"}) {
    const bool table =
        typed_data.contains(name) &&
        (typed_data[name].is_object() || (typed_data[name].is_array() && typed_data[name].empty()));
    if (!table) {
      refuse(Code::abi_value_invalid, fmt::format("typed data: {} must be a table", name));
    }
  }
  const Json& domain = typed_data["domain"];
  Hasher hasher(typed_data["types"], domain);
  std::string bytes = "\x19\x01" + hasher.hash(kDomain, domain, "domain", 0);
  if (primary != kDomain) {
    bytes += hasher.hash(primary, typed_data["message"], "message", 0);
  }
  return keccak256(bytes);
}

Json portable_typed_data(const Json& option) {
  const Json typed_data = read_typed_data(option);
  const TypedStructs structs(typed_data.at("types"), typed_data.at("domain"));
  const auto primary = typed_data.at("primaryType").get<std::string>();
  Json types = {{kDomain, portable_fields(*structs.find(kDomain))}};
  for (const auto& type : typed_data.at("types").items()) {
    types[type.key()] = portable_fields(*structs.find(type.key()));
  }
  return {
      {"types", types},
      {"primaryType", primary},
      {"domain", portable_value(structs, kDomain, typed_data.at("domain"))},
      {"message", primary == kDomain ? Json::object()
                                     : portable_value(structs, primary, typed_data.at("message"))}};
}

}  // namespace runbook::eth
