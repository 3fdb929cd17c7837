#include "engine/recipe/parameters.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <iterator>
#include <set>
#include <variant>

#include <boost/algorithm/string/case_conv.hpp>

#include "engine/base/fs/file.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/parse_budget.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/suggestion.h"
#include "engine/lua/values.h"
#include "engine/recipe/parameter_candidate.h"
#include "engine/recipe/parameter_files.h"
#include "engine/recipe/parameter_messages.h"
#include "engine/recipe/parameter_value.h"
#include "engine/recipe/path_parameters.h"
#include "engine/recipe/profile.h"
#include "engine/recipe/profile_parameters.h"

namespace runbook {
namespace {

/// A session has up to eight copies of the parameters, and should fit into 1 GB.
constexpr std::size_t kLargestParameterTree = std::size_t{96} << 20U;

class Check {
 public:
  Check(const std::vector<Parameter>& declared, const GivenParameters& given,
        const std::filesystem::path& root)
      : declared_(declared), given_(given), root_(root) {}

  CheckedParameters run() {
    take_defaults();
    take_environment();
    for (const EarlierFile& earlier : given_.earlier_files) {
      take_earlier_file(earlier);
    }
    for (const GivenFile& file : given_.files) {
      take_file(file);
    }
    for (std::size_t i = 0; i < given_.arguments.size(); ++i) {
      take_argument(given_.arguments[i], i + 1);
    }
    if (given_.profile != nullptr && !is_incomplete_) {
      take_profile(*given_.profile);
    }
    take_prompted();
    for (const auto& [file, names] : unknown_) {
      judge_unknown(file, names);
    }
    for (const Parameter& parameter : declared_) {
      settle(parameter);
    }
    if (!problems_.empty()) {
      throw parameters_error(problems_, declared_, is_incomplete_);
    }
    return std::move(checked_);
  }

 private:
  void take_defaults() {
    for (const Parameter& parameter : declared_) {
      if (!parameter.fallback.is_null()) {
        candidates_[parameter.name] = {parameter.fallback, "default"};
      }
    }
  }

  void take_environment() {
    for (const Parameter& parameter : declared_) {
      if (!parameter.file.empty()) {
        take_secret_file(parameter);
      }
      const bool is_asked = !parameter.env.empty() && !parameter.fixed &&
                            !given_.frozen.contains(parameter.name) && given_.environment;
      const std::optional<std::string> text =
          is_asked ? given_.environment(parameter.env) : std::nullopt;
      if (text) {
        candidates_[parameter.name] = {*text, "env " + parameter.env};
      }
    }
  }

  /// A secret's own file need not be there: the value may be given in another way.
  void take_secret_file(const Parameter& parameter) {
    const bool may_be_absent = !parameter.required || !parameter.unless.empty();
    if (may_be_absent && starts_at_home(parameter.file) && !has_home()) {
      return;
    }
    if (std::string problem = read_written_path(parameter.file, root_).problem; !problem.empty()) {
      candidates_[parameter.name] = {.value = std::string(),
                                     .source = "file " + parameter.file,
                                     .problem = std::move(problem)};
      return;
    }
    const std::filesystem::path path = local_path(parameter.file, root_);
    std::error_code hidden;  // read_file() says why
    if (!std::filesystem::exists(path, hidden) && !hidden) {
      return;
    }
    try {
      std::string text = read_file(path);
      if (given_.rules == EnvRules::today) {
        text = value_in_file(std::move(text));
      } else {
        text.erase(text.find_last_not_of("\r\n") + 1);
      }
      candidates_[parameter.name] = {std::move(text), "file " + parameter.file};
    } catch (const Error& error) {
      add_problem(parameter.name, error.message);
    }
  }

  /// Returns null if it cannot be read, which is a problem if it `is_needed`.
  const ParameterFile* load(const GivenFile& given, bool is_needed) {
    try {
      const ParseBudget budget(kLargestParameterTree, "the file");
      return &files_.emplace_back(read_parameter_file(given, given_.rules));
    } catch (const Error& error) {
      if (is_needed) {
        add_problem(given.name(), error.message);
        is_incomplete_ = true;
      }
      return nullptr;
    }
  }

  void take_file(const GivenFile& given) {
    const ParameterFile* file = load(given, true);
    if (file == nullptr) {
      return;
    }
    std::ranges::copy(file->notices, std::back_inserter(checked_.notices));
    for (auto& [name, candidate] : candidates_in_file(*file, declared_)) {
      if (file->is_env && find(name) == nullptr && given.ending() != ".toml") {
        unknown_[given.name()].push_back(shown_name(*candidate.origin.env));
      } else if (!is_placeholder(name, candidate.origin)) {
        take(name, std::move(candidate));
      }
    }
  }

