#include "engine/web/model/resume_needs.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/normal_form.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/journal/submission.h"
#include "engine/lua/calls/secrets/resumed_secrets.h"
#include "engine/operator/typed_secrets.h"
#include "engine/recipe/configuration.h"
#include "engine/recipe/header_reader.h"
#include "engine/resume/checkout/context_capture.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/session/answer_obstacles.h"
#include "engine/session/reachable_sources.h"
#include "engine/session/run_search.h"
#include "engine/store/run_cursor.h"
#include "engine/web/model/run_inputs.h"

namespace runbook::web {

namespace {

Profile profile_of_run(const RunState& state, const RunPlace& place) {
  if (!state.created.profile.is_string()) {
    return {};
  }
  return read_configuration(place.root).profiles[state.created.profile.get<std::string>()];
}

void add_missing_secrets(ResumeNeeds& needs, const Header& header, const RunState& state,
                         const RunPlace& place, const VariableValues& from_files) {
  Profile profile = profile_of_run(state, place);
  const auto is_variable_set = [&from_files](const std::string& name) {
    return std::getenv(name.c_str()) != nullptr || from_files.contains(name);
  };
  const auto exists = [&place](const std::string& file) {
    std::error_code unreadable;
    return !file.empty() &&
           std::filesystem::exists(unchecked_local_path(file, place.root), unreadable);
  };
  const auto is_missing = [&](const ValueSource& source) {
    return source.command.empty() && !is_variable_set(source.env) && !exists(source.file);
  };
  std::map<std::string, std::string> fingerprints = secret_fingerprints(state);
  for (const Parameter& parameter : header.parameters) {
    const std::string& name = parameter.name;
    if (parameter.type != ParameterType::secret ||
        string_field(state.created.sources, name.c_str()) == "default") {
      continue;
    }
    const ValueSource own{.env = parameter.env, .file = parameter.file};
    if (((parameter.required && parameter.unless.empty()) || fingerprints.contains(name)) &&
        is_missing(profile.secrets.contains(name) ? profile.secrets[name] : own)) {
      needs.secrets.push_back(
          {{.name = name, .type = ParameterType::secret, .help = parameter.help},
           "",
           lua::latest_fingerprint(state, name)});
    }
  }
  for (const auto& [name, fingerprint] : fingerprints) {
    const auto record = records::kSecretSource.find(state, name);
    const std::string source = record ? record->source : "";
    std::string variable = source.starts_with("env ") ? source.substr(4) : "";
    if (source.starts_with("profile ")) {
      variable = profile.secrets[source.substr(8)].env;
    }
    if (!variable.empty() && !is_variable_set(variable)) {
      needs.secrets.push_back(
          {{.name = name, .type = ParameterType::secret, .help = "Passed as $" + variable},
           variable,
           fingerprint});
    }
  }
}

void compare_sources(ResumeNeeds& needs, const Site& site, const RunState& state,
                     const RunPlace& place) {
  RunOptions options;
  options.state_folder = site.project.state;
  options.root = place.root;
  options.recipe = place.recipe;
  const std::map<std::string, std::string> sources = reachable_sources(options, site.modules);
  needs.sources = dump_json(sources);
  needs.is_elsewhere = is_other_directory(options, state);
  if (state.sessions > 0) {
    for (const auto& [name, difference] : source_differences(state, sources)) {
      needs.warnings.push_back(fmt::format("since the run last executed, {} {}", name, difference));
      needs.has_changed_sources = true;
    }
  }
}

std::optional<RunRow> newer_successful_run(const Site& site, Store& store, const RunRow& row,
                                           const std::filesystem::path& path) {
  RecipeRuns recipe(site.project, store, path);
  const std::optional<RunRow> newer = find_newest_run(
      store, recipe.narrowed({.states = states_of({RunPhase::ok})}), [&](const RunRow& other) {
        const bool may_share_lock = other.lock.empty() || row.lock.empty() ||
                                    shared_spelling(other.lock) == shared_spelling(row.lock);
        return other.created <= row.created || (may_share_lock && recipe.contains(other));
      });
  return newer && newer->created > row.created ? newer : std::nullopt;
}

void warn_of_newer_run(ResumeNeeds& needs, const Site& site, Store& store, const RunRow& row,
                       const RunPlace& place) {
  if (const std::optional<RunRow> newer = newer_successful_run(site, store, row, place.recipe)) {
    needs.has_newer_run = true;
    needs.warnings.push_back(fmt::format(
        "run {} started later and has finished, so resuming this run may overwrite its changes",
        newer->id));
  }
}

/// Returns how the server's context differs from that of the run's latest session. Parameters are
/// compared by the session itself, which resolves them.
std::vector<ContextDifference> examine_local_run(ResumeNeeds& needs, const Site& site, Store& store,
                                                 const RunView& run) {
  const RunState& state = run.state;
  const RunPlace place = place_of(site.project, store, run.facts.row);
  warn_of_newer_run(needs, site, store, run.facts.row, place);
  const Profile profile = profile_of_run(state, place);
  Header header;
  {
    const std::lock_guard lock(site.lua);
    compare_sources(needs, site, state, place);
    header = read_recipe_file(place.root, place.recipe, site.modules).header.value_or(Header());
  }
  const VariableValues from_files = env_file_variables(header, place.root);
  add_missing_secrets(needs, header, state, place, from_files);
  const std::optional<SessionContext> recorded = recorded_context(state);
  const bool is_demo = !state.created.mocked.is_null();
  // A run without a context is from a version that did not record who started it.
  needs.is_servers_run = !recorded || is_demo || profile.web_continue ||
                         (state.session.options.contains("web") && !needs.is_elsewhere);
  if (!recorded) {
    return {};
  }
  auto differences = context_differences(*recorded, ambient_context(place.root, state, from_files));
  if (const auto change = commit_change_in_session(state)) {
    differences.push_back(*change);
  }
  return differences;
}

/// A job has its own files and secrets, and takes only its settings from the server.
std::vector<ContextDifference> examine_cluster_run(const Site& site, const RunState& state) {
  const Configuration configuration = read_configuration(site.project.root);
  const std::string& name = state.submission->cluster;
  if (!configuration.clusters.contains(name)) {
    throw Error(Code::cluster_invalid,
                fmt::format("{} has no cluster {}", kConfigurationFile, name));
  }
  return cluster_setting_differences(state, configuration.clusters.at(name));
}

}  // namespace

std::string unconfirmed_step(const RunState& state) {
  const bool is_unconfirmed =
      string_field(state.error, "code") == code_text(Code::command_unconfirmed);
  const StepState* step = state.find_step(string_field(state.error, "path"));
  return is_unconfirmed && step != nullptr && failed_command(state, *step) != nullptr ? step->path
                                                                                      : "";
}

ResumeNeeds resume_needs(const Site& site, Store& store, const RunView& run,
                         std::string_view marked) {
  ResumeNeeds needs;
  AnswerSession session{.marked = marked};
  try {
    if (runs_on_cluster(run.state)) {
      needs.has_newer_run =
          newer_successful_run(site, store, run.facts.row, site.project.root / run.facts.row.recipe)
              .has_value();
    }
    session.differences = runs_on_cluster(run.state) ? examine_cluster_run(site, run.state)
                                                     : examine_local_run(needs, site, store, run);
  } catch (const Error& error) {
    needs.warnings.push_back("the server cannot resume the run: " + error.message);
  }
  session.is_elsewhere = needs.is_elsewhere;
  needs.obstacles = answer_obstacles(run.state, session);
  if (!run.facts.lost_events.empty()) {
    needs.obstacles.insert(needs.obstacles.begin(), run.facts.lost_events);
  }
  needs.obstacles.insert(needs.obstacles.end(), needs.warnings.begin(), needs.warnings.end());
  for (const ContextDifference& difference : session.differences) {
    needs.warnings.push_back(sentence_text(difference.sentence()));
    needs.has_changed_checkout |= difference.kind == ContextDifference::Kind::commit ||
                                  difference.kind == ContextDifference::Kind::files;
    if (difference.kind == ContextDifference::Kind::variable && !difference.is_unknown) {
      needs.changed_variables.push_back(difference.name);
    }
  }
  needs.sources =
      to_hex(sha256(fmt::format("{}{}", needs.sources, fmt::join(needs.warnings, "\n"))));
  return needs;
}

}  // namespace runbook::web
