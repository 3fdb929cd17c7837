#include "engine/lua/calls/secrets/resumed_secrets.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <limits>
#include <set>
#include <vector>

#include "engine/base/fs/file.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/io/process/added_variables.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/calls/secrets/secret_numbers.h"

namespace runbook::lua {
namespace {

constexpr std::string_view kEnvSource = "env ";
constexpr std::string_view kFileSource = "file ";
constexpr std::string_view kProfileSource = "profile ";
constexpr Sequence kNextCall = std::numeric_limits<Sequence>::max();

records::Rotations secret_rotations(const RunState& state, const std::string& name) {
  return records::kSecretRotations.find(state, name).value_or(records::Rotations());
}

/// Its members are empty if the run has no such record.
records::SecretSource secret_declaration(const RunState& state, const std::string& name) {
  return records::kSecretSource.find(state, name).value_or(records::SecretSource());
}

/// Returns the names of the secret parameters and of the declarations by secret().
std::set<std::string> declared_names(const RunState& state) {
  std::set<std::string> names;
  for (const auto& entry : state.created.secrets.items()) {
    names.insert(entry.key());
  }
  for (const auto& entry : records::kSecretFingerprint.all(state)) {
    names.insert(entry.first);
  }
  return names;
}

/// Returns the fingerprint that the secret had when that call began; empty if none is recorded.
std::string fingerprint_at(const RunState& state, const std::string& name, Sequence call) {
  std::string print = records::kSecretFingerprint.find(state, name).value_or("");
  if (print.empty() && state.created.secrets.contains(name)) {
    print = state.created.secrets.at(name).get<std::string>();
  }
  for (const auto& [last_call, rotated] : secret_rotations(state, name)) {
    if (last_call < call) {
      print = rotated;
    }
  }
  return print;
}

/// Returns the values that secret() may have read from this text, in any version.
std::set<std::string> readings_of(const std::string& text) {
  return {text, std::string(without_line_end(text)),
          text.substr(0, text.find_last_not_of("\r\n") + 1)};
}

std::set<std::string> source_values(const Session& session, const std::string& source,
                                    const std::filesystem::path& root) {
  if (source.starts_with(kProfileSource) && session.profile_secret) {
    const auto value = session.profile_secret(source.substr(kProfileSource.size()));
    return value ? std::set{*value} : std::set<std::string>();
  }
  if (source.starts_with(kEnvSource)) {
    const char* text = find_variable(source.substr(kEnvSource.size()));
    return text == nullptr ? std::set<std::string>() : readings_of(text);
  }
  if (!source.starts_with(kFileSource)) {
    return {};
  }
  const std::filesystem::path path = unchecked_local_path(source.substr(kFileSource.size()), root);
  std::error_code unreadable;
  if (!std::filesystem::is_regular_file(path, unreadable)) {  // a pipe can be read only once
    return {};
  }
  try {
    const std::string text = read_file(path, std::size_t{1} << 20);
    std::set<std::string> values = readings_of(text);
    values.emplace(value_in_file(text));
    return values;
  } catch (const Error&) {  // secret() or check_maskable() reports it if the value is needed
    return {};
  }
}

std::set<std::string> environment_values() {
  std::set<std::string> values;
  for (const auto& added : added_variables()) {
    values.merge(readings_of(added.second));
  }
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text = *entry;
    values.merge(readings_of(text.substr(text.find('=') + 1)));
  }
  return values;
}

/// Returns whether a step that may run again passed the value to a once call before it was declared
/// secret. With the value masked, that call would have other arguments and be made again.
bool is_plain_argument(const RunState& state, const std::string& value) {
  Redactor redactor;
  redactor.add("value", value);
  return std::ranges::any_of(state.calls, [&](const CallState& call) {
    const StepState* step = state.find_step(call.step);
    return (step == nullptr || !has_result(step->state)) &&
           !redactor.places(call.arguments.dump()).empty();
  });
}

/// Adds the candidate with this fingerprint to the vault. Returns false if none was added.
bool add_matching(Session& session, const std::string& name, const std::string& fingerprint,
                  const std::set<std::string>& candidates) {
  const auto found = std::ranges::find_if(candidates, [&](const std::string& value) {
    return value.size() >= kShortestSecret && session.vault.fingerprint(value) == fingerprint;
  });
  if (found == candidates.end() || is_plain_argument(session.state(), *found)) {
    return false;
  }
  session.vault.add(name, *found);
  return true;
}

/// Returns the value that this session has for a declared name.
std::optional<std::string> session_value(const SecretVault& vault, const std::string& name) {
  const std::optional<std::string> declared = vault.declared(name);
  return declared ? declared : vault.value(name);
}

/// The secrets that the recorded arguments of a call may contain.
class UsedSecrets {
 public:
  UsedSecrets(const SecretVault& vault, const Json& arguments)
      : vault_(vault), text_(vault.from_references(arguments).dump()) {}

  bool contains(const std::string& name) const {
    return has_placeholder(name) || has_placeholder(SecretVault::declared_name(name));
  }
  /// Returns whether they have a computed secret, which may be an encoding of any other.
  bool has_derived() const {
    return std::ranges::any_of(vault_.known(), [this](const auto& secret) {
      return secret.first.starts_with(kDerivedPrefix) && has_placeholder(secret.first);
    });
  }

