#include "engine/step/values/value_tracker.h"

#include <filesystem>
#include <memory>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/secrets/secret_name.h"
#include "engine/base/text/valid_text.h"
#include "engine/io/process/added_variables.h"
#include "engine/journal/records/kinds.h"
#include "engine/step/session.h"
#include "engine/step/values/variables.h"

namespace runbook {
namespace {

/// A secret that a finished step has declared is unknown, so the present value cannot be concealed.
bool has_unknown_secret(const SecretVault& vault, const Json& value) {
  try {
    vault.reveal(value);
  } catch (const Error& error) {
    if (error.code != Code::secret_missing) {
      throw;
    }
    return true;
  }
  return false;
}

}  // namespace

ValueTracker& ValueTracker::of(Session& session) {
  if (!session.value_tracker) {
    session.value_tracker = std::make_shared<ValueTracker>(session);
  }
  return *session.value_tracker;
}

void ValueTracker::begin_session(Corrections corrections) {
  corrections_ = corrections;
  const RunState& state = session_.state();
  for (const auto& [scope, key, value] : records::results_of("env").all(state)) {
    if (!records::kEnvDefault.find(state, scope, key).value_or(false)) {
      recorded_.try_emplace(key.substr(1), value);
    }
  }
}

std::optional<std::string> ValueTracker::present_variable(const std::string& name) const {
  const char* text = keeps_variables() ? nullptr : find_exported_variable(name);
  std::error_code absent;
  // `env` accepts the name of a secret only for the path of a file.
  if (text == nullptr ||
      (names_secret(name) && !std::filesystem::is_regular_file(
                                 unchecked_local_path(text, session_.settings.root), absent))) {
    return std::nullopt;
  }
  return valid_text(session_.vault.conceal(std::string_view(text)));
}

/// A value at which a session has stopped lasts only if the next one repeats it or answers.
VariableVersions ValueTracker::valid_corrections(const std::string& name) const {
  VariableVersions versions =
      records::kCorrectedVariable.find(session_.state(), name).value_or(VariableVersions());
  if (!versions.empty() && !versions.back().is_applied) {
    const std::optional<std::string> present = present_variable(name);
    if (present ? *present != versions.back().value : corrections_ != Corrections::answered) {
      versions.pop_back();
    }
  }
  return versions;
}

std::optional<Json> ValueTracker::kept_variable(const std::string& name) const {
  const auto recorded = recorded_.find(name);
  const VariableVersions versions = valid_corrections(name);
  if ((versions.empty() && recorded == recorded_.end()) ||
      (is_ambient_variable(name) && find_variable(name) != nullptr) ||
      (!keeps_variables() && find_exported_variable(name) != nullptr)) {
    return std::nullopt;
  }
  return versions.empty() ? recorded->second : Json(versions.back().value);
}

Json ValueTracker::corrected_variable(const std::string& name, const Json& recorded) {
  const RunState& state = session_.state();
  if (!session_.settings.resumed) {
    return recorded;
  }
  VariableVersions versions = valid_corrections(name);
  const Json used = versions.empty() ? recorded : Json(versions.back().value);
  if (const std::optional<std::string> present = present_variable(name);
      present && *present != (used.is_string() ? used.get<std::string>() : dump_json(used))) {
    versions.push_back({.since = state.last + 1, .value = *present, .is_applied = may_act_});
    session_.notice(kVariablePrefix + name + " has a new value");
  }
  if (corrections_ != Corrections::forbidden &&
      versions != records::kCorrectedVariable.find(state, name).value_or(VariableVersions())) {
    session_.journal.append(records::kCorrectedVariable.event(versions, name));
  }
  return versions.empty() ? recorded : Json(versions.back().value);
}

void ValueTracker::record_changed_variables() {
  const RunState& state = session_.state();
  std::set<std::pair<std::string, Json>> results;  // the items of a loop repeat them
  for (const auto& entry : records::results_of("env").all(state)) {
    results.emplace(entry.key.substr(1), entry.value);
  }
  for (const auto& [name, versions] : records::kCorrectedVariable.all(state)) {
    if (!versions.empty()) {  // a rewind may have discarded the results that they replace
      results.emplace(name, versions.front().value);
    }
  }
  for (const auto& [name, value] : results) {
    if (!has_unknown_secret(session_.vault, value)) {
      corrected_variable(name, value);
    }
  }
  for (const auto& entry : records::kInheritedVariable.all(state)) {
    record_fingerprint(entry.first);
  }
}

void ValueTracker::apply_corrections() {
  may_act_ = true;
  for (auto& [name, versions] : records::kCorrectedVariable.all(session_.state())) {
    if (!versions.empty() && !std::exchange(versions.back().is_applied, true)) {
      session_.journal.append(records::kCorrectedVariable.event(versions, name));
    }
  }
}

/// Returns whether the variable is compared. A fingerprint is deliberately slow to compute.
bool ValueTracker::record_fingerprint(const std::string& name) {
  const auto [known, is_new] = fingerprinted_.try_emplace(name, false);
  const std::optional<std::string> text =
      is_new ? comparable_variable(session_, name) : std::nullopt;
  if (!text) {
    return known->second;
  }
  const RunState& state = session_.state();
  VariableVersions versions =
      records::kInheritedVariable.find(state, name).value_or(VariableVersions());
  const std::string fingerprint = session_.vault.fingerprint(*text);
  if (versions.empty() || versions.back().value != fingerprint) {
    versions.push_back({.since = state.last + 1, .value = fingerprint});
    session_.journal.append(records::kInheritedVariable.event(versions, name));
  }
  known->second = true;
  return true;
}

/// Returns null for the other code outside steps, which a comparison evaluates.
UsedValues* ValueTracker::values_of(const Scope& scope) {
  if (corrections_ == Corrections::forbidden || session_.settings.replay_only) {
    return nullptr;
  }
  if (scope.in_step()) {
    return &unfinished_[scope.attempt->path];
  }
  return setup_ ? &*setup_ : nullptr;
}

void ValueTracker::watch_parameters() {
  watches_parameters_ = true;
  last_recorded_.reset();
}

void ValueTracker::add_parameter(const Scope* scope, const std::optional<std::string>& name) {
  read_in_session_.insert(name.value_or("*"));
  if (scope == nullptr) {
    unattributed_read_ = session_.state().last;
  }
  UsedValues* values = values_of(scope != nullptr ? *scope : session_.root);
  if (values != nullptr && name) {
    values->parameters.insert(*name);
  } else if (values != nullptr) {
    values->has_all_parameters = true;
  }
}

void ValueTracker::add_inherited_variable(const Scope& scope, const std::string& name) {
  UsedValues* values = values_of(scope);
  if (values != nullptr && record_fingerprint(name)) {
    values->variables.insert(name);
  }
}

void ValueTracker::set_in_setup(bool is_inside) {
  const std::optional<UsedValues> recorded = records::kSetupValues.find(session_.state());
  const std::optional<UsedValues> used = std::exchange(setup_, std::nullopt);
  if (is_inside) {
    setup_ = recorded.value_or(UsedValues());
  } else if (used && used != recorded && corrections_ != Corrections::forbidden &&
             !session_.settings.replay_only) {
    session_.journal.append(records::kSetupValues.event(*used));
  }
}

void ValueTracker::end_step(const StepState& step) {
  const RunState& state = session_.state();
  UsedValues values;
  if (auto entry = unfinished_.extract(step.path)) {
    values = std::move(entry.mapped());
  }
  if ((only_waits(step.kind) && step.kind != Kind::wait) || is_ending(step.path)) {
    return;
  }
  // A probe can finish the attempt of an earlier session.
  const bool is_unknown = step.session != state.sessions || unattributed_read_ >= step.started;
  values.has_all_parameters = values.has_all_parameters || (is_unknown && watches_parameters_);
  values.read_in_session = read_in_session_;
  if (values != last_recorded_) {
    session_.journal.append(records::kStepValues.event(values, std::to_string(state.last + 1)));
    last_recorded_ = std::move(values);
  }
}

}  // namespace runbook
