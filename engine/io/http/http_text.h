#pragma once
// What people are told of a request: its address, and what the server said.

#include <string>
#include <string_view>

namespace runbook {

/// Returns the URL for people: "https://host:port/v3/…?page=…". The user, the values of the query
/// and long parts of the path, which may be keys, are left out, as are the session's secrets.
/// Throws Error(url_invalid).
std::string shown_url(std::string_view url);

/// Returns ": " and the beginning of a body, on one line, to end a message with. Empty if there is
/// no body.
std::string said_in(std::string_view body);

}  // namespace runbook
