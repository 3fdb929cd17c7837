#pragma once
// The headers of a request as options say them: what modules/http and modules/jsonrpc, and every
// other that speaks HTTP, take alike.

#include <string>
#include <utility>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

using HttpHeaders = std::vector<std::pair<std::string, std::string>>;

/// Returns the headers that these options of a call ask for: `headers` { name = text, number or
/// list of them }, `basic` { user, password } and `bearer` (a text). Throws Error(option_invalid),
/// which names the option, and no value: for another shape, more than one kind of authorization,
/// and a user with a colon.
HttpHeaders read_http_headers(const Json& options);

/// Returns whether there is a header of this name, in any case.
bool has_header(const HttpHeaders& headers, std::string_view lower_case_name);

}  // namespace runbook
