#pragma once
// JSON values and raw JSON text. `Json` sorts object keys, so equal values have equal text:
// fingerprints and the journal rely on it.

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

namespace runbook {

using Json = nlohmann::json;
using OrderedJson =
    nlohmann::ordered_json;  ///< only for what people read: keys in the order of the documentation

/// JSON text that is parsed when somebody reads it. Empty text means "absent".
class RawJson {
 public:
  RawJson() = default;
  explicit RawJson(std::string text) : text_(std::move(text)) {}
  /// Returns the text of a value. REQUIRES: its strings are UTF-8.
  static RawJson of(const Json& value) { return RawJson(value.dump()); }
  bool empty() const { return text_.empty(); }
  const std::string& text() const { return text_; }
  /// Returns the value. Throws Error(journal_corrupt) if the text is not JSON, also if it is empty:
  /// ask empty() first.
  Json parse() const;
  bool operator==(const RawJson&) const = default;

 private:
  std::string text_;
};

/// Parses JSON from outside. Throws Error(json_invalid), which has `what` ("params.json"), line and
/// column, also if it is nested deeper than 256, or a number is beyond 1e308. A whole number of
/// more than 64 bits becomes a string of its digits.
Json parse_json(std::string_view text, std::string_view what);
/// Returns the value on one line, its keys sorted. Throws Error(json_invalid), which names the
/// string that is not UTF-8.
std::string dump_json(const Json& value);
/// Appends what dump_json() returns for a string of this text, and throws as that does.
void append_json_string(std::string& out, std::string_view text);
/// Returns the string in a field. Returns an empty string if `object` is not an object, or if the
/// field is missing or has another type. The reference is valid as long as `object` is.
const std::string& string_field(const Json& object, const char* name);
/// Returns the object with its own keys passed through `rename`. If two become one, one is lost.
Json rename_keys(Json object, const std::function<std::string(std::string_view key)>& rename);
/// Returns the value with each string in it passed through `change`, keys included.
Json change_strings(Json value, const std::function<std::string(std::string_view text)>& change);

}  // namespace runbook
