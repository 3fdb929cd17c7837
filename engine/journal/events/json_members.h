#pragma once
// The members of a JSON object as text, written and read without building a tree: an event's
// payload is taken apart this way, so that nothing is parsed that nobody reads.

#include <string>
#include <string_view>

namespace runbook {

/// Builds "{"name":value,…}"; no member at all makes the empty text. Names are not escaped.
class MemberWriter {
 public:
  /// Adds a value that is JSON already.
  void raw(std::string_view name, std::string_view json);
  /// Adds a text, quoted. Throws Error(json_invalid) if it is not UTF-8.
  void string(std::string_view name, std::string_view text);
  /// Returns the object.
  std::string finish();

 private:
  void begin(std::string_view name);
  std::string out_;
};

/// Splits an object into names and values, which are views into its text. Values are not checked
/// beyond their brackets and quotes.
class MemberReader {
 public:
  explicit MemberReader(std::string_view object) : rest_(object) {}

  enum class Next { member, end, malformed };
  /// Reads the next member: `name` without its quotes, with escapes as written, and `value` as
  /// JSON. An empty text is malformed, though MemberWriter makes it of no member.
  Next next(std::string_view& name, std::string_view& value);

 private:
  bool take(char expected);
  void skip_space();
  std::string_view take_string();
  std::string_view take_value();
  Next finish();

  std::string_view rest_;
  bool begun_ = false;
};

}  // namespace runbook
