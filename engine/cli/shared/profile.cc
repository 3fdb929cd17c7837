#include "engine/cli/shared/profile.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/suggestion.h"
#include "engine/cli/shared/terminal.h"
#include "engine/journal/first_event.h"
#include "engine/recipe/catalogue.h"
#include "engine/recipe/configuration.h"
#include "engine/recipe/profile.h"

namespace runbook {
namespace {

/// Returns the directories between the project root and here whose runbook.yaml is passed over.
std::vector<std::filesystem::path> nested_configurations(const std::filesystem::path& root) {
  std::vector<std::filesystem::path> found;
  std::filesystem::path directory = root;
  for (const auto& name : std::filesystem::current_path().lexically_relative(root)) {
    if (name == "." || name == "..") {
      break;
    }
    directory /= name;
    if (std::error_code absent; std::filesystem::exists(directory / kConfigurationFile, absent)) {
      found.push_back(directory);
    }
  }
  return found;
}

/// Explains a missing profile if a runbook.yaml between here and the project root was passed over.
void reject_nested_configuration(const RunOptions& options, const std::string& problem) {
  if (const auto nested = nested_configurations(options.root); !nested.empty()) {
    refuse(Code::profile_not_found,
           fmt::format("{}: {} is ignored, because the project root is {}", problem,
                       (nested.front() / kConfigurationFile).string(), options.root.string()),
           "to make its directory a project of its own, run: mkdir " +
               shell_word((nested.front() / ".runbook").string()));
  }
}

/// The parameter names of all recipes. Reads the headers only when they are needed.
class DeclaredParameters {
 public:
  DeclaredParameters(Project project, const ModuleList& modules)
      : project_(std::move(project)), modules_(&modules) {}

  bool operator()(const std::string& name) {
    if (!own_) {
      own_ = names_in(read_catalogue(project_, modules_->all()));
    }
    if (own_->contains(name)) {
      return true;
    }
    if (!shipped_) {
      shipped_ = names_in(read_installed_catalogue(project_, modules_->all()));
    }
    return shipped_->contains(name);
  }

 private:
  static std::set<std::string> names_in(const std::vector<CatalogueEntry>& catalogue) {
    std::set<std::string> names;
    for (const CatalogueEntry& entry : catalogue) {
      const Header header = entry.header.value_or(Header());
      for (const Parameter& parameter : header.parameters) {
        names.insert(parameter.name);
      }
    }
    return names;
  }

