#include "engine/lua/calls/secrets/outside.h"

#include <fmt/core.h>

#include <utility>

#include "engine/lua/values.h"

namespace runbook::lua {
namespace {

std::string masked_text(const SecretVault& vault, std::string_view text) {
  if (!vault.mentions(text)) {
    return std::string(text);
  }
  Redactor::Stream stream = vault.masked_stream();
  const std::string masked = stream.write(text);
  return masked + stream.finish();
}

}  // namespace

Json without_placeholders(const SecretVault& vault, Json said) {
  if (vault.empty()) {
    return said;
  }
  return change_strings(std::move(said),
                        [&vault](std::string_view text) { return masked_text(vault, text); });
}

Json stored_from_outside(const SecretVault& vault, Json said) {
  return escape_keys(without_placeholders(vault, std::move(said)));
}

void rethrow_from_outside(LiveCall& call) {
  const SecretVault& vault = *call.host().secrets;
  call.end_log();
  try {
    throw;
  } catch (Error& error) {
    error.message = masked_text(vault, error.message);
    error.hint = masked_text(vault, error.hint);
    error.detail = stored_from_outside(vault, std::move(error.detail));
    throw;
  } catch (const Json::exception& error) {
    throw Error(Code::tool_output,
                fmt::format("a response has an unexpected format: {}", error.what()));
  }
}

}  // namespace runbook::lua
