#include "engine/session/inputs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <set>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/submission.h"
#include "engine/lua/calls/secrets/resumed_secrets.h"
#include "engine/recipe/parameter_value.h"
#include "engine/recipe/profile.h"
#include "engine/recipe/profile_parameters.h"
#include "engine/session/admission.h"
#include "engine/session/context/parameters.h"
#include "engine/session/kept_value_notice.h"
#include "engine/session/location/moved_project.h"
#include "engine/session/repeated_command.h"
#include "engine/session/session_record.h"
#include "engine/session/start_command.h"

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
    const char* text = std::getenv(name.c_str());
    return text == nullptr ? std::nullopt : std::optional<std::string>(text);
  };
  return given;
}

/// Values in clear → what the recipe may see.
Inputs conceal(const CheckedParameters& checked, const std::vector<Parameter>& declared,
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
  inputs.values = vault.conceal(checked.values);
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
  const ParameterReading reading = read_parameter_data(declared, recorded, root);
  return recorded == given || (reading.problem.empty() && vault.conceal(reading.value) == given);
}

/// What the run recorded when it began.
struct RecordedInputs {
  const Json& values;  ///< secrets as placeholders
  const Json& fingerprints;
};

/// Whether a value in clear is another one than that of the record. False without a record.
bool differs(const CheckedParameters& checked, const Parameter& declared,
             const RecordedInputs& recorded, const SecretVault& vault) {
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
                        GivenParameters given, const RecordedInputs& recorded,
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

/// Returns whether the run got the parameter from -p or -P.
bool was_typed(const event::RunCreated& created, const std::string& name) {
  return is_typed_source(string_field(created.sources, name.c_str()));
}

/// Keeps the profile from changing recorded values. A parameter with may_change follows the
/// profile, unless the run overrode it with -p or -P.
void freeze_profile(const std::vector<Parameter>& declared, const event::RunCreated& created,
                    GivenParameters& given) {
  for (const Parameter& parameter : declared) {
    const std::string& name = parameter.name;
    if (parameter.type == ParameterType::secret || !created.parameters.contains(name) ||
        !is_in_profile(*given.profile, name)) {
      continue;
    }
    if (!parameter.may_change || was_typed(created, name)) {
      given.frozen.insert(name);
    }
  }
}

/// Returns the options that would start the run again.
RunOptions with_recorded_options(RunOptions options, const event::RunCreated& created) {
  if (options.limit.empty() && created.item_limit.is_string()) {
    options.limit = created.item_limit.get<std::string>();
  }
  if (options.once_for.empty() && created.once_for.is_string()) {
    options.once_for = created.once_for.get<std::string>();
  }
  return options;
}

/// Returns the values that a new run needs besides this command's -p and -P. The others are null.
Json restart_values(Json recorded, const Inputs& inputs) {
  for (const auto& entry : recorded.items()) {
    if (is_typed_source(string_field(inputs.sources, entry.key().c_str()))) {
      entry.value() = nullptr;
    } else if (inputs.values.contains(entry.key())) {
      entry.value() = inputs.values.at(entry.key());
    }
  }
  return recorded;
}

/// A dry run only plans the new run, and so cancels nothing.
Advice::Answer start_over_answer(const Invocation& start, bool can_restart) {
  Advice::Answer answer{.meaning = "Start over", .layout = Advice::Layout::below};
  if (const std::optional<CommandLine> restart = restart_command(start); restart && can_restart) {
    answer.commands = {*restart};
    return answer;
  }
  if (!start.has("--dry-run")) {
    answer.commands = {CommandLine{"cancel", start.run}};
  }
  // The --once-for value of a cancelled run can be reused only with --fresh.
  answer.commands.emplace_back(start.has("--once-for") ? fresh_start_command(start)
                                                       : start_command(start));
  return answer;
}

/// Only a person can tell a key that was rotated from one that is mistyped or of another account.
[[noreturn]] void refuse_changed(const std::set<std::string>& secrets, const RunOptions& options) {
  CommandLine::Options allowed;
  for (const std::string& name : secrets) {
    allowed.push_back(option_with_value("--may-change", name));
  }
  const Invocation accepting = invocation_of(options, options.run).with(allowed);
  std::vector<Advice::Answer> answers{
      {"if it was rotated or corrected, continue with the new value",
       {repeated_command(accepting)}}};
  if (options.purpose == Purpose::run && options.rerun.empty() && options.from.empty()) {
    answers.push_back({"to also repeat a step with its side effects, name that step",
                       {repeated_command(accepting, {{"--rerun STEP"}})}});
  }
  const CommandLine cancel{
      "cancel", options.run,
      options.purpose == Purpose::cancel ? CommandLine::Options{{"--force"}} : allowed};
  answers.push_back(
      {"if the new value is a mistake, restore the original one, and repeat your command"});
  answers.push_back({"to give up, cancel the run", {cancel}});
  answers.push_back({"if it differs in every session, declare it with may_change = true"});
  throw answered_error(Code::secret_changed,
                       fmt::format("{} {} changed since the run was started",
                                   fmt::join(secrets, ", "), secrets.size() == 1 ? "has" : "have"),
                       std::move(answers), Json{{"secrets", secrets}});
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

}  // namespace

Inputs first_inputs(const Header& header, const RunOptions& options, SecretVault& vault) {
  Inputs inputs = conceal(check_parameters(header.parameters, given_by(options), options.base()),
                          header.parameters, vault);
  inputs.current = context_parameters(header, options, inputs, {}, vault);
  return inputs;
}

Inputs resumed_inputs(const Header& header, const RunOptions& options,
                      const event::RunCreated& created, SecretVault& vault, const Json& added,
                      const Json& typed_paths, const std::set<std::string>& overriding,
                      bool can_restart) {
  const Json& fingerprints = created.secrets;
  const Json values = vault.from_references(created.parameters);
  const Json later = vault.from_references(added);
  std::vector<Parameter> declared = header.parameters;
  std::set<std::string, std::less<>> changing;
  for (Parameter& parameter : declared) {
    if (parameter.may_change) {
      changing.insert(parameter.name);
    }
    const bool is_secret = parameter.type == ParameterType::secret;
    if (!is_secret && values.contains(parameter.name)) {
      // A job cannot repeat the -p that has overridden the cluster's variable.
      if (!parameter.may_change ||
          (options.submission != 0 && was_typed(created, parameter.name))) {
        parameter.env.clear();
      }
      parameter.fallback = values[parameter.name];
      parameter.required = false;
    } else if (!is_secret && later.contains(parameter.name)) {
      parameter.fallback = later[parameter.name];
      parameter.required = false;
    }
    parameter.fixed = options.own_parameters && !parameter.may_change && !is_secret &&
                      (values.contains(parameter.name) || later.contains(parameter.name));
  }
  GivenParameters given = given_by(options);
  given.is_resume = true;
  given.typed_paths = typed_paths;
  given.frozen = overriding;
  if (given.profile != nullptr) {
    freeze_profile(declared, created, given);
  }
  CheckedParameters checked = check_parameters(declared, given, options.base());
  take_as_first_read(checked, declared, given, {values, fingerprints}, options.base(), vault);
  Inputs inputs = conceal(checked, declared, vault);
  std::set<std::string> changed;
  for (const auto& [name, print] : fingerprints.items()) {
    const std::string parameter = name.substr(0, name.find('.'));  // of a part of a URL
    if (!changing.contains(parameter) && inputs.fingerprints.contains(name) &&
        inputs.fingerprints[name] != print) {
      changed.insert(parameter);
    }
  }
  if (!changed.empty()) {
    refuse_changed(changed, options);
  }
  for (const Parameter& parameter : declared) {
    if (values.contains(parameter.name) && inputs.values.contains(parameter.name) &&
        is_same(parameter, values[parameter.name], inputs.values[parameter.name], options.base(),
                vault)) {
      inputs.values[parameter.name] = values[parameter.name];
    }
  }
  std::vector<std::string> sentences;
  for (const auto& [name, value] : values.items()) {
    const bool is_compared = !changing.contains(name) && !fingerprints.contains(name);
    if (is_compared && inputs.values.contains(name) && inputs.values[name] != value) {
      const auto parameter = std::ranges::find(declared, name, &Parameter::name);
      const bool is_hidden = may_hold_secret(*parameter, nullptr);  // a URL has placeholders
      changed.insert(name);
      sentences.push_back(is_hidden
                              ? fmt::format("{} has changed since the run was started", name)
                              : fmt::format("{} was {} when the run was started, but is now {}",
                                            name, value.dump(), inputs.values[name].dump()));
    }
  }
  if (!changed.empty()) {
    const Invocation start = typed_invocation(with_recorded_options(options, created),
                                              header.parameters, restart_values(values, inputs));
    throw answered_error(Code::parameters_changed, fmt::format("{}", fmt::join(sentences, "; ")),
                         {{"Keep the old value", {plain_resume(start)}, Advice::Layout::below},
                          start_over_answer(start, can_restart)},
                         Json{{"parameters", changed}});
  }
  for (const Parameter& parameter : header.parameters) {
    const std::string& name = parameter.name;
    const bool is_given = inputs.values.contains(name) && checked.sources[name] != "default";
    if (!values.contains(name) && is_given && inputs.values[name] != later.value(name, Json())) {
      inputs.late.push_back(name);
    }
    if (values.contains(name) && !is_given && parameter.type != ParameterType::secret &&
        !overriding.contains(name)) {
      if (std::string change = kept_value_notice(parameter, given.profile, created, values[name],
                                                 vault, can_restart);
          !change.empty()) {
        inputs.notices.emplace_back(std::move(change));
      }
    }
  }
  return inputs;
}

Inputs resumed_inputs(const Header& header, const RunOptions& options, const RunState& state,
                      SecretVault& vault) {
  SessionPaths paths = session_paths(header, options, state, vault);
  event::RunCreated created = state.created;
  created.root = paths.record.value("root", created.root);
  for (const auto& secret : created.secrets.items()) {
    secret.value() = lua::latest_fingerprint(state, secret.key());
  }
  Json added = added_parameters(state);
  auto previous = recorded_context(state)
                      .value_or(SessionContext())
                      .parameters.value_or(SessionContext::Parameters());
  for (const auto& [name, parameter] : previous) {
    Json& recorded = created.parameters.contains(name) ? created.parameters : added;
    if (recorded.contains(name)) {
      recorded[name] = parameter.value;
      created.sources[name] = parameter.source;
    }
  }
  for (const auto& [name, value] : paths.values.items()) {
    Json& recorded = created.parameters.contains(name) ? created.parameters : added;
    recorded[name] = value;
    if (previous.contains(name)) {
      previous[name].value = value;
    }
  }
  const bool can_restart = options.once_for.empty() && !created.once_for.is_string() &&
                           !runs_on_cluster(state) && !refusal_to_restart(state, options.run);
  Inputs inputs =
      resumed_inputs(header, options, created, vault, added, paths.record.value("typed", Json()),
                     overriding_parameters(header, previous, vault), can_restart);
  inputs.previous = std::move(previous);
  inputs.current = context_parameters(header, options, inputs, created.sources, vault);
  for (const auto& [name, parameter] : inputs.current) {
    const bool is_replaced =
        created.parameters.contains(name) && created.parameters[name] != parameter.value;
    if (is_replaced || std::ranges::count(inputs.late, name) > 0) {
      replace_recorded_path(paths.record, inputs, name, options.root != created.root);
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

}  // namespace runbook