  Project project_;
  const ModuleList* modules_;
  std::optional<std::set<std::string>> own_;
  std::optional<std::set<std::string>> shipped_;
};

std::vector<std::string> profile_names(const Configuration& configuration) {
  std::vector<std::string> names;
  for (const auto& entry : configuration.profiles) {
    names.push_back(entry.first);
  }
  return names;
}

std::string ignored_file_text(const std::string& reason) {
  return fmt::format("{} is ignored: {}", kConfigurationFile, plain_text(reason));
}

std::shared_ptr<Profile> load_profile(const Context& context, const RunOptions& options,
                                      const std::string& name) {
  Configuration configuration = read_configuration(options.root);
  if (const auto found = configuration.profiles.find(name); found != configuration.profiles.end()) {
    found->second.is_declared = DeclaredParameters(options.project(), context.modules);
    return std::make_shared<Profile>(std::move(found->second));
  }
  const std::string missing = fmt::format("profile \"{}\" not found", one_line(name));
  reject_nested_configuration(options, missing);
  if (!configuration.exists) {
    std::error_code absent;
    const bool has_yml = std::filesystem::exists(options.root / "runbook.yml", absent);
    refuse(
        Code::profile_not_found,
        fmt::format("{}: there is no {} in {}", missing, kConfigurationFile, options.root.string()),
        has_yml ? "rename runbook.yml to runbook.yaml"
                : "create the file; for an example, run: runbook explain RB0121");
  }
  if (!configuration.ignored.empty()) {
    refuse(Code::configuration_invalid,
           fmt::format("{}, because {}", missing, ignored_file_text(configuration.ignored)),
           "make sure that the file is readable and has the line \"version: 1\"");
  }
  const std::vector<std::string> names = profile_names(configuration);
  refuse(Code::profile_not_found,
         fmt::format("{} in {}{}", missing, kConfigurationFile, did_you_mean(name, names)),
         names.empty() ? "" : fmt::format("the profiles are: {}", fmt::join(names, ", ")));
}

/// Returns the run's profile, or "" if it has none; nullopt if there is no recorded run yet.
std::optional<std::string> recorded_profile(Store& store, const std::string& run) {
  const Json created = read_first_event(store, run);
  if (created.is_null()) {
    return std::nullopt;
  }
  return std::string(string_field(created, "profile"));
}

[[noreturn]] void refuse_other_profile(const std::string& run, const std::string& recorded,
                                       const std::string& chosen) {
  throw advised_error(
      Code::parameters_changed,
      fmt::format("run {} was started {}, so it cannot be used with --profile {}", run,
                  recorded.empty() ? "without a profile" : "with --profile " + recorded,
                  one_line(chosen)),
      {.answers = {{"continue that run", {CommandLine{"resume", run}}},
                   {"or cancel it", {CommandLine{"cancel", run}}},
                   {"or leave it, and start a separate run with --fresh"}}})
      .with_effect(EffectDone::none);
}

/// Tells whoever starts a run without --profile that the file has no effect.
void note_unused_configuration(Context& context, const RunOptions& options) {
  const Configuration configuration = read_configuration(options.root);
  const std::vector<std::string> formats = context.arguments.all("output");
  if (!formats.empty() && (formats.back() == "json" || formats.back() == "quiet")) {
    return;
  }
  if (!configuration.profiles.empty()) {
    context.err.write(
        fmt::format("note: no profile is used; {} defines {} (select with --profile)\n",
                    kConfigurationFile, fmt::join(profile_names(configuration), ", ")));
  }
}

}  // namespace

void choose_profile(Context& context, Store& store, RunOptions& options) {
  const Arguments& arguments = context.arguments;
  // A forced cancel executes nothing, and must work with a broken file.
  if (options.force && !arguments.has("profile")) {
    return;
  }
  if (arguments.has("profile") && arguments.text("profile").empty()) {
    throw Error(Code::usage, "--profile is empty", "pass the name of a profile in runbook.yaml");
  }
  const std::optional<std::string> recorded = recorded_profile(store, options.run);
  const std::string name =
      arguments.has("profile") ? arguments.text("profile") : recorded.value_or("");
  if (name.empty() && !recorded) {
    note_unused_configuration(context, options);
  }
  try {
    if (!name.empty() && options.profile == nullptr && !options.force) {
      options.profile = load_profile(context, options, name);
    }
  } catch (Error& error) {
    if (recorded == name) {
      set_decision(error,
                   format_advice("run {} was started with this profile: restore it in {}, and "
                                 "run the command again\nor "
                                 "cancel the run without its finally steps: {}",
                                 options.run, std::string(kConfigurationFile),
                                 CommandLine{"cancel", options.run, {{"--force"}}}));
    }
    throw;
  }
  if (recorded && *recorded != name) {
    refuse_other_profile(options.run, *recorded, name);
  }
}

void note_ignored_configuration(Context& context, const std::filesystem::path& root) {
  if (const std::string reason = ignored_configuration_reason(root); !reason.empty()) {
    context.err.write(fmt::format("note: {}\n", ignored_file_text(reason)));
  }
}

void check_configuration(Context& context, const Project& project) {
  const Configuration configuration = read_configuration(project.root);
  note_ignored_configuration(context, project.root);
  DeclaredParameters is_declared(project, context.modules);
  for (const auto& [name, profile] : configuration.profiles) {
    for (const auto& entry : profile.parameters.items()) {
      if (!is_declared(entry.key())) {
        context.warn("unknown_profile_parameter",
                     fmt::format("{}: profiles.{}.params.{} is not a parameter of any recipe",
                                 kConfigurationFile, name, one_line(entry.key())));
      }
    }
  }
}

}  // namespace runbook
