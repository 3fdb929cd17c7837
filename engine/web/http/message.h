#pragma once
// HTTP requests and responses, as the rest of the web UI sees them.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace runbook::web {

/// The fields of a query string or a form.
class Fields {
 public:
  /// Decodes application/x-www-form-urlencoded text. The last of several equal names counts.
  /// Rejects invalid escapes, NUL bytes and invalid UTF-8.
  static Fields parse(std::string_view text);
  /// Returns the encoded form, without empty values.
  std::string encoded() const;

  /// Returns an empty string if the field is absent.
  const std::string& text(const std::string& name) const;
  bool has(const std::string& name) const { return !text(name).empty(); }
  /// Returns 0 if the field is absent. Rejects anything but decimal digits.
  std::uint64_t number(const std::string& name) const;

  std::map<std::string, std::string> values;
};

struct Request {
  std::string method, path, query, body;
  std::multimap<std::string, std::string> headers;  ///< names are in lower case

  /// Returns an empty string if the header is absent. Rejects a repeated header.
  std::string header(const std::string& name) const;
};

struct Response {
  int status = 200;
  std::string type = "application/json";
  std::string body;
};

/// Converts ASCII letters, for header and host names.
std::string lower_case(std::string text);

/// Throws Error(request_rejected), which is sent with this HTTP status.
[[noreturn]] void reject(int status, std::string message, std::string hint = "reload the page");

}  // namespace runbook::web
