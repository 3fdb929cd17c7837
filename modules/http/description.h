#pragma once
// Describes HTTP requests for a dry run.

#include <string>
#include <string_view>

#include "engine/module/module.h"

namespace runbook::http {

/// Returns "POST URL" and the body: a short JSON or form body without the values of fields whose
/// names suggest a secret, otherwise its size. Headers, credentials and query values are omitted.
std::string describe_request(const Call& call, std::string_view method);

}  // namespace runbook::http