  void take_earlier_file(const EarlierFile& earlier) {
    const ParameterFile* file = load(earlier.file, earlier.is_needed);
    if (file == nullptr) {
      return;
    }
    for (auto& [name, candidate] : candidates_in_file(*file, declared_)) {
      const Parameter* declared = find(name);
      if (declared == nullptr || declared->fixed || is_placeholder(name, candidate.origin)) {
        continue;
      }
      if (!given_.overriding.contains(name)) {
        explicit_.insert(name);
        candidates_[name] = std::move(candidate);
      } else if (declared->type == ParameterType::secret &&
                 (!is_set(name) || candidates_.at(name).origin.file != nullptr)) {
        candidates_[name] = std::move(candidate);
      }
    }
  }

  /// `NAME=` in an env file is ignored if it is invalid and another source has a value.
  bool is_placeholder(const std::string& name, const FileValue& value) const {
    const Parameter* parameter = find(name);
    if (!value.file->is_env || !value.env->value.empty() || parameter == nullptr ||
        !is_never_empty(*parameter)) {
      return false;
    }
    const auto other = candidates_.find(name);
    return (other != candidates_.end() &&
            (other->second.source != "default" || given_.is_resume)) ||
           (given_.profile != nullptr && is_in_profile(*given_.profile, name));
  }

  void take_argument(const std::string& argument, std::size_t number) {
    const std::size_t equals = argument.find('=');
    if (equals == std::string::npos || equals == 0) {
      // Not quoted: it may be a secret that was typed without its name.
      add_problem(fmt::format("-p argument {}", number), "does not have the form NAME=VALUE");
      return;
    }
    take(argument.substr(0, equals), {argument.substr(equals + 1), "-p"});
  }

  /// Comes after -P and -p, so that a secret's command runs only if its value is used.
  void take_profile(Profile& profile) {
    if (!given_.is_resume) {
      for (const auto& [name, problem] : unknown_in_profile(profile, declared_, checked_.notices)) {
        add_problem(name, problem);
      }
    }
    for (const Parameter& parameter : declared_) {
      const std::string& name = parameter.name;
      if (parameter.fixed || explicit_.contains(name) || given_.frozen.contains(name) ||
          !is_in_profile(profile, name)) {
        continue;
      }
      if (const std::string problem = misplaced_in_profile(profile, parameter); !problem.empty()) {
        add_problem(name, problem);
        misplaced_.insert(name);
        continue;
      }
      const Json value = value_in_profile(profile, parameter);
      add_profile_notices(profile, parameter, value, given_, checked_.notices);
      candidates_[name] = {value, "profile " + profile.name};
    }
  }

  void take_prompted() {
    for (const auto& [name, text] : given_.prompted) {
      if (find(name) != nullptr && !is_set(name)) {
        candidates_[name] = {text, "prompt"};
      }
    }
  }

  const Parameter* find(std::string_view name) const {
    const auto declared = std::ranges::find(declared_, name, &Parameter::name);
    return declared == declared_.end() ? nullptr : &*declared;
  }

  void take(const std::string& name, ParameterCandidate candidate) {
    const Parameter* declared = find(name);
    if (declared == nullptr) {
      std::vector<std::string_view> names;
      for (const Parameter& parameter : declared_) {
        names.push_back(parameter.name);
      }
      refuse_unknown(name, candidate.source, did_you_mean(name, names));
      return;
    }
    if (declared->fixed) {
      return;
    }
    explicit_.insert(name);
    ParameterCandidate& last = candidates_[name];
    if (last.source == candidate.source) {
      candidate.replaced = std::move(last.replaced);
      const std::string* text = std::get_if<std::string>(&last.value);
      if (last.value != candidate.value) {
        candidate.replaced.push_back(text == nullptr ? "" : *text);
      }
    }
    last = std::move(candidate);
  }

  void refuse_unknown(const std::string& name, const std::string& source,
                      const std::string& suggestion) {
    add_problem(name, fmt::format("is not a parameter of this recipe ({}){}", source, suggestion));
  }

  /// Other programs have their names in an env file. One that is nearly a parameter's is mistyped,
  /// if that parameter was not given.
  void judge_unknown(const std::string& file, const std::vector<std::string>& names) {
    std::vector<std::string> spellings;
    for (const Parameter& parameter : declared_) {
      const auto found = candidates_.find(parameter.name);
      if (found == candidates_.end() || (found->second.source == "default" && !given_.is_resume)) {
        spellings.push_back(boost::to_lower_copy(parameter.name));
        spellings.push_back(boost::to_lower_copy(parameter.env));
      }
    }
    std::vector<std::string_view> passed;
    for (const std::string& name : names) {
      const std::string_view near =
          closest_match(boost::to_lower_copy(name), {spellings.begin(), spellings.end()});
      if (near.empty()) {
        passed.push_back(name);
        continue;
      }
      const auto meant = std::ranges::find_if(declared_, [&](const Parameter& parameter) {
        return boost::to_lower_copy(parameter.name) == near ||
               boost::to_lower_copy(parameter.env) == near;
      });
      const bool is_name = boost::to_lower_copy(meant->name) == near;
      refuse_unknown(name, "file " + file,
                     did_you_mean(name, std::vector{is_name ? meant->name : meant->env}));
    }
    if (!passed.empty()) {
      checked_.notices.push_back(
          fmt::format("{}: ignoring names that are not parameters of this recipe: {}", file,
                      one_line(fmt::format("{}", fmt::join(passed, ", ")))));
    }
  }

