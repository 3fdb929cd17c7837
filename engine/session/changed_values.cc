#include "engine/session/changed_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/json_field.h"
#include "engine/base/secrets/secret_parts.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/base/text/shown_text.h"
#include "engine/recipe/parameter_value.h"
#include "engine/session/context/parameters.h"
#include "engine/session/repeated_command.h"
#include "engine/session/start_command.h"

namespace runbook {
namespace {

/// Returns the values that a new run needs besides this command's -p and -P.
Json restart_values(const Json& recorded, const Inputs& inputs, bool is_job) {
  Json values = Json::object();
  for (const auto& entry : recorded.items()) {
    if (is_job || !is_typed_source(string_field(inputs.sources, entry.key().c_str()))) {
      values[entry.key()] = field_or_null(inputs.values, entry.key());
    }
  }
  return values;
}

/// The last answer starts the new run. A dry run only plans that, and so cancels nothing.
std::vector<Answer> with_start_over(std::vector<Answer> answers, const Invocation& start,
                                    bool can_restart) {
  if (const std::optional<CommandLine> restart = restart_command(start); restart && can_restart) {
    answers.push_back({"Start over", restart});
    return answers;
  }
  const bool cancels = !start.has("--dry-run");
  if (cancels) {
    answers.push_back({"Or cancel the run", CommandLine{"cancel", start.run}});
  }
  // The --once-for value of a cancelled run can be reused only with --fresh.
  answers.push_back({cancels ? "Then start over" : "Start over",
                     start.has("--once-for") ? fresh_start_command(start) : start_command(start)});
  return answers;
}

/// Only a person can tell a key that was rotated from one that is mistyped or of another account.
[[noreturn]] void refuse_changed(const std::set<std::string>& secrets, const Json& fingerprints,
                                 const RunOptions& options) {
  CommandLine::Options allowed;
  for (const std::string& name : secrets) {
    allowed.push_back(option_with_value("--may-change", name));
  }
  const Invocation accepting = invocation_of(options, options.run).with(allowed);
  std::vector<Answer> answers{{"if it was rotated or corrected, continue with the new value",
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
  const auto is_whole_secret = [&](const std::string& name) { return fingerprints.contains(name); };
  if (options.purpose == Purpose::run && std::ranges::none_of(secrets, is_whole_secret)) {
    answers.push_back({"or keep the recorded URL", {keeping_command(options, secrets)}});
  }
  answers.push_back({"to give up, cancel the run", {cancel}});
  Error error =
      answered_error(Code::secret_changed,
                     fmt::format("{} {} changed since the run was started",
                                 fmt::join(secrets, ", "), secrets.size() == 1 ? "has" : "have"),
                     std::move(answers), Json{{"secrets", secrets}});
  if (options.purpose == Purpose::run) {  // a cancel or an undo uses the stored recipe
    Decision decision = *error.decision;
    decision.findings.emplace_back(
        "If it only authenticates, declare the parameter with may_change = true, and resume.");
    set_decision(error, std::move(decision));
  }
  throw error;
}

bool has_other_value(const Parameter& parameter, const RecordedParameters& recorded,
                     const Inputs& inputs) {
  const std::string& name = parameter.name;
  const bool is_compared = parameter.type == ParameterType::secret
                               ? recorded.values.contains(name) && inputs.values.contains(name)
                               : recorded.values.contains(name) ||
                                     (may_be_unset(parameter) && !recorded.awaits_first_session);
  return is_compared && !parameter.may_change && !recorded.fingerprints.contains(name) &&
         field_or_null(inputs.values, name) != field_or_null(recorded.values, name);
}

std::string parameter_change_text(const Parameter& parameter, const Json& before,
                                  const Inputs& inputs) {
  const std::string& name = parameter.name;
  const std::string& source = string_field(inputs.sources, name.c_str());
  const std::string origin = source.empty() || source == "-p" ? "" : " (" + one_line(source) + ")";
  if (may_hold_secret(parameter, nullptr) ||  // a URL has placeholders
      !url_logins(Json::array({before, inputs.values.value(name, Json())})).empty()) {
    return fmt::format("{} has changed since the run was started{}", name, origin);
  }
  const auto shown = [](const Json& value) {
    return value.is_null() ? "not set" : value.is_string() ? value.dump() : value_text(value);
  };
  return fmt::format("{} was {} when the run was started, but is now {}{}", name, shown(before),
                     shown(inputs.values.value(name, Json())), origin);
}

}  // namespace

CommandLine keeping_command(const RunOptions& options, std::set<std::string> names,
                            const CommandLine::Options& placement) {
  names.insert(options.keep.begin(), options.keep.end());
  CommandLine::Options own;
  for (const std::string& name : names) {
    own.push_back(option_with_value("--keep", name));
  }
  // A --rerun was meant to apply the new value.
  const Invocation rejected = invocation_of(options, options.run).with(placement);
  return repeated_command(rejected.without("--rerun").without("--keep"), std::move(own));
}

void reject_changed_secrets(const Header& header, const RunOptions& options,
                            const Json& fingerprints, const Inputs& inputs) {
  std::set<std::string> changed;
  for (const auto& [name, print] : fingerprints.items()) {
    const std::string owner = parameter_of_secret(name);
    const auto parameter = std::ranges::find(header.parameters, owner, &Parameter::name);
    if (parameter != header.parameters.end() && !parameter->may_change &&
        inputs.fingerprints.contains(name) && inputs.fingerprints[name] != print) {
      changed.insert(owner);
    }
  }
  if (!changed.empty()) {
    refuse_changed(changed, fingerprints, options);
  }
}

void reject_changed_values(const Header& header, const RunOptions& options,
                           const RecordedParameters& recorded, const Inputs& inputs,
                           bool can_restart) {
  std::map<std::string, std::string> changes;
  std::set<std::string> to_keep;
  bool is_typed = false;
  for (const Parameter& parameter : header.parameters) {
    const std::string& name = parameter.name;
    if (!has_other_value(parameter, recorded, inputs)) {
      continue;
    }
    changes[name] = parameter_change_text(parameter, field_or_null(recorded.values, name), inputs);
    const std::string& source = string_field(inputs.sources, name.c_str());
    const auto is_source = [&](const GivenFile& file) { return source == "file " + file.name(); };
    is_typed =
        is_typed || source == "-p" || std::ranges::any_of(options.parameter_files, is_source);
    if (source != "-p" && options.purpose == Purpose::run) {
      to_keep.insert(name);
    }
  }
  if (changes.empty()) {
    return;
  }
  Json detail{{"parameters", Json::array()}};
  std::vector<std::string> sentences;
  for (const auto& [name, text] : changes) {
    detail["parameters"].push_back(name);
    sentences.push_back(text);
  }
  if (!is_typed) {
    detail["is_untyped"] = true;
  }
  RunOptions again = options;
  const bool is_job = !recorded.cluster.empty();  // its files are temporary
  again.parameter_files = is_job ? std::vector<GivenFile>() : inputs.files;
  again.limit = options.limit.empty() ? recorded.limit : options.limit;
  again.once_for = options.once_for.empty() ? recorded.once_for : options.once_for;
  Invocation start =
      typed_invocation(again, header.parameters, restart_values(recorded.values, inputs, is_job));
  if (is_job) {
    start.options.push_back(option_with_value("--on", recorded.cluster));
  }
  throw answered_error(
      Code::parameters_changed, fmt::format("{}", fmt::join(sentences, "; ")),
      with_start_over({Answer{"Keep the old value", keeping_command(options, to_keep)}}, start,
                      can_restart),
      std::move(detail));
}

}  // namespace runbook
