#include "engine/session/child_inputs.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/fs/installed.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/path.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/suggestion.h"
#include "engine/io/process/added_variables.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/globals/value_globals.h"
#include "engine/lua/values.h"
#include "engine/recipe/path_parameters.h"
#include "engine/session/allowed_changes.h"
#include "engine/session/context/differences.h"
#include "engine/session/location/path_items.h"
#include "engine/session/parameter_sources.h"
#include "engine/session/renamed_children.h"
#include "engine/session/url_passwords.h"

namespace runbook {
namespace {

/// Also true for a secret whose value this session does not have.
bool has_placeholder(const Json& value) {
  return value.is_string() &&
         value.get_ref<const std::string&>().find("rbsecret-") != std::string::npos;
}

/// Paths inside the project are recorded relative to it, so that the project may move.
Json portable_paths(const Json& paths, const std::filesystem::path& root) {
  if (paths.is_string()) {
    return relative_if_inside(paths.get<std::string>(), root).string();
  }
  Json list = Json::array();
  for (const Json& path : paths) {
    list.push_back(portable_paths(path, root));
  }
  return list;
}

bool has_done_work(const RunState& state, std::string_view path) {
  return std::ranges::any_of(state.steps.under(path), [&](const StepState* step) {
    return has_result(step->state) ||
           std::ranges::any_of(state.calls_of(*step), [](const CallState* call) {
             return call->end != CallState::End::failed;
           });
  });
}

class ChildInputs {
 public:
  ChildInputs(EngineParts& parts, const RunOptions& options, lua::Globals& globals,
              const ChildCall& call)
      : parts_(parts), options_(options), globals_(globals), call_(call) {
    if (const auto record = records::kChildCall.find(state(), call.recipe.path)) {
      record_ = *record;
      recorded_ = parts.vault.from_references(record->parameters);
    }
  }

  Json take() {
    reject_unknown();
    for (const Parameter& parameter : call_.declared) {
      read(parameter);
    }
    for (const Parameter& parameter : call_.declared) {
      if (parameter.required && !parameter.unless.empty() && !values_.contains(parameter.name) &&
          !values_.contains(parameter.unless) && problems_.empty()) {
        problems_.push_back(missing_text(parameter));
      }
    }
    if (!problems_.empty()) {
      refuse_problems();
    }
    report_changed_variables();
    if (!parts_.session.settings.replay_only) {
      refuse_changes();
      record();
    }
    for (const Parameter& parameter : call_.declared) {
      if (holds_paths(parameter) && values_.contains(parameter.name)) {
        values_[parameter.name] = resolve(parameter.name);
      }
    }
    return std::move(values_);
  }

 private:
  const RunState& state() const { return parts_.journal.state(); }
  std::string full_name(const std::string& name) const {
    return join_path(call_.recipe.prefix, name);
  }

  const RunLocations& locations() const { return parts_.session.locations; }
  std::filesystem::path root() const {
    const std::filesystem::path kept = locations().kept_root();
    return kept.empty() ? options_.base() : kept;
  }

  /// Returns the absolute value of a path parameter. If items of this recipe are named after its
  /// value at an earlier location, it stays there. The longest root wins, because checkouts can
  /// nest.
  Json resolve(const std::string& name) const {
    const Json& value = values_.at(name);
    std::string named_root;
    for (const Location& location : locations().all()) {
      const Json paths = resolved_paths(value, location.root);
      std::vector<std::string> list;
      for (const Json& path : paths) {
        list.push_back(path.get<std::string>());
      }
      if (location.root.size() > named_root.size() &&
          find_item_named_by_path(state(), call_.recipe.path, location.root, list) != nullptr) {
        named_root = location.root;
      }
    }
    Json present = resolved_paths(value, root());
    if (named_root.empty() || resolved_paths(value, named_root) == present) {
      return present;
    }
    parts_.session.notice(
        fmt::format("the parameter {} keeps its path in {}, because steps are named after it",
                    full_name(name), named_root));
    return resolved_paths(value, named_root);
  }

  /// Returns a form of the value that is equal at all locations of the run.
  Json comparable(const Parameter& parameter, const Json& value) const {
    const bool is_path = holds_paths(parameter) && !value.is_null();
    return locations().present_form(is_path ? resolved_paths(value, root()) : value);
  }

  bool is_passed(const Parameter& parameter) const {
    return !call_.passed.value(parameter.name, Json()).is_null();
  }
  bool was_passed(const Parameter& parameter) const {
    const std::vector<std::string>& names = record_.passed;
    return std::find(names.begin(), names.end(), parameter.name) != names.end();
  }
  bool may_change(const Parameter& parameter) const {
    return parameter.may_change ||
           changes_allowed(state(), options_).contains(full_name(parameter.name));
  }

