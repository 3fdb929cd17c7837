#include "engine/session/parameter_sources.h"

#include <algorithm>

#include "engine/base/fs/installed.h"
#include "engine/base/fs/local_path.h"
#include "engine/recipe/path_parameters.h"
#include "engine/recipe/profile.h"
#include "engine/recipe/profile_parameters.h"
#include "engine/session/context/parameters.h"

namespace runbook {
namespace {

/// Returns null if the source is not a recorded file, or the file is absent.
const RecordedFile* present_file(const RecordedParameters& recorded, const std::string& source) {
  const RecordedFile* found = file_of_source(recorded, source);
  return found != nullptr && found->file.is_repeatable() ? found : nullptr;
}

bool is_unreadable_in_profile(Profile& profile, const std::string& name) {
  try {
    profile.secret(name);
    return false;
  } catch (const Error&) {  // like an absent variable, it leaves the recorded value
    return true;
  }
}

class ResumedParameters {
 public:
  ResumedParameters(GivenParameters& given, const RecordedParameters& recorded,
                    const RunOptions& options)
      : given_(given),
        recorded_(recorded),
        options_(options),
        resolves_(resolves_parameters_again(options) && !recorded.awaits_first_session),
        has_own_edit_(std::ranges::any_of(recorded.files, &RecordedFile::has_own_edit)) {}

  void prepare(Parameter& parameter) {
    const std::string& name = parameter.name;
    const std::string& source = string_field(recorded_.sources, name.c_str());
    if (parameter.type == ParameterType::secret) {
      if (is_absent(source)) {
        given_.overriding.insert(name);
      }
      return;
    }
    const bool is_kept = std::ranges::count(options_.keep, name) > 0;
    if (!is_kept && use_submitted_value(parameter, source)) {
      return;
    }
    const bool is_recorded = recorded_.values.contains(name);
    // Without a value, any other parameter is new in the recipe, or is left to the cluster.
    if (!is_recorded && (!may_be_unset(parameter) || recorded_.awaits_first_session)) {
      return;
    }
    parameter.fixed = is_kept || (options_.own_parameters && !parameter.may_change);
    if (is_kept || stays(parameter, source)) {
      given_.overriding.insert(name);
      if (is_kept || !parameter.may_change || still_overrides(name, source)) {
        given_.frozen.insert(name);
      }
      use_recorded_value(parameter, is_kept ? kKeptSource : source);
    } else if (is_recorded) {
      resolve(parameter, source);
    } else if (has_own_edit_) {
      given_.overriding.insert(name);
    }
  }

  void add_files() {
    for (const RecordedFile& one : recorded_.files) {
      const bool is_typed =
          std::ranges::count(options_.parameter_files, one.file.name(), &GivenFile::name) > 0;
      if (!is_typed && one.file.is_repeatable()) {
        given_.earlier_files.push_back({one.file, needed_.contains(&one)});
      }
    }
  }

  Json kept_sources = Json::object();

 private:
  /// In a job, uses the value that the submitter has resolved, unless -p or --keep has replaced it.
  bool use_submitted_value(Parameter& parameter, const std::string& source) {
    const std::string& name = parameter.name;
    if (!options_.submitted_values.contains(name) || !resolves_parameters_again(options_) ||
        (is_typed_source(source) && file_of_source(recorded_, source) == nullptr)) {
      return false;
    }
    const Json& submitted = options_.submitted_values.at(name);
    given_.overriding.insert(name);
    given_.frozen.insert(name);
    parameter.fallback = submitted.at("value");
    parameter.required = false;
    kept_sources[name] = submitted.at("source");
    return true;
  }

  /// Returns whether nothing can supply the value again from this source.
  bool is_absent(const std::string& source) const {
    return source == "prompt" ||
           (is_typed_source(source) && present_file(recorded_, source) == nullptr) ||
           (source.starts_with("profile ") && given_.profile == nullptr);
  }

  bool stays(const Parameter& parameter, const std::string& source) const {
    const std::string& name = parameter.name;
    const RecordedFile* file = present_file(recorded_, source);
    if (is_absent(source) || is_typed_parameter(options_, name) ||
        (file != nullptr && (file->has_own_edit || !resolves_))) {
      return true;
    }
    if (parameter.may_change) {
      return false;
    }
    // An earlier version has not recorded whether a path follows the project.
    const bool is_unplaced = holds_paths(parameter) &&
                             !recorded_.values.value(name, Json()).is_null() &&
                             !recorded_.paths.value("relative", Json::object()).contains(name);
    return !resolves_ || is_unplaced ||
           (given_.profile != nullptr && is_unreadable_in_profile(*given_.profile, name));
  }

