#pragma once
// Which server a URL names, and what of it may be shown.

#include <string>
#include <string_view>

namespace runbook {

/// The server of a URL. Credentials go to no other.
struct HttpOrigin {
  std::string scheme;  ///< "http" or "https"
  std::string host;    ///< lower case, an IPv6 address without its brackets
  int port = 0;        ///< as written, else the scheme's own
  bool operator==(const HttpOrigin&) const = default;

  bool is_tls() const { return scheme == "https"; }
  /// Returns whether it is this machine: localhost, *.localhost, 127/8 or ::1. No proxy is meant
  /// for it.
  bool is_loopback() const;
  /// Returns "https://host:port/…", without the usual port: all else may have secrets in it.
  std::string shown() const;
};

/// Returns the server of an http or https URL. Throws Error(url_invalid), which says what is wrong,
/// and does not repeat the URL.
HttpOrigin parse_origin(std::string_view url);

/// Returns the text with %XX in place of all but letters, digits and "-._~".
std::string percent_encode(std::string_view text);

}  // namespace runbook