 private:
  bool has_placeholder(const std::string& name) const {
    return text_.find(vault_.placeholder(name)) != std::string::npos;
  }

  const SecretVault& vault_;
  std::string text_;
};

Json without_credentials(Json arguments, const Function* function) {
  if (function != nullptr && arguments.is_object()) {
    for (const Option& option : function->options) {
      if (option.type == Type::secret) {
        arguments.erase(std::string(option.name));
      }
    }
  }
  return arguments;
}

/// Returns whether the value that the secret had for this call is masked, or now can be.
bool mask_former_value(Session& session, const std::string& name, const CallState& call) {
  const std::string print = fingerprint_at(session.state(), name, call.begun);
  const std::optional<std::string> value = session_value(session.vault, name);
  if (value && session.vault.fingerprint(*value) == print) {
    return true;
  }
  const bool is_rotated = value || print != fingerprint_at(session.state(), name, kNextCall);
  return add_matching(session, is_rotated ? name + " (before rotation)" : name, print,
                      environment_values());
}

/// Says how to supply the value that mask_former_value() has not found.
std::string supply_advice(const Session& session, const std::string& name) {
  const std::string source = secret_declaration(session.state(), name).source;
  const bool is_rotated = session_value(session.vault, name).has_value();
  if (!is_rotated && source.starts_with(kEnvSource)) {
    return fmt::format("set {} to the value that the secret \"{}\" had when the call was made",
                       source.substr(kEnvSource.size()), name);
  }
  if (!is_rotated && source.starts_with(kFileSource)) {
    return fmt::format(
        "take the value that the secret \"{}\" had when the call was made and write it to the file "
        "{}",
        name, source.substr(kFileSource.size()));
  }
  return fmt::format(
      "set an environment variable (its name does not matter) to the value that the secret \"{}\" "
      "had when the call was made",
      name);
}

}  // namespace

void restore_secrets(Session& session, const std::filesystem::path& root) {
  const RunState& state = session.state();
  for (const std::string& name : declared_names(state)) {
    if (!session.vault.declared(name)) {
      add_matching(session, name, fingerprint_at(state, name, kNextCall),
                   source_values(session, secret_declaration(state, name).source, root));
    }
  }
}

bool has_recorded_source(const Session& session, const std::string& name) {
  return !secret_declaration(session.state(), name).source.empty();
}

std::string latest_fingerprint(const RunState& state, const std::string& name) {
  return fingerprint_at(state, name, kNextCall);
}

void record_rotation(Session& session, const std::string& name, const std::string& fingerprint) {
  const RunState& state = session.state();
  const std::string former = latest_fingerprint(state, name);
  if (session.settings.replay_only || former.empty() || former == fingerprint) {
    return;
  }
  records::Rotations rotations = secret_rotations(state, name);
  if (rotations.empty()) {
    rotations.emplace_back(0, former);
  }
  const Sequence last_call = state.calls.empty() ? 0 : state.calls.back().begun;
  rotations.emplace_back(last_call, fingerprint);
  session.journal.append(records::kSecretRotations.event(rotations, name));
}

void record_rotations(Session& session, const CallSpec& spec) {
  if (spec.effect != Effect::once || !session.settings.resumed ||
      session.state().created.secrets.empty()) {
    return;
  }
  const UsedSecrets used(session.vault, spec.arguments);
  const bool has_derived = used.has_derived();
  for (const auto& parameter : session.state().created.secrets.items()) {
    const std::optional<std::string> value = session.vault.declared(parameter.key());
    if (value && (has_derived || used.contains(parameter.key()))) {
      record_rotation(session, parameter.key(), session.vault.fingerprint(*value));
    }
  }
}

std::optional<Outcome> check_maskable(Session& session, const CallState& call,
                                      const Function* function) {
  // A payment has no output, and must be settled without its key.
  if (!session.settings.resumed || !call.resource.empty()) {
    return std::nullopt;
  }
  const UsedSecrets used(session.vault, without_credentials(call.arguments, function));
  const bool has_derived = used.has_derived();
  std::vector<std::string> advice;
  for (const std::string& name : declared_names(session.state())) {
    // A command can also read the variable or file of its step's secret by itself.
    const bool is_of_step = secret_declaration(session.state(), name).step == call.step &&
                            !session_value(session.vault, name);
    if ((has_derived || is_of_step || used.contains(name)) &&
        !mask_former_value(session, name, call)) {
      advice.push_back(supply_advice(session, name));
    }
  }
  if (advice.empty()) {
    return std::nullopt;
  }
  Outcome outcome = Outcome::cannot_tell(
      fmt::format("its output was not read. The output may contain a secret that cannot be masked, "
                  "because the secret's value is missing or has changed. Before you try again, {}",
                  fmt::join(advice, ", and ")));
  Error error(Code::outcome_unknown,
              fmt::format("{} was interrupted in {}: {}", call.step, call.primitive, outcome.text));
  error.detail["needs_secret"] = true;
  outcome.error = error.to_json();
  return outcome;
}

}  // namespace runbook::lua