  /// Without the variable, a recorded value may have come from it, and so it stays.
  bool keeps_value(const Parameter& parameter, bool has_variable) const {
    if (is_kept_child_parameter(state(), options_, full_name(parameter.name))) {
      return true;
    }
    const bool resolves = resolves_parameters_again(options_);
    return has_variable ? !resolves && !parameter.may_change
                        : !resolves || !parameter.env.empty() || parameter.fallback.is_null() ||
                              is_installed(options_.root /
                                           find_named_file(options_.root, call_.recipe.file));
  }

  void reject_unknown() {
    std::vector<std::string_view> names;
    for (const Parameter& parameter : call_.declared) {
      names.push_back(parameter.name);
    }
    for (const auto& entry : call_.passed.items()) {
      const std::string& name = entry.key();
      if (std::ranges::find(names, name) != names.end()) {
        continue;
      }
      const std::string advice = name == "name"
                                     ? "; to name the call, pass { name = … } as the third argument"
                                     : did_you_mean_or_all(name, names);
      problems_.push_back(fmt::format("{} is not a parameter{}", name, advice));
    }
  }

  void read(const Parameter& parameter) {
    const std::string& name = parameter.name;
    const bool is_secret = parameter.type == ParameterType::secret;
    const char* variable = parameter.env.empty() ? nullptr : find_variable(parameter.env);
    const bool is_recorded = recorded_.contains(name) && !was_passed(parameter);
    if (is_passed(parameter)) {
      take_passed(parameter, call_.passed.at(name));
    } else if (is_secret && has_secret_source(parameter, variable != nullptr)) {
      const Json source =
          variable != nullptr ? Json{{"env", parameter.env}} : Json{{"file", parameter.file}};
      values_[name] = lua::declare_secret(globals_, call_.scope, full_name(name), source);
    } else if (!is_secret && is_recorded && keeps_value(parameter, variable != nullptr)) {
      values_[name] = recorded_.at(name);
    } else if (variable != nullptr) {
      take_variable(parameter, variable);
    } else if (!parameter.fallback.is_null()) {
      accept(parameter, read_parameter_data(parameter, parameter.fallback, {}), "the default");
    } else if ((parameter.required && parameter.unless.empty()) || is_recorded) {
      problems_.push_back(missing_text(parameter));
    }
  }

  std::string missing_text(const Parameter& parameter) const {
    std::string text = fmt::format("{} is missing: pass it to run_recipe", parameter.name);
    if (!parameter.env.empty()) {
      text += ", or set the environment variable " + parameter.env;
    }
    if (parameter.type == ParameterType::secret && parts_.session.profile_secret) {
      text += fmt::format(", or add \"{}\" to the profile's secrets", full_name(parameter.name));
    }
    return text;
  }

  bool has_secret_source(const Parameter& parameter, bool has_variable) const {
    const Session& session = parts_.session;
    std::error_code unreadable;  // then reading it says why
    const bool has_file =
        !parameter.file.empty() &&
        (std::filesystem::exists(unchecked_local_path(parameter.file, options_.base()),
                                 unreadable) ||
         unreadable || !read_written_path(parameter.file, options_.base()).problem.empty());
    return has_variable || has_file ||
           (session.profile_secret && session.profile_secret(full_name(parameter.name)));
  }

  void take_passed(const Parameter& parameter, const Json& value) {
    const bool is_opaque = parameter.type == ParameterType::secret ||
                           (parameter.type == ParameterType::url && value.is_string() &&
                            parts_.vault.is_placeholder(value.get<std::string>()));
    if (is_opaque && has_placeholder(value)) {
      values_[parameter.name] = value;
    } else {
      accept(parameter, read_parameter_data(parameter, value, {}), "passed by the caller");
    }
  }

  void take_variable(const Parameter& parameter, const std::string& text) {
    const bool is_text = parameter.type == ParameterType::string;
    ParameterReading reading =
        read_parameter_text(parameter, is_text ? text : without_line_end(text), {});
    if (parameter.type == ParameterType::json) {
      reading.value = lua::escape_keys(std::move(reading.value));
    }
    accept(parameter, reading, "env " + parameter.env);
  }

  /// A secret that arrives as text has no source to read again, so it is kept with the run.
  void accept(const Parameter& parameter, ParameterReading reading, const std::string& source) {
    // A run may have recorded ~/ when that was a directory of the project.
    if (holds_paths(parameter) && reading.problem.empty() &&
        reading.value != recorded_.value(parameter.name, Json())) {
      reading = with_home_expanded(reading.value, root());
    }
    if (!reading.problem.empty()) {
      problems_.push_back(fmt::format("{} {} ({})", parameter.name, reading.problem, source));
      return;
    }
    for (const SecretPart& secret : secret_parts(parameter, reading.value)) {
      if (!has_placeholder(secret.value) && !parts_.vault.name_of(secret.value)) {
        parts_.adapter.keep_secret(parts_.vault.add_made(full_name(secret.name), secret.value),
                                   secret.value);
      }
    }
    values_[parameter.name] = parts_.vault.conceal(
        holds_paths(parameter) ? portable_paths(reading.value, root()) : reading.value);
  }

