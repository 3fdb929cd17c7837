#include "engine/cluster/submitted_files.h"

#include <fmt/core.h>

#include <cstddef>
#include <filesystem>
#include <string>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/cluster/file_selection.h"
#include "engine/files/edits/missing_work.h"
#include "engine/files/git/tracked_files.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/submission.h"
#include "engine/recipe/header_reader.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/resume/checkout/run_commits.h"
#include "engine/resume/checkout/uncommitted_changes.h"
#include "engine/resume/files/earlier_files.h"
#include "engine/session/context/git_state.h"
#include "engine/session/location/working_directory.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

/// Prints how the files differ from the recorded ones, and returns their names.
std::vector<std::string> show_file_changes(const ClusterContext& context, const std::string& blob,
                                           const FileArchive& files) {
  constexpr std::size_t kMostChangesListed = 50;
  const auto changes = archive_changes(load_archive(context.store, blob), files);
  context.print(changes.empty() ? "No file differs from those that the run has recorded."
                                : "Changes to the run's files:");
  std::vector<std::string> names;
  for (const auto& [name, change] : changes) {
    names.push_back(name);
    if (names.size() <= kMostChangesListed) {
      context.print(fmt::format("  {:<8} {}", change, one_line(name)));
    }
  }
  if (names.size() > kMostChangesListed) {
    context.print(fmt::format("  and {} more", names.size() - kMostChangesListed));
  }
  return names;
}

std::vector<std::string> archived_uncommitted_files(const RunState& state,
                                                    const RunOptions& options,
                                                    const FileArchive& files) {
  std::vector<std::string> paths =
      check_uncommitted_changes(state, options, recorded_files(state), false).files;
  const std::filesystem::path top = git_work_tree(options.root);
  std::erase_if(paths, [&](const std::string& path) {
    return !files.contains(name_from_root(options.root, top, path)) &&
           std::filesystem::exists(top / path);
  });
  return paths;
}

void confirm_other_files(const ClusterContext& context, const RunOptions& options,
                         const RunState& state, const std::string& cluster,
                         const std::vector<std::string>& names) {
  const std::string list = plain_text(file_list(names, ", "));
  if (!must_stop(StopKind::untracked_files, {.has_terminal = static_cast<bool>(context.confirm)}) ||
      context.confirm(fmt::format("The run's files came from another checkout. Continue with your "
                                  "{}, under the approvals already given?",
                                  list))) {
    return;
  }
  const bool is_update = runs_on_cluster(state);
  const Invocation invocation =
      invocation_of(options, options.run).with({option_with_value("--on", cluster)});
  CommandLine resume = repeated_command(invocation);
  resume.preparation = is_update ? "" : "git stash push";
  const Invocation accepting = is_update ? invocation.with({{"--update"}}) : invocation;
  throw answered_error(
      Code::run_outdated,
      fmt::format("run {} was not resumed with this checkout's {}", options.run, list),
      {{is_update ? "continue with the run's own files" : "set your changes aside", {resume}},
       {"or run the remaining steps with the files here",
        {repeated_command(accepting, {{"--accept-changes"}})}}},
      Json{{"run", options.run}});
}

}  // namespace

std::vector<Payload> record_files_again(const ClusterContext& context,
                                        const ClusterSettings& cluster, const RunOptions& options,
                                        const RunState& state, JobRequest& request) {
  const bool is_update = runs_on_cluster(state);
  // Schedules and version 0.5.0 do not record the submitter's checkout.
  const bool is_elsewhere =
      is_update ? !request.checkout.is_null() && !is_recorded_directory(options, request.checkout)
                : is_other_directory(options, state);
  std::vector<Payload> events;
  const CommitFinding commit =
      check_run_commit(context.store, state, options, is_elsewhere && !is_update, cluster.name);
  if (commit.stop) {
    throw Error(*commit.stop);
  }
  if (commit.warning) {
    events.emplace_back(*commit.warning);
  }
  read_recipe_file(options.root, options.recipe, context.modules);  // rejects a broken recipe
  const FileArchive files = select_files(context, cluster, options, request.paths);
  std::vector<std::string> changed;
  if (!request.files.empty()) {
    changed = show_file_changes(context, request.files, files);
  }
  if (is_elsewhere && !options.accept_changes) {
    const auto others = is_update ? changed : archived_uncommitted_files(state, options, files);
    if (!others.empty()) {
      confirm_other_files(context, options, state, cluster.name, others);
      context.warn("other_submitted_files", other_files_warning(others));
      events.emplace_back(other_files_event(other_files_warning(others)));
    }
  }
  request.version = JobRequest::program_version();
  request.git = inspect_git(options.root);
  if (request.files.empty() || !changed.empty()) {
    request.checkout = working_directory_ids(options);
    request.files = context.store.put_blob(encrypt_archive(context.keys(), pack_archive(files)));
    context.print(fmt::format("Recorded {}.", archive_summary(files)));
  }
  if (const auto differences =
          commit_differences_event(context.store, state, options, request.files, files)) {
    events.emplace_back(*differences);
  }
  return events;
}

}  // namespace runbook