  /// A parameter with may_change follows a variable that has changed since -p or -P overrode it. A
  /// job does not see that environment.
  bool still_overrides(const std::string& name, const std::string& source) const {
    return is_typed_source(source) &&
           (recorded_.overriding.contains(name) || options_.submission != 0 ||
            (given_.profile != nullptr && is_in_profile(*given_.profile, name)));
  }

  void resolve(Parameter& parameter, const std::string& source) {
    // The submitter resolves its own variables, and has compared the cluster's settings.
    if (options_.submission != 0 && !parameter.may_change) {
      parameter.env.clear();
    }
    if (const RecordedFile* file = present_file(recorded_, source)) {
      needed_.insert(file);
      return;
    }
    if (has_own_edit_) {
      given_.overriding.insert(parameter.name);
    }
    // A new default of an installed recipe comes from an upgrade, so it is not a correction.
    const bool follows_default = source == "default" && !parameter.fallback.is_null() &&
                                 !is_installed(options_.recipe) && !is_in_other_home(parameter);
    if (!resolves_ || !(follows_default || source.starts_with("profile "))) {
      use_recorded_value(parameter, source);
    }
  }

  /// Returns whether the default is the recorded path, but for the user's home directory.
  bool is_in_other_home(const Parameter& parameter) const {
    const auto* path = parameter.fallback.get_ptr<const std::string*>();
    return holds_paths(parameter) && path != nullptr && starts_at_home(*path) &&
           string_field(recorded_.values, parameter.name.c_str()).ends_with(path->substr(1));
  }

  void use_recorded_value(Parameter& parameter, const std::string& source) {
    parameter.fallback = recorded_.values.value(parameter.name, Json());
    parameter.required = false;
    if (!source.empty()) {
      kept_sources[parameter.name] = source;
    }
  }

  GivenParameters& given_;
  const RecordedParameters& recorded_;
  const RunOptions& options_;
  bool resolves_;
  bool has_own_edit_;  ///< a line that the run has added is not a correction
  std::set<const RecordedFile*> needed_;
};

}  // namespace

bool resolves_parameters_again(const RunOptions& options) {
  return options.purpose == Purpose::run && !options.own_parameters;
}

const RecordedFile* file_of_source(const RecordedParameters& recorded, const std::string& source) {
  const auto found = std::ranges::find_if(recorded.files, [&source](const RecordedFile& one) {
    return source == "file " + one.file.name();
  });
  return found == recorded.files.end() ? nullptr : &*found;
}

bool may_be_unset(const Parameter& parameter) {
  return parameter.fallback.is_null() && (!parameter.required || !parameter.unless.empty());
}

bool is_typed_parameter(const RunOptions& options, const std::string& name) {
  return std::ranges::any_of(options.parameters, [&name](const std::string& argument) {
    return argument.starts_with(name + "=");
  });
}

Json prepare_resumed_parameters(std::vector<Parameter>& declared, GivenParameters& given,
                                const RecordedParameters& recorded, const RunOptions& options) {
  given.is_resume = true;
  given.typed_paths = recorded.paths.value("typed", Json());
  ResumedParameters resumed(given, recorded, options);
  for (Parameter& parameter : declared) {
    if (holds_paths(parameter) && recorded.values.contains(parameter.name)) {
      given.recorded[parameter.name] = recorded.values.at(parameter.name);
    }
    resumed.prepare(parameter);
  }
  resumed.add_files();
  return resumed.kept_sources;
}

std::set<std::string> keepable_parameters(const Error& error,
                                          const std::vector<Parameter>& declared,
                                          const RecordedParameters& recorded,
                                          const RunOptions& options) {
  std::set<std::string> problems;
  for (const Json& problem : error.detail) {
    problems.insert(string_field(problem, "name"));
  }
  std::set<std::string> names;
  for (const Parameter& parameter : declared) {
    const std::string& name = parameter.name;
    const std::string& source = string_field(recorded.sources, name.c_str());
    const RecordedFile* file = present_file(recorded, source);
    const bool has_problem =
        problems.contains(name) || (file != nullptr && problems.contains(file->file.name()));
    // A value that stays can only be invalid because its declaration has changed.
    if (has_problem && parameter.type != ParameterType::secret && source != "-p" &&
        source != kKeptSource && !is_typed_parameter(options, name) &&
        (recorded.values.contains(name) || may_be_unset(parameter))) {
      names.insert(name);
    }
  }
  return names;
}

}  // namespace runbook
