#include "engine/lua/json_reader.h"

#include <cstdint>
#include <limits>
#include <string>

#include "engine/lua/value_builder.h"

namespace runbook::lua {
namespace {

/// The JSON library's SAX interface. An event that returns false ends the parsing.
class JsonEvents {
 public:
  JsonEvents(ValueBuilder& builder, std::size_t deepest) : builder_(builder), levels_(deepest) {}

  std::size_t offset() const { return offset_; }

  bool null() {
    builder_.null();
    return true;
  }
  bool boolean(bool value) {
    builder_.boolean(value);
    return true;
  }
  bool number_integer(std::int64_t value) {
    builder_.number_integer(value);
    return true;
  }
  bool number_unsigned(std::uint64_t value) {
    if (value <= std::uint64_t{std::numeric_limits<std::int64_t>::max()}) {
      return number_integer(static_cast<std::int64_t>(value));
    }
    builder_.verbatim(std::to_string(value));
    return true;
  }
  /// Also receives an integer of more than 64 bits.
  bool number_float(double value, const std::string& text) {
    if (text.find_first_of(".eE") == std::string::npos) {
      builder_.verbatim(text);
    } else {
      builder_.number_float(value);
    }
    return true;
  }
  bool string(const std::string& value) {
    builder_.string(value);
    return true;
  }
  static bool binary(const Json::binary_t& /*value*/) { return false; }  // JSON text has none
  bool key(const std::string& name) {
    builder_.key(name);
    return true;
  }
  bool start_object(std::size_t /*size*/) {
    builder_.start_object();
    return levels_-- > 0;
  }
  bool end_object() {
    builder_.end_object();
    ++levels_;
    return true;
  }
  bool start_array(std::size_t /*size*/) {
    builder_.start_array();
    return levels_-- > 0;
  }
  bool end_array() {
    builder_.end_array();
    ++levels_;
    return true;
  }
  bool parse_error(std::size_t offset, const std::string& /*token*/,
                   const Json::exception& /*error*/) {
    offset_ = offset;
    return false;
  }

 private:
  ValueBuilder& builder_;
  std::size_t levels_;  ///< that may still be opened
  std::size_t offset_ = 0;
};

}  // namespace

std::optional<std::size_t> read_json(std::string_view text, std::size_t deepest,
                                     ValueBuilder& builder) {
  JsonEvents events(builder, deepest);
  return Json::sax_parse(text, &events) ? std::nullopt : std::optional(events.offset());
}

}  // namespace runbook::lua
