#pragma once
// Reads the options of the module's functions: the request, and what is expected of its answer.

#include "engine/io/http/http.h"
#include "engine/module/module.h"

namespace runbook::http {

/// Returns the request, whose may_go_to the caller has to set. `root` is the folder to which
/// `ca_file` is relative. Throws Error(Code::option_invalid), effect none, which names the option.
HttpRequest read_request(const Call& call, std::string method, const std::string& root);

/// How a body is decoded.
enum class Decode { if_json, json, text };
/// Returns what the option `decode` says; if_json if it is not given.
Decode read_decode(const Call& call);

/// Returns the statuses that the option `expect` accepts; empty for 200 to 299. Throws
/// Error(Code::option_invalid).
std::vector<int> read_expected(const Call& call);

}  // namespace runbook::http
