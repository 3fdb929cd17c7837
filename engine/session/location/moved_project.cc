#include "engine/session/location/moved_project.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/submission.h"
#include "engine/recipe/path_parameters.h"
#include "engine/session/location/move_decision.h"
#include "engine/session/location/path_items.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

Json recorded_paths(const RunState& state) {
  const Json& options =
      awaits_first_session(state) ? state.submission->request : state.session.options;
  return options.is_object() ? options.value("paths", Json::object()) : Json::object();
}

/// Applies decide_move() to the path parameters.
class ProjectMove {
 public:
  ProjectMove(const Header& header, const RunOptions& options, const RunState& state,
              const SecretVault& vault)
      : options_(options),
        state_(state),
        record_(vault.from_references(recorded_paths(state))),
        old_root_(path_root(state)),
        relative_(record_.value("relative", Json::object())) {
    const Json created = vault.from_references(state.created.parameters);
    for (const Parameter& parameter : header.parameters) {
      if (!holds_paths(parameter)) {
        relative_.erase(parameter.name);
      } else if (!relative_.contains(parameter.name) && created.contains(parameter.name) &&
                 !is_replaced(parameter)) {
        guess_relative(parameter, created[parameter.name]);
      }
    }
  }

  SessionPaths apply() {
    switch (decide_move(options_, old_root_, record_.value("keep", false))) {
      case MoveDecision::stay:
        break;
      case MoveDecision::revert:
        return record_.contains("previous") ? restored() : unchanged();
      case MoveDecision::keep:
        record_["root"] = old_root_.string();
        record_["keep"] = true;
        return kept("--paths old");
      case MoveDecision::follow:
        return follow();
    }
    return unchanged();
  }

 private:
  /// The parameters that another root would change.
  struct Affected {
    std::string names{};
    const StepState* item = nullptr;  ///< one that is named after an old value
  };

  /// Returns whether this session gives the parameter a value of its own.
  bool is_replaced(const Parameter& parameter) const {
    return parameter.may_change &&
           std::ranges::any_of(options_.parameters, [&](const std::string& argument) {
             return argument.starts_with(parameter.name + "=");
           });
  }

  /// An earlier release did not record whether a path was relative. One inside the project may be.
  void guess_relative(const Parameter& parameter, const Json& value) {
    Json guess = value;
    for (Json& path : guess) {
      if (path.is_string()) {
        path = relative_if_inside(path.get<std::string>(), state_.created.root).string();
      }
    }
    if (guess != value && old_root_ == state_.created.root) {
      relative_[parameter.name] = std::move(guess);
      is_guessed_ = true;
    }
  }

  Affected affected_by(const std::filesystem::path& root) const {
    std::vector<std::string> names;
    std::vector<std::string> paths;
    for (const auto& [name, value] : relative_.items()) {
      const Json old_value = resolved_paths(value, old_root_);
      if (old_value != resolved_paths(value, root)) {
        names.push_back(name);
        for (const Json& path : old_value) {
          paths.push_back(path.get<std::string>());
        }
      }
    }
    return {fmt::format("{}", fmt::join(names, ", ")),
            find_item_named_by_path(state_, "", old_root_.string(), paths)};
  }

  std::string move_text() const { return project_move_text(options_, old_root_.string()); }

  SessionPaths unchanged() const {
    SessionPaths paths;
    paths.record = record_;
    const Json recorded = record_.value("relative", Json::object());
    for (const auto& [name, value] : recorded.items()) {
      if (relative_.contains(name) && old_root_ != state_.created.root) {
        paths.values[name] = resolved_paths(value, old_root_);
      }
    }
    return paths;
  }

  SessionPaths kept(const std::string& reason) const {
    SessionPaths paths = unchanged();
    if (const std::string names = affected_by(options_.root).names; !names.empty()) {
      paths.notices.push_back(fmt::format("{}; these parameters keep their old paths ({}): {}",
                                          move_text(), reason, names));
    }
    return paths;
  }

  /// Resolves the parameters against the root that `record_` now has.
  SessionPaths rebased(const Affected& affected, const std::string& notice) const {
    SessionPaths paths;
    paths.record = record_;
    for (const auto& [name, value] : relative_.items()) {
      paths.values[name] = resolved_paths(value, record_.at("root").get<std::string>());
    }
    if (!affected.names.empty()) {
      paths.notices.push_back(fmt::format("{}: {}", notice, affected.names));
    }
    return paths;
  }

  SessionPaths follow() {
    const Affected affected = affected_by(options_.root);
    std::error_code absent;
    const bool old_exists = std::filesystem::exists(old_root_, absent);
    const bool is_ambiguous = is_guessed_ && old_exists && options_.paths.empty();
    if (affected.item == nullptr && !is_ambiguous) {
      record_.erase("keep");
      record_["root"] = options_.root.string();
      record_["previous"] = old_root_.string();
      record_["relative"] = relative_;
      return rebased(affected, move_text() + "; these parameters now use the new location");
    }
    const std::string obstacle =
        affected.item != nullptr
            ? old_path_text(*affected.item) + ", so the step would run again under a new name"
            : "the run was started by an earlier release of runbook, which did not record which "
              "paths were relative";
    if (options_.purpose == Purpose::cancel || (is_guessed_ && !old_exists)) {
      return kept(obstacle);
    }
    Decision advice{.answers = {{"keep the old paths",
                                 {repeated_command(options_, options_.run, {{"--paths old"}})}}}};
    if (affected.item == nullptr) {
      advice.answers.push_back(
          {"use the new location", {repeated_command(options_, options_.run, {{"--paths new"}})}});
    }
    throw advised_error(Code::target_changed,
                        fmt::format("{}, which affects these parameters: {}; {}", move_text(),
                                    affected.names, obstacle),
                        std::move(advice));
  }

  /// Returns to the paths that the run used before they followed the project.
  SessionPaths restored() {
    const std::string previous = record_.at("previous").get<std::string>();
    const Affected affected = affected_by(previous);
    check_move_revertible(affected.item, old_root_.string());
    record_.erase("previous");
    record_["root"] = previous;
    record_["keep"] = true;
    return rebased(affected, fmt::format("these parameters refer to paths in {} again", previous));
  }

  const RunOptions& options_;
  const RunState& state_;
  Json record_;  ///< the previous session's, until apply() updates it
  std::filesystem::path old_root_;
  Json relative_;            ///< by parameter: as recorded, or guessed
  bool is_guessed_ = false;  ///< for at least one parameter
};

}  // namespace

SessionPaths session_paths(const Header& header, const RunOptions& options, const RunState& state,
                           const SecretVault& vault) {
  return ProjectMove(header, options, state, vault).apply();
}

std::string path_root(const RunState& state) {
  return recorded_paths(state).value("root", state.created.root);
}

}  // namespace runbook
