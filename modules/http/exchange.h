#pragma once
// Makes the request that a call asks for, and checks the answer.

#include "engine/module/module.h"

namespace runbook::http {

/// Returns { status, headers, body | base64, value, ms }: `base64` has a body that is not UTF-8,
/// and `value` is null if the body is not read as JSON. Throws Error(Code::http_status) if the
/// status is not expected, Unusable with Code::json_invalid if the body must be JSON and is not,
/// Error(Code::option_invalid), what HttpClient::send() does, and for a redirect Call::check_net().
Task<Json> exchange(Call& call, std::string method);

}  // namespace runbook::http
