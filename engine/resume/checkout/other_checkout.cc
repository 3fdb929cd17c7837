#include "engine/resume/checkout/other_checkout.h"

#include <fmt/core.h>

#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/tracked_files.h"
#include "engine/journal/load.h"
#include "engine/journal/records/kinds.h"
#include "engine/session/context/git_state.h"
#include "engine/session/location/move_decision.h"
#include "engine/session/run_search.h"
#include "engine/store/run_cursor.h"

namespace runbook {
namespace {

/// Returns an empty string if the checkout has no remote.
std::string first_remote_url(const std::filesystem::path& checkout) {
  std::ifstream config(GitRefs(checkout).common_directory() / "config");
  for (std::string line; std::getline(config, line);) {
    if (trimmed(line).starts_with("url = ")) {
      return std::string(trimmed(line));
    }
  }
  return {};
}

/// Returns whether both roots are the same directory of two clones. Clones have the same remote,
/// or else the same recipe.
bool is_other_clone(const std::filesystem::path& root, const RunPlace& other) {
  const std::filesystem::path checkout = git_work_tree(root);
  const std::filesystem::path other_checkout = git_work_tree(other.root);
  if (checkout.empty() || other_checkout.empty() || is_same_location(checkout, other_checkout) ||
      root.lexically_relative(checkout) != other.root.lexically_relative(other_checkout)) {
    return false;
  }
  const std::string remote = first_remote_url(checkout);
  if (!remote.empty() && remote == first_remote_url(other_checkout)) {
    return true;
  }
  std::error_code absent;
  const std::filesystem::path recipe = root / other.recipe.lexically_relative(other.root);
  return std::filesystem::is_regular_file(recipe, absent) &&
         std::filesystem::is_regular_file(other.recipe, absent) &&
         read_file(recipe) == read_file(other.recipe);
}

bool is_readable_source(const std::filesystem::path& file) {
  std::error_code absent;
  return std::filesystem::is_regular_file(file, absent) && std::ifstream(file).is_open();
}

}  // namespace

ResumeFinding find_run_of_other_clone(const TypedResume& typed, Store& store,
                                      const RunOptions& options) {
  const Project project = options.project();
  if (!shares_state(project) || options.beside_others || !options.once_for.empty()) {
    return {};
  }
  const std::string recipe = options.recorded_recipe();
  const std::optional<RunRow> row =
      find_newest_run(store, {.states = unfinished_states()}, [&](const RunRow& run) {
        return run.recipe == recipe && is_other_clone(project.root, place_of(project, store, run));
      });
  if (!row || RecipeRuns(project, store, options.recipe).newest({.states = unfinished_states()})) {
    return {};
  }
  const std::string problem = fmt::format(
      "run {} of {} is unfinished, and belongs to {}, another clone that shares this state "
      "directory",
      row->id, recipe, place_of(project, store, *row).root.string());
  return {.stop = answered_error(
              Code::target_changed, problem,
              {{"to finish it there", {CommandLine{"resume", row->id}}},
               {fmt::format("to start a separate run, {} --fresh",
                            typed.has_continue ? "replace --continue with" : "add")}},
              Json{{"run", row->id}})};
}

ResumeFinding find_other_directory(const Project& project, const RunOptions& options,
                                   std::string_view command) {
  if (is_same_location(project.root, options.root)) {
    return {};
  }
  const std::string root = options.root.string();
  const std::string commit = read_git_head(project.root).commit;
  const std::string its_commit = read_git_head(options.root).commit;
  if (!commit.empty() && !its_commit.empty() && commit != its_commit &&
      is_other_clone(project.root, {options.root, options.recipe})) {
    const CommandLine there{.command = std::string(command),
                            .run = options.run,
                            .preparation = "cd " + shell_word(root)};
    return {
        .stop = answered_error(
            Code::target_changed,
            fmt::format("run {} executes in {}, which is at commit {:.7}, and not in this "
                        "clone, which is at {:.7}",
                        options.run, root, its_commit, commit),
            {{"to continue with the files there", {there}},
             {"to continue with the files here, rename that directory and repeat this command"}})};
  }
  return {.note = "The run executes in " + root + ", where it began."};
}

std::vector<std::string> find_ignored_sources(const Project& project, Store& store,
                                              const RunOptions& options) {
  if (is_same_location(project.root, options.root)) {
    return {};
  }
  const RunState state = read_run_state(store, options.run);
  std::vector<std::string> warnings;
  for (const auto& [name, hash] : records::kSource.all(state)) {
    const std::filesystem::path here = project.root / name;
    const std::filesystem::path there = options.root / name;
    if (!is_readable_source(here) || !is_readable_source(there) ||
        read_file(here) == read_file(there)) {
      continue;
    }
    warnings.push_back(plain_text(fmt::format(
        "the run uses {}, and ignores the different {}. If that has a fix, copy it over the "
        "run's file, and resume with --rerun STEP for each finished step that needs it",
        there.string(), here.string())));
  }
  return warnings;
}

}  // namespace runbook
