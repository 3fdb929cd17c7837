#pragma once
// The engine's rules for the options `stdin_file` and `stdout_file`. They apply to every primitive,
// also when it is mocked or planned. modules/streams.h transfers the data.

#include <filesystem>
#include <string>

#include "engine/base/json.h"
#include "engine/lua/calls/primitive.h"
#include "engine/step/session.h"

namespace runbook::lua {

/// Throws Error(option_invalid) if another option needs the same stream, or if a
/// failure would leave the old `stdout_file` unnoticed.
void check_stream_options(const std::string& primitive, const Json& options);

/// Throws Error(option_invalid) unless a command's option `expect` lists exit statuses, including
/// 0.
void check_expected_statuses(const Primitive& primitive, const Json& options);

/// Returns whether the call's only side effect is its `stdout_file`.
bool only_writes_stdout_file(const Json& options);

/// Marks the result of a call with `stdout_file` as redirected. If an operator has supplied it,
/// with `mark` or `--reuse`, nothing has written the file: then this throws Error(stream_failed) if
/// the file is missing, and warns if it exists.
void check_stdout_file(Session& session, Host& host, const Json& options, Json& result);

/// Returns " < in > out", or the parts of it that apply.
std::string redirection_text(const Json& options, const std::filesystem::path& root);

}  // namespace runbook::lua