  [[noreturn]] void refuse_problems() const {
    Error error =
        advised_error(Code::parameters_invalid,
                      fmt::format("invalid parameters for {}:\n  {}", call_.recipe.file,
                                  fmt::join(problems_, "\n  ")),
                      format_advice("correct the call of run_recipe or the environment, then {}",
                                    CommandLine{"resume"}));
    error.effect = EffectDone::none;
    if (parts_.session.settings.replay_only) {
      throw SessionStop(RunPhase::interrupted, error);  // else its finally would be left out
    }
    throw error;
  }

  /// A called recipe reads its variables at the call, so the session's context does not have them.
  void report_changed_variables() const {
    for (const Parameter& parameter : call_.declared) {
      const std::string& name = parameter.name;
      if (parameter.type == ParameterType::secret || is_passed(parameter) ||
          was_passed(parameter) || !recorded_.contains(name) ||
          comparable(parameter, recorded_.at(name)) == comparable(parameter, values_.at(name))) {
        continue;
      }
      const ContextDifference difference{.name = full_name(name),
                                         .before = parameter_summary(recorded_.at(name)),
                                         .after = parameter_summary(values_.at(name))};
      const std::string sentence =
          fmt::format("{} ({})", sentence_text(difference.sentence()),
                      parameter.env.empty() ? "default" : "env " + parameter.env);
      if (options_.follows_answer) {
        throw SessionStop(RunPhase::interrupted,
                          advised_error(Code::parameters_changed, sentence,
                                        format_advice("an operator must continue the run: {}",
                                                      CommandLine{"resume"})));
      }
      parts_.session.notice(sentence);
    }
  }

  void refuse_changes() const {
    for (const Parameter& parameter : call_.declared) {
      const std::string& name = parameter.name;
      const Json value = values_.value(name, Json());
      if (!recorded_.contains(name) ||
          comparable(parameter, recorded_.at(name)) == comparable(parameter, value) ||
          may_change(parameter) || !has_done_work(state(), call_.recipe.path)) {
        continue;
      }
      std::string message =
          fmt::format("the parameter {} of {} has changed", name, call_.recipe.path);
      if (!may_hold_secret(parameter, nullptr)) {
        const auto shown = [](const Json& masked) {
          return masked.is_string() ? masked.dump() : value_text(masked);
        };
        message += fmt::format(" from {} to {}", shown(mask_url_passwords(recorded_.at(name))),
                               shown(mask_url_passwords(value)));
      }
      const std::string& run = parts_.run_id;
      Json detail{{"parameters", Json::array({full_name(name)})}};
      Answer keep{"restore the old value, then continue", {CommandLine{"resume", run}}};
      if (!is_passed(parameter) && !was_passed(parameter)) {
        detail["is_untyped"] = true;
        keep = {"keep the old value",
                {CommandLine{"resume", run, {option_with_value("--keep", full_name(name))}}}};
      }
      throw SessionStop(
          RunPhase::interrupted,
          advised_error(
              Code::parameters_changed, message + ", but its finished work used the old value",
              {.answers = {keep,
                           {"or keep that work and continue",
                            {CommandLine{"resume",
                                         run,
                                         {option_with_value("--may-change", full_name(name))}}}},
                           {"or run the whole recipe again",
                            {CommandLine{"resume", run, {{"--rerun", call_.recipe.path}}}}}}},
              detail));
    }
  }

  void record() const {
    protect_url_logins(parts_.journal, call_.declared, values_);
    std::vector<std::string> passed;
    for (const Parameter& parameter : call_.declared) {
      if (is_passed(parameter)) {
        passed.push_back(parameter.name);
      }
    }
    const records::CalledRecipe record{
        .file = call_.recipe.file,
        .prefix = call_.recipe.prefix,
        .parameters = parts_.vault.to_references(values_),
        .passed = std::move(passed),
        .arguments = arguments_fingerprint(call_.passed, parts_.vault)};
    if (record != record_) {
      parts_.journal.append(records::kChildCall.event(record), call_.recipe.path);
    }
  }

  EngineParts& parts_;
  const RunOptions& options_;
  lua::Globals& globals_;
  const ChildCall& call_;
  records::CalledRecipe record_;    ///< of an earlier call
  Json recorded_ = Json::object();  ///< its parameters, with placeholders
  Json values_ = Json::object();
  std::vector<std::string> problems_;
};

}  // namespace

Json take_child_inputs(EngineParts& parts, const RunOptions& options, lua::Globals& globals,
                       const ChildCall& call) {
  return ChildInputs(parts, options, globals, call).take();
}

Json passed_in_record(const records::CalledRecipe& record, const SecretVault& vault) {
  Json passed = Json::object();
  for (const std::string& name : record.passed) {
    passed[name] = vault.from_references(record.parameters.at(name));
  }
  return passed;
}

}  // namespace runbook
