#include "engine/session/inputs.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/json_field.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/valid_text.h"
#include "engine/io/process/added_variables.h"
#include "engine/journal/submission.h"
#include "engine/lua/calls/secrets/resumed_secrets.h"
#include "engine/recipe/parameter_value.h"
#include "engine/session/admission.h"
#include "engine/session/changed_values.h"
#include "engine/session/context/parameters.h"
#include "engine/session/location/moved_project.h"
#include "engine/session/session_record.h"

namespace runbook {
namespace {

GivenParameters given_by(const RunOptions& options) {
  GivenParameters given;
  given.arguments = options.parameters;
  given.directory = options.directory;
  given.files = options.parameter_files;
  given.prompted = *options.prompted;
  given.profile = options.profile.get();
  given.environment = [](const std::string& name) -> std::optional<std::string> {
    const char* text = find_variable(name);
    return text == nullptr ? std::nullopt : std::optional<std::string>(text);
  };
  return given;
}

/// Values in clear → what the recipe may see.
Inputs conceal(CheckedParameters checked, const std::vector<Parameter>& declared,
               SecretVault& vault) {
  Inputs inputs;
  std::set<std::string, std::less<>> supplied;  // each session anew, and never kept
  for (const Parameter& parameter : declared) {
    if (parameter.type == ParameterType::secret) {
      supplied.insert(parameter.name);
    }
  }
  for (const SecretPart& secret : checked.secrets) {
    if (vault.is_placeholder(secret.value)) {
      continue;  // a recorded URL whose secret parts are placeholders already
    }
    inputs.fingerprints[secret.name] = vault.fingerprint(secret.value);
    if (supplied.contains(secret.name)) {
      vault.add(secret.name, secret.value);
    } else {
      refuse_short_secret(secret.name, secret.value);
      inputs.url_secrets[vault.add_made(secret.name, secret.value)] = secret.value;
    }
  }
  inputs.values = vault.conceal(std::move(checked.values));
  inputs.sources = checked.sources;
  inputs.notices.assign(checked.notices.begin(), checked.notices.end());
  if (!checked.relative_paths.empty()) {
    inputs.paths =
        vault.conceal(Json{{"relative", checked.relative_paths}, {"typed", checked.typed_paths}});
  }
  return inputs;
}

/// The same value, spelled as it is read today.
bool is_same(const Parameter& declared, const Json& recorded, const Json& given,
             const std::filesystem::path& root, SecretVault& vault) {
  ParameterReading reading = read_parameter_data(declared, recorded, root);
  return reading.problem.empty() && vault.conceal(std::move(reading.value)) == given;
}

/// Whether a value in clear is another one than that of the record. False without a record.
bool differs(const CheckedParameters& checked, const Parameter& declared,
             const RecordedParameters& recorded, const SecretVault& vault) {
  const std::string& name = declared.name;
  if (!checked.values.contains(name)) {
    return false;
  }
  if (declared.type == ParameterType::secret) {
    return recorded.fingerprints.contains(name) &&
           recorded.fingerprints[name] !=
               vault.fingerprint(checked.values[name].get<std::string>());
  }
  return recorded.values.contains(name) && checked.values[name] != recorded.values[name];
}

/// Runs that runbook 0.1.0 began have what it read: a comment is part of a value, and so is the
/// line end of a variable. The same file or variable is the same value still.
void take_as_first_read(CheckedParameters& checked, const std::vector<Parameter>& declared,
                        GivenParameters given, const RecordedParameters& recorded,
                        const std::filesystem::path& root, const SecretVault& vault) {
  const auto is_other = [&](const Parameter& parameter) {
    return differs(checked, parameter, recorded, vault);
  };
  if (std::ranges::none_of(declared, is_other)) {
    return;
  }
  given.rules = EnvRules::first_release;
  CheckedParameters first;
  try {
    first = check_parameters(declared, given, root);
  } catch (const Error&) {
    return;  // it would have refused them
  }
  for (const Parameter& parameter : declared) {
    const std::string& name = parameter.name;
    if (is_other(parameter) && first.values.contains(name) &&
        !differs(first, parameter, recorded, vault)) {
      checked.values[name] = first.values[name];
      const auto secret = std::ranges::find(checked.secrets, name, &SecretPart::name);
      if (secret != checked.secrets.end()) {
        secret->value = first.values[name].get<std::string>();
      }
    }
  }
}

/// Updates the record of path parameters (moved_project.h) for one that has a new value.
void replace_recorded_path(Json& record, const Inputs& inputs, const std::string& name,
                           bool has_other_root) {
  for (const auto& [part, values] : inputs.paths.items()) {
    if (values.contains(name)) {
      const bool is_absolute = has_other_root && part == "relative";
      record[part][name] = is_absolute ? inputs.values.at(name) : values.at(name);
    } else if (record.contains(part)) {
      record[part].erase(name);
    }
  }
}

/// Adds the answer that avoids an Error(parameters_invalid), if there is one.
void offer_recorded_values(Error& error, const Header& header, const RunOptions& options,
                           const RecordedParameters& recorded,
                           const CommandLine::Options& placement) {
  if (error.code != Code::parameters_invalid || !resolves_parameters_again(options)) {
    return;
  }
  if (auto names = keepable_parameters(error, header.parameters, recorded, options);
      !names.empty()) {
    add_answer(error, {"or continue with the recorded values",
                       {keeping_command(options, std::move(names), placement)}});
  }
}

Inputs resolved_inputs(const Header& header, const RunOptions& options,
                       const RecordedParameters& recorded, SecretVault& vault) {
  std::vector<Parameter> declared = header.parameters;
  GivenParameters given = given_by(options);
  Json kept_sources = prepare_resumed_parameters(declared, given, recorded, options);
  CheckedParameters checked;
  try {
    checked = check_parameters(declared, given, options.base());
  } catch (Error& error) {
    offer_recorded_values(error, header, options, recorded, {});
    throw;
  }
  take_as_first_read(checked, declared, given, recorded, options.base(), vault);
  Inputs inputs = conceal(std::move(checked), declared, vault);
  for (const auto& [name, submitted] : options.submitted_values.items()) {
    const std::string& source = string_field(inputs.sources, name.c_str());
    // A job receives the values of -P in a temporary file.
    const bool is_typed = !given.files.empty() && source == "file " + given.files.back().name();
    if (is_typed ||
        (source == "default" && kept_sources.value(name, Json()) == submitted.at("source"))) {
      inputs.sources[name] = submitted.at("source");
    }
  }
  inputs.kept_sources = std::move(kept_sources);
  inputs.recorded_files = recorded.files;
  std::ranges::transform(given.earlier_files, std::back_inserter(inputs.files), &EarlierFile::file);
  std::ranges::copy(given.files, std::back_inserter(inputs.files));
  return inputs;
}

/// Gives each value that is only spelled differently, or has moved with the project, its recorded
/// form. A parameter that has lost its value is recorded without one.
void match_recorded_values(Inputs& inputs, const Header& header, const RunOptions& options,
                           const RecordedParameters& recorded, SecretVault& vault) {
  const Json relative_before = recorded.paths.value("relative", Json::object());
  const Json relative_now = inputs.paths.value("relative", Json::object());
  for (const Parameter& parameter : header.parameters) {
    const std::string& name = parameter.name;
    const Json& before = field_or_null(recorded.values, name);
    if (!inputs.values.contains(name) && recorded.values.contains(name)) {
      inputs.kept_sources.emplace(name, "default");
    } else if (!before.is_null() && before != inputs.values.at(name)) {
      const bool is_same_path = relative_now.contains(name) && !is_typed_parameter(options, name) &&
                                relative_now.at(name) == relative_before.value(name, Json());
      if (is_same_path ||
          is_same(parameter, before, inputs.values.at(name), options.base(), vault)) {
        inputs.values[name] = before;
      }
    }
  }
}

}  // namespace

Inputs first_inputs(const Header& header, const RunOptions& options, SecretVault& vault) {
  Inputs inputs = conceal(check_parameters(header.parameters, given_by(options), options.base()),
                          header.parameters, vault);
  inputs.files = options.parameter_files;
  inputs.current = context_parameters(header, options, inputs, vault);
  return inputs;
}

Inputs resumed_inputs(const Header& header, const RunOptions& options,
                      const RecordedParameters& recorded, SecretVault& vault, bool can_restart) {
  Inputs inputs = resolved_inputs(header, options, recorded, vault);
  reject_changed_secrets(header, options, recorded.fingerprints, inputs);
  match_recorded_values(inputs, header, options, recorded, vault);
  reject_changed_values(header, options, recorded, inputs, can_restart);
  for (const Parameter& parameter : header.parameters) {
    const std::string& name = parameter.name;
    if (inputs.values.contains(name) && inputs.sources.at(name) != "default" &&
        !recorded.values.contains(name)) {
      inputs.late.push_back(name);
    }
  }
  return inputs;
}

Inputs resumed_inputs(const Header& header, const RunOptions& options, const RunState& state,
                      SecretVault& vault) {
  SessionPaths paths = session_paths(header, options, state, vault);
  const event::RunCreated& created = state.created;
  RecordedParameters recorded{
      .values = added_parameters(state),
      .sources = recorded_sources(state, options),
      .fingerprints = created.secrets,
      .paths = paths.record,
      .files = recorded_parameter_files(state, header, options, vault),
      .limit = created.item_limit.is_string() ? value_text(created.item_limit) : "",
      .once_for = created.once_for.is_string() ? value_text(created.once_for) : "",
      .cluster = options.submission == 0 ? "" : state.submission.value().cluster,
      .awaits_first_session = awaits_first_session(state)};
  for (const auto& secret : recorded.fingerprints.items()) {
    secret.value() = lua::latest_fingerprint(state, secret.key());
  }
  for (const auto& [name, value] : created.parameters.items()) {
    recorded.values[name] = value;
  }
  auto previous = recorded_context(state)
                      .value_or(SessionContext())
                      .parameters.value_or(SessionContext::Parameters());
  for (const auto& [name, parameter] : previous) {
    recorded.values[name] = parameter.value;
  }
  for (const auto& [name, value] : paths.values.items()) {
    recorded.values[name] = value;
    if (previous.contains(name)) {
      previous[name].value = value;
    }
  }
  recorded.values = vault.from_references(std::move(recorded.values));
  recorded.overriding = overriding_parameters(header, previous, vault);
  const bool can_restart = options.once_for.empty() && !created.once_for.is_string() &&
                           !runs_on_cluster(state) && !refusal_to_restart(state, options.run);
  Inputs inputs = resumed_inputs(header, options, recorded, vault, can_restart);
  inputs.previous = std::move(previous);
  inputs.current = context_parameters(header, options, inputs, vault);
  for (const auto& [name, value] : inputs.values.items()) {
    if (inputs.current.contains(name) && value != field_or_null(recorded.values, name)) {
      replace_recorded_path(paths.record, inputs, name,
                            options.root != paths.record.value("root", created.root));
    }
  }
  inputs.paths = std::move(paths.record);
  if (awaits_first_session(state)) {
    inputs.late.clear();  // they become part of the run's own parameters
  } else {
    inputs.path_notices = std::move(paths.notices);
  }
  return inputs;
}

Json values_for_job(const Header& header, const RunOptions& options, const RunState& state,
                    const SecretVault& vault, const CommandLine::Options& placement) {
  RecordedParameters recorded{.sources = recorded_sources(state, options),
                              .files = recorded_parameter_files(state, header, options, vault)};
  for (const GivenFile& file : options.parameter_files) {
    if (file.is_repeatable()) {
      recorded.files.push_back({valid_text(file.name()), file, "", false});
    }
  }
  for (const auto& entry : recorded.sources.items()) {
    recorded.values[entry.key()] = nullptr;  // so a value that stays is left to the job
    recorded.overriding.insert(entry.key());
  }
  const auto file_of = [&recorded](const Json& sources, const std::string& name) {
    return file_of_source(recorded, string_field(sources, name.c_str()));
  };
  std::vector<Parameter> declared = header.parameters;
  GivenParameters given = given_by(options);
  const Json kept = prepare_resumed_parameters(declared, given, recorded, options);
  for (Parameter& parameter : declared) {
    parameter.required = parameter.required && parameter.unless.empty() &&
                         file_of(recorded.sources, parameter.name) != nullptr;
  }
  CheckedParameters checked;
  try {
    checked = check_parameters(declared, given, options.base());
  } catch (Error& error) {
    offer_recorded_values(error, header, options, recorded, placement);
    throw;
  }
  checked.values.update(checked.relative_paths);
  const Json sources = checked.sources;
  Json values = Json::object();
  for (const Parameter& parameter : declared) {
    const std::string& name = parameter.name;
    const std::string source = sources.value(name, "default");
    const RecordedFile* file = file_of(sources, name);
    const bool has_left_file = !kept.contains(name) && !is_typed_source(source) &&
                               file_of(recorded.sources, name) != nullptr;
    if (file != nullptr || has_left_file || source.starts_with("env ")) {
      values[name] = {{"value", checked.values.value(name, Json())},
                      {"source", file == nullptr ? source : "file " + file->name}};
    }
  }
  return values;
}

}  // namespace runbook