  ParameterReading resolve_paths(const Parameter& parameter, const Json& paths, bool is_typed) {
    const std::string& name = parameter.name;
    const Json recorded = given_.recorded.value(name, parameter.fallback);
    // Also true of ~/ in a run that started when that was a directory of the project.
    const bool is_recorded = given_.is_resume && resolved_paths(paths, root_) == recorded;
    ParameterReading reading{paths, {}};
    if (is_typed && !given_.directory.empty()) {
      checked_.typed_paths[name] = paths;
      const bool was_typed = given_.typed_paths.contains(name) && given_.typed_paths[name] == paths;
      const bool is_unchanged =
          was_typed || is_recorded || resolved_paths(paths, given_.directory) == recorded;
      if (given_.is_resume && is_unchanged && !recorded.is_null()) {
        reading.value = recorded;
      } else {
        reading = locate_typed_paths(paths, given_.directory, root_);
      }
    } else if (!is_recorded) {
      reading = with_home_expanded(paths, root_);
    }
    checked_.relative_paths[name] = reading.value;
    reading.value = resolved_paths(reading.value, root_);
    return reading;
  }

  void settle(const Parameter& parameter) {
    if (!is_set(parameter.name)) {
      if (parameter.required && !is_set(parameter.unless) && !is_incomplete_ &&
          !misplaced_.contains(parameter.name)) {
        add_problem(parameter.name, missing_parameter_text(parameter));
        problems_.back()["missing"] = true;
      }
      return;
    }
    const ParameterCandidate& candidate = candidates_.at(parameter.name);
    const std::string defect =
        candidate.origin.file != nullptr ? candidate.origin.defect(given_.rules) : "";
    if (!defect.empty()) {
      add_problem(parameter.name, problem_with_source(defect, candidate));
      return;
    }
    ParameterReading reading = read_candidate(parameter, candidate, given_.rules);
    if (reading.problem.empty() && holds_paths(parameter)) {
      reading = resolve_paths(parameter, reading.value,
                              candidate.source == "-p" || candidate.source == "prompt");
    }
    if (!reading.problem.empty()) {
      add_problem(parameter.name, problem_with_source(reading.problem, candidate));
      return;
    }
    std::ranges::move(secret_parts(parameter, reading.value), std::back_inserter(checked_.secrets));
    // The recipe's own default is in the stored form already; what others wrote is plain.
    const bool plain = parameter.type == ParameterType::json && candidate.source != "default";
    checked_.values[parameter.name] =
        plain ? lua::escape_keys(std::move(reading.value)) : std::move(reading.value);
    checked_.sources[parameter.name] = candidate.source;
    if (!candidate.replaced.empty()) {
      checked_.notices.push_back(
          replaced_parameter_text(parameter, candidate.source, candidate.replaced,
                                  std::get_if<std::string>(&candidate.value), root_));
    }
  }

  bool is_set(const std::string& name) const {
    const auto* value = candidates_.contains(name) ? &candidates_.at(name).value : nullptr;
    return value != nullptr && !(std::get_if<Json>(value) && std::get<Json>(*value).is_null());
  }

  void add_problem(const std::string& name, const std::string& problem) {
    problems_.push_back({{"name", name}, {"problem", problem}});
  }

  const std::vector<Parameter>& declared_;
  const GivenParameters& given_;
  const std::filesystem::path& root_;
  std::deque<ParameterFile> files_;  ///< candidates point into them
  std::map<std::string, ParameterCandidate> candidates_;
  std::map<std::string, std::vector<std::string>> unknown_;  ///< by env file
  std::set<std::string> explicit_;                           ///< given with -p or -P
  std::set<std::string> misplaced_;  ///< in the wrong section of the profile
  bool is_incomplete_ = false;       ///< a file could not be read: what is missing may stand in it
  CheckedParameters checked_;
  Json problems_ = Json::array();
};

}  // namespace

CheckedParameters check_parameters(const std::vector<Parameter>& declared,
                                   const GivenParameters& given,
                                   const std::filesystem::path& root) {
  return Check(declared, given, root).run();
}

}  // namespace runbook
