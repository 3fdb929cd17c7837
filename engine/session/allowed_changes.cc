#include "engine/session/allowed_changes.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/secrets/secret_parts.h"
#include "engine/base/text/suggestion.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/parameter_records.h"
#include "engine/journal/records/used_values.h"
#include "engine/session/context/variables.h"
#include "engine/session/parameter_sources.h"

namespace runbook {
namespace {

void add_child_parameters(std::vector<std::string>& names, const RunState& state) {
  for (const auto& child : records::kChildCall.all(state)) {
    for (const auto& parameter : child.value.parameters.items()) {
      names.push_back(child.value.prefix + "/" + parameter.key());
    }
  }
}

/// Returns the variables that the recipe has read, or that its scripts have expanded.
std::set<std::string> used_variables(const RunState& state) {
  std::set<std::string> names;
  for (const auto& result : records::results_of("env").all(state)) {
    names.insert(result.key.substr(1));
  }
  for (const auto& kind : {records::kCorrectedVariable, records::kInheritedVariable}) {
    for (const auto& entry : kind.all(state)) {
      names.insert(entry.first);
    }
  }
  return names;
}

void check_kept_parameters(const Header& header, const RunState& state, const RunOptions& options) {
  std::vector<std::string> known;
  for (const Parameter& parameter : header.parameters) {
    if (parameter.type != ParameterType::secret) {
      known.push_back(parameter.name);
    }
  }
  add_child_parameters(known, state);
  for (const std::string& name : options.keep) {
    if (std::ranges::count(known, name) == 0) {
      throw Error(Code::parameters_invalid,
                  fmt::format("--keep {}: the run has no such parameter, or it is a secret, whose "
                              "value is not recorded{}",
                              name, did_you_mean(name, known)));
    }
    if (is_typed_parameter(options, name)) {
      throw Error(Code::usage, fmt::format("--keep and -p both name the parameter {}", name),
                  "pass only one of them");
    }
  }
}

}  // namespace

std::set<std::string> changes_allowed(const RunState& state, const RunOptions& options) {
  std::set<std::string> names(options.may_change.begin(), options.may_change.end());
  for (const auto& entry : records::kMayChange.all(state)) {
    names.insert(entry.first);
  }
  return names;
}

bool is_kept_child_parameter(const RunState& state, const RunOptions& options,
                             const std::string& name) {
  return std::ranges::count(options.keep, name) > 0 ||
         records::kKeptChildParameter.exists(state, name);
}

void allow_changes(Header& header, const RunState& state, const RunOptions& options) {
  if (!options.keep.empty()) {
    check_kept_parameters(header, state, options);
  }
  std::vector<std::string> known;  // parameters, and what the recipe asked for by secret()
  for (const Parameter& parameter : header.parameters) {
    known.push_back(parameter.name);
  }
  for (const auto& entry : records::kSecretFingerprint.all(state)) {
    known.push_back(entry.first);
  }
  if (!options.may_change.empty()) {
    for (const auto& target : state.targets) {
      known.push_back(target.first);
    }
    add_child_parameters(known, state);
    std::ranges::copy(used_variables(state), std::back_inserter(known));
    const SessionContext context = recorded_context(state).value_or(SessionContext());
    for (const auto& variable : context.variables.value_or(SessionContext::Values())) {
      known.push_back(variable.first);
    }
  }
  for (const std::string& name : options.may_change) {
    if (std::ranges::find(known, name) == known.end() && !is_system_variable(name)) {
      throw Error(Code::parameters_invalid,
                  fmt::format("--may-change {}: the run has no such parameter or secret{}", name,
                              did_you_mean(name, known)));
    }
  }
  // The next session compares other values with this one's, so a later change asks again.
  std::set<std::string> allowed(options.may_change.begin(), options.may_change.end());
  for (const auto& secret : state.created.secrets.items()) {
    const std::string owner = parameter_of_secret(secret.key());
    if (records::kMayChange.exists(state, owner)) {
      allowed.insert(owner);
    }
  }
  for (Parameter& parameter : header.parameters) {
    parameter.may_change = parameter.may_change || allowed.contains(parameter.name);
  }
}

void record_allowed_changes(Journal& journal, const RunOptions& options,
                            const SessionContext::Parameters& parameters) {
  for (const std::string& name : options.may_change) {
    journal.append(records::kMayChange.event(true, name));
    if (used_variables(journal.state()).contains(name)) {
      // As for a parameter, a later change asks again. The flag of a system variable lasts.
      const std::uint32_t sessions =
          is_system_variable(name) ? UINT32_MAX : journal.state().sessions;
      journal.append(records::kAllowedVariable.event(sessions, name));
    }
  }
  for (const std::string& name : options.keep) {
    if (!parameters.contains(name)) {  // the context lacks a called recipe's parameters
      journal.append(records::kKeptChildParameter.event(true, name));
    }
  }
}

}  // namespace runbook
