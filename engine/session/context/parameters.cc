#include "engine/session/context/parameters.h"

#include "engine/base/numbers/hash.h"
#include "engine/base/text/valid_text.h"
#include "engine/io/process/added_variables.h"
#include "engine/session/context/variables.h"

namespace runbook {
namespace {

/// Returns "" if the variable is not set. Only a possible password needs the slow fingerprint.
std::string variable_fingerprint(const Parameter& parameter, const SecretVault& vault) {
  const char* text = find_variable(parameter.env);
  if (text == nullptr) {
    return {};
  }
  if (mask_credentials(text) != text || parameter.type == ParameterType::json) {
    return vault.fingerprint(text);
  }
  return to_hex(hmac_sha256(vault.placeholder(parameter.name), text)).substr(0, 16);
}

}  // namespace

bool is_typed_source(const std::string& source) {
  return source == "-p" || source == kKeptSource || source.starts_with("file ");
}

std::set<std::string> overriding_parameters(const Header& header,
                                            const SessionContext::Parameters& previous,
                                            const SecretVault& vault) {
  std::set<std::string> names;
  for (const Parameter& parameter : header.parameters) {
    const auto found = previous.find(parameter.name);
    if (found == previous.end() || !is_typed_source(found->second.source) ||
        parameter.type == ParameterType::secret) {
      continue;
    }
    const std::string now = variable_fingerprint(parameter, vault);
    if (now.empty() || found->second.overridden.value_or(now) == now) {
      names.insert(parameter.name);
    }
  }
  return names;
}

SessionContext::Parameters context_parameters(const Header& header, const RunOptions& options,
                                              const Inputs& inputs, const SecretVault& vault) {
  const Json& kept_sources = inputs.kept_sources;
  SessionContext::Parameters parameters;
  for (const Parameter& declared : header.parameters) {
    const std::string& name = declared.name;
    if (declared.type == ParameterType::secret ||
        (!inputs.values.contains(name) && !kept_sources.contains(name))) {
      continue;
    }
    SessionContext::Parameter& parameter = parameters[name];
    parameter.value = vault.to_references(inputs.values.value(name, Json()));
    parameter.source = valid_text(string_field(inputs.sources, name.c_str()));
    if ((parameter.source == "default" || parameter.value.is_null()) &&
        kept_sources.contains(name)) {
      parameter.source = string_field(kept_sources, name.c_str());
      if (inputs.previous.contains(name)) {
        parameter.overridden = inputs.previous.at(name).overridden;
      }
    }
    // A job does not see the environment in which the value was typed.
    if (is_typed_source(parameter.source) && !parameter.overridden && !declared.env.empty() &&
        options.submission == 0) {
      parameter.overridden = variable_fingerprint(declared, vault);
    }
  }
  return parameters;
}

}  // namespace runbook
