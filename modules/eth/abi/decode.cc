#include "modules/eth/abi/decode.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "engine/base/text/utf8.h"
#include "modules/eth/abi/place.h"
#include "modules/eth/abi/word.h"
#include "modules/eth/values/word.h"

namespace runbook::eth {

namespace {

class AbiDecoder {
 public:
  explicit AbiDecoder(std::string_view data) : data_(data) {}

  /// The members of a tuple or array whose first head is at `base`.
  Json members(const AbiType& type, std::size_t count, std::size_t base) {
    Json found = Json::array();
    std::size_t at = base;
    for (std::size_t i = 0; i < count; ++i) {
      const AbiType& member = type.member(i);
      place_.enter(type, i);
      found.push_back(value(member, member.dynamic ? base + length(at, base) : at));
      at += member.words * kWordBytes;
      place_.leave();
    }
    return found;
  }

  void expect_end() const {
    if (read_ < data_.size()) {
      refuse(Code::abi_data_invalid,
             fmt::format("{} unexpected trailing bytes", data_.size() - read_));
    }
  }
  std::string place() const { return place_.text(); }

 private:
  Json value(const AbiType& type, std::size_t at) {
    switch (type.kind) {
      case AbiKind::tuple:
        return named_values(type, members(type, type.parts.size(), at));
      case AbiKind::fixed_array:
        expect_room(type, type.size, at);
        return members(type, type.size, at);
      case AbiKind::array: {
        const std::size_t count = length(at, at);
        expect_room(type, count, at + kWordBytes);
        return members(type, count, at + kWordBytes);
      }
      case AbiKind::bytes:
        return "0x" + to_hex(tail(at));
      case AbiKind::string:
        return text(tail(at));
      default:
        return value_of(type, word(at));
    }
  }

  /// An offset or count: no more than what lies behind `base`.
  std::size_t length(std::size_t at, std::size_t base) {
    const AbiWord found = word(at);
    std::size_t number = 0;
    for (const std::uint8_t byte : found) {
      number = number << 8U | byte;
      if (number > data_.size() - base) {
        refuse(Code::abi_data_invalid,
               fmt::format("offset or length 0x{} is out of bounds", to_hex(found)));
      }
    }
    return number;
  }

  void expect_room(const AbiType& type, std::size_t count, std::size_t at) const {
    if (count > (data_.size() - at) / (type.parts[0].words * kWordBytes)) {
      refuse(Code::abi_data_invalid,
             fmt::format("{} elements extend past the end of the data", count));
    }
  }

  std::string_view tail(std::size_t at) {
    const std::size_t size = length(at, at);
    const std::size_t padded = (size + kWordBytes - 1) / kWordBytes * kWordBytes;
    const std::string_view bytes = take(at + kWordBytes, padded);
    if (bytes.find_first_not_of('\0', size) != std::string_view::npos) {
      refuse(Code::abi_data_invalid, "the padding is not zero");
    }
    return bytes.substr(0, size);
  }

  static std::string text(std::string_view bytes) {
    if (!is_utf8(bytes)) {
      refuse(Code::abi_data_invalid,
             fmt::format(
                 "byte {} is not valid UTF-8; to read the value, declare its type as \"bytes\"",
                 invalid_utf8(bytes) + 1));
    }
    return std::string(bytes);
  }

  AbiWord word(std::size_t at) { return word_with(take(at, kWordBytes)); }

  std::string_view take(std::size_t at, std::size_t count) {
    if (at > data_.size() || count > data_.size() - at) {
      refuse(Code::abi_data_invalid,
             fmt::format("the data ends unexpectedly after {} bytes", data_.size()));
    }
    read_ += count;
    if (read_ > data_.size()) {
      refuse(Code::abi_data_invalid, "encoded values overlap");
    }
    return data_.substr(at, count);
  }

  std::string_view data_;
  std::size_t read_ = 0;
  AbiPlace place_{"value"};
};

}  // namespace

Json named_values(const AbiType& tuple, Json values) {
  if (!tuple.by_name) {
    std::vector<std::string> names;
    std::ranges::transform(tuple.parts, std::back_inserter(names), &AbiType::name);
    if (std::ranges::all_of(names, &std::string::empty)) {
      return values;
    }
    return {{"$list", {{"names", names}, {"values", std::move(values)}}}};
  }
  Json named = Json::object();
  for (std::size_t i = 0; i < values.size(); ++i) {
    const std::string& name = tuple.parts[i].name;
    named[name.starts_with('$') ? "$" + name : name] = std::move(values[i]);
  }
  return named;
}

Json abi_decode(const AbiType& tuple, std::string_view data, std::string_view subject) {
  AbiDecoder decoder(data);
  try {
    if (data.size() > kMostAbiBytes) {
      refuse(Code::abi_data_invalid,
             fmt::format("{} bytes exceed the limit of {}", data.size(), kMostAbiBytes));
    }
    Json values = decoder.members(tuple, tuple.parts.size(), 0);
    decoder.expect_end();
    return values;
  } catch (const Error& error) {
    refuse(Code::abi_data_invalid, fmt::format("{}: {}{}", subject, decoder.place(), error.message),
           error.hint);
  }
}

Json returned_values(const AbiEntry& function, std::string_view data, std::string_view subject) {
  if (data.empty() && !function.outputs.parts.empty()) {
    refuse(Code::abi_data_invalid, fmt::format("{}: the call returned no data", subject),
           "check that the address is a contract and that the contract has this function");
  }
  if (!data.empty() && function.outputs.parts.empty()) {
    refuse(Code::abi_data_invalid,
           fmt::format("{}: the signature has no return type, but the call returned {} bytes",
                       subject, data.size()),
           "add the return type to the signature, as in \"balanceOf(address) returns (uint256)\"");
  }
  Json values = abi_decode(function.outputs, data, subject);
  if (values.size() <= 1) {
    return values.empty() ? Json() : values[0];
  }
  return named_values(function.outputs, std::move(values));
}

}  // namespace runbook::eth
