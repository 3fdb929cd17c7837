#include "engine/cli/shared/chosen_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/base/error.h"
#include "engine/base/suggestion.h"
#include "engine/lua/module.h"
#include "engine/operator/state_removal.h"
#include "engine/session/opened_run.h"

namespace runbook {

namespace {

RunRow newest_failed(const std::vector<RunRow>& runs) {
  const auto found = std::find_if(runs.begin(), runs.end(), [](const RunRow& row) {
    return row.state == static_cast<int>(RunPhase::failed);
  });
  if (found == runs.end()) {
    throw Error(Code::run_not_found, "there are no failed runs");
  }
  return *found;
}

/// Projects may share a state folder, and give their recipes the same names.
bool is_of_project(const Project& project, Store& store, const RunRow& row) {
  std::error_code unreadable;  // then it is another's
  return std::filesystem::equivalent(place_of(project, store, row).root, project.root, unreadable);
}

/// Returns whether the run is of the file with this path, which may be gone: from here, or from the
/// root.
bool is_of_path(const Project& project, const RunRow& row, const std::string& path) {
  const std::filesystem::path recorded = recipe_of_name(project.root, row.recipe);
  const std::filesystem::path typed = (std::filesystem::current_path() / path).lexically_normal();
  return std::ranges::any_of(std::array{"", ".lua"}, [&](const char* ending) {
    const std::string file = typed.string() + ending;
    return row.recipe == path + ending || row.recipe == recipe_name(project, file) ||
           recorded == file;
  });
}

std::vector<std::string> ids_of(const std::vector<RunRow>& runs) {
  std::vector<std::string> ids;
  ids.reserve(runs.size());
  for (const RunRow& row : runs) {
    ids.push_back(row.id);
  }
  return ids;
}

[[noreturn]] void refuse_run(const std::vector<RunRow>& runs, const std::string& text) {
  if (text.starts_with('@')) {
    throw Error(Code::run_not_found,
                fmt::format("unknown run selector {}{}", text,
                            did_you_mean(text, std::vector<std::string_view>{"@last", "@failed"})));
  }
  throw Error(Code::run_not_found, fmt::format("no run ID starts with \"{}\"{}", text,
                                               did_you_mean(text, ids_of(runs))));
}

}  // namespace

RunRow choose_run(Store& store, const std::string& text) {
  const std::vector<RunRow> runs = store.list_runs();
  if (runs.empty()) {
    throw Error(Code::run_not_found, "there are no runs yet", "start one: runbook run RECIPE");
  }
  if (text.empty() || text == "@last") {
    const auto newest = std::ranges::find_if_not(runs, is_state_removal);
    return newest == runs.end() ? runs.front() : *newest;
  }
  if (text == "@failed") {
    return newest_failed(runs);
  }
  std::vector<const RunRow*> matches;
  for (const RunRow& row : runs) {
    if (row.id == text) {
      return row;
    }
    if (row.id.starts_with(text)) {
      matches.push_back(&row);
    }
  }
  if (matches.empty()) {
    refuse_run(runs, text);
  }
  if (matches.size() > 1) {
    std::string ids;
    for (const RunRow* row : matches) {
      ids += (ids.empty() ? "" : ", ") + row->id;
    }
    throw Error(Code::run_ambiguous, fmt::format("\"{}\" matches several runs: {}", text, ids));
  }
  return *matches.front();
}

bool names_a_run(Store& store, const std::string& text) {
  const std::vector<RunRow> rows = store.list_runs();
  return text.starts_with('@') || std::any_of(rows.begin(), rows.end(), [&](const RunRow& row) {
           return row.id.starts_with(text);
         });
}

bool is_unfinished(const RunRow& row) {
  return !is_for_good(static_cast<RunPhase>(row.state));
}

bool is_of_recipe(const Project& project, const RunRow& row, const std::string& recipe) {
  return row.name == recipe || row.recipe.ends_with("/" + recipe) ||
         row.recipe.ends_with("/" + recipe + ".lua") || is_of_path(project, row, recipe);
}

std::optional<std::filesystem::path> recipe_called(const Project& project, const std::string& name,
                                                   const std::vector<Module>& modules) {
  try {
    return find_recipe(project, std::filesystem::current_path(), name, modules);
  } catch (const Error& error) {
    if (error.code != Code::recipe_not_found) {
      throw;
    }
    return std::nullopt;
  }
}

std::optional<RunRow> newest_run_of(Store& store, const Project& project,
                                    const std::string& recipe) {
  const std::vector<RunRow> runs = store.list_runs();
  const auto newest = [&runs](const auto& is_meant) {
    const auto found = std::ranges::find_if(runs, is_meant);
    return found == runs.end() ? std::nullopt : std::optional<RunRow>(*found);
  };
  if (const auto file = recipe_called(project, recipe, {})) {
    return newest([&](const RunRow& row) { return is_run_of(project, store, row, *file); });
  }
  std::optional<RunRow> run = newest([&](const RunRow& row) {
    return is_of_path(project, row, recipe) && is_of_project(project, store, row);
  });
  if (!run) {
    run = newest([&](const RunRow& row) {
      return is_of_recipe(project, row, recipe) && is_of_project(project, store, row);
    });
  }
  return run;
}

RunRow choose_run_or_recipe(Store& store, const Project& project, const std::string& text) {
  if (!text.empty() && !names_a_run(store, text)) {
    if (std::optional<RunRow> row = newest_run_of(store, project, text)) {
      return *std::move(row);
    }
  }
  return choose_run(store, text);
}

}  // namespace runbook
