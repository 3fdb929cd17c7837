#include "engine/cluster/file_selection.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/installed.h"
#include "engine/base/text/shown_text.h"
#include "engine/cluster/missing_inputs.h"
#include "engine/files/git/tracked_files.h"
#include "engine/io/process/git_query.h"
#include "engine/io/process/process.h"
#include "engine/journal/load.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/submission.h"
#include "engine/lua/lexer.h"
#include "engine/recipe/configuration.h"
#include "engine/recipe/env_variables.h"
#include "engine/recipe/header_reader.h"
#include "engine/session/reachable_sources.h"
#include "engine/session/repeated_command.h"
#include "engine/store/job_certificate.h"
#include "engine/store/shared_store.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

class FileSelection {
 public:
  FileSelection(const ClusterContext& context, const ClusterSettings& cluster)
      : context_(context), cluster_(cluster), root_(context.project.root) {}

  void add_tracked() {
    if (git_work_tree(root_).empty()) {
      context_.print(
          "note: the project is not a Git checkout, so the job gets only the recipe's sources and "
          "the files listed in include:");
      return;
    }
    for (const std::string& name : list_with_git({"--recurse-submodules"})) {
      add(name);
    }
  }

  /// Names the files that are neither selected nor ignored, because `git add` is easy to forget.
  void note_untracked(const FileArchive& files) const {
    if (git_work_tree(root_).empty()) {
      return;
    }
    std::vector<std::string> names = list_with_git({"--others", "--exclude-standard"});
    const std::string& url = cluster_.state.empty() ? context_.project.shared->url : cluster_.state;
    const fs::path certificate =
        job_certificate_path(url, cluster_.env);  // in the job's definition
    std::erase_if(names, [&](const std::string& name) {
      return files.contains(name) || certificate.lexically_normal() == name;
    });
    if (!names.empty()) {
      context_.print("note: the job does not get these untracked files: " +
                     one_line(fmt::format("{}", fmt::join(names, ", "))));
    }
  }

  void add_included(const std::string& pattern) {
    const std::vector<std::string> matches =
        pattern == "." ? std::vector{pattern} : glob_files(root_, pattern);
    if (matches.empty()) {
      refuse(Code::cluster_files,
             fmt::format("clusters.{}.include: {} matches no file", cluster_.name, pattern),
             "create the files, or remove the entry from runbook.yaml");
    }
    for (const std::string& name : matches) {
      add_tree(name);
    }
  }

  /// Adds a file together with the links that lead to it.
  void add_source(const fs::path& name) {
    if (!fs::exists(root_ / name)) {
      return;  // installed with runbook
    }
    const fs::path file = fs::canonical(root_ / name);
    if (!lies_below(file, root_)) {
      refuse(Code::cluster_files,
             fmt::format("{} is outside the project {}", file.string(), root_.string()),
             "move the file into the project");
    }
    add(name);
    add(file.lexically_relative(root_));
  }

  FileArchive read() const {
    FileArchive files;
    for (const std::string& name : names_) {
      if (std::optional<ArchivedFile> file = read_archived_file(root_ / name)) {
        files.emplace(name, std::move(*file));
      }
    }
    return files;
  }

 private:
  /// Returns the output of `git ls-files`, without excluded files.
  std::vector<std::string> list_with_git(std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), {"ls-files", "-z"});
    const std::optional<ProcessResult> listed = run_git(root_, arguments);
    if (!listed) {
      refuse(Code::program_not_found, "git is not on PATH, and is needed to select the job's files",
             "install Git");
    }
    const ProcessResult& result = *listed;
    if (result.timed_out || result.truncated) {
      refuse(Code::cluster_files, "git ls-files took too long, or listed too many files",
             "add large untracked directories to .gitignore");
    }
    if (result.exit != 0 && result.err.find("safe.directory") != std::string::npos) {
      refuse(Code::cluster_files,
             "Git does not list the files of a checkout that belongs to another user",
             "if you trust it: git config --global --add safe.directory " +
                 shell_word(git_work_tree(root_).string()));
    }
    if (result.exit != 0) {
      refuse(Code::cluster_files, "git ls-files failed: " + one_line(result.err),
             "repair the checkout; for Git's full message, run: git ls-files --recurse-submodules");
    }
    std::vector<std::string> names;
    std::istringstream listing(result.out);
    for (std::string name; std::getline(listing, name, '\0');) {
      if (!is_excluded(cluster_, name)) {
        names.push_back(name);
      }
    }
    return names;
  }

  void add_tree(const fs::path& name) {
    if (is_excluded(cluster_, name)) {
      return;
    }
    if (!fs::is_directory(fs::symlink_status(root_ / name))) {
      add(name);
      return;
    }
    for (const fs::directory_entry& entry : fs::directory_iterator(root_ / name)) {
      add_tree((name / entry.path().filename()).lexically_normal());
    }
  }

  /// If the path passes through a symbolic link, adds the link instead.
  void add(const fs::path& path) {
    fs::path name;
    for (const fs::path& part : path.lexically_normal()) {
      name /= part;
      if (fs::is_symlink(root_ / name)) {
        break;
      }
    }
    if (names_.insert(name).second && fs::is_regular_file(fs::symlink_status(root_ / name))) {
      const std::uintmax_t size = fs::file_size(root_ / name);
      bytes_ += size;
      largest_ = std::max(largest_, {size, name});
    }
    if (bytes_ > kMostArchiveBytes) {
      reject_size(fmt::format("the project's files exceed the limit of 64 MiB; {} alone has {}",
                              largest_.second, storage_text(largest_.first)));
    }
    if (names_.size() > kMostArchiveFiles) {
      reject_size("the project exceeds the limit of 20,000 files at " + name.string());
    }
  }

  [[noreturn]] void reject_size(const std::string& problem) const {
    refuse(Code::cluster_files, problem,
           fmt::format("list the paths that the run does not need under clusters.{}.exclude in "
                       "runbook.yaml, or put them into the image",
                       cluster_.name));
  }

  const ClusterContext& context_;
  const ClusterSettings& cluster_;
  const fs::path& root_;
  std::set<std::string> names_;
  std::uintmax_t bytes_ = 0;
  std::pair<std::uintmax_t, std::string> largest_;
};

void require_env_files(const ClusterContext& context, const ClusterSettings& cluster,
                       const RunOptions& options, const FileArchive& files) {
  const fs::path& root = context.project.root;
  const Header header =
      read_recipe_file(options.root, options.recipe, context.modules).header.value_or(Header());
  for (const std::string& path : env_file_paths(header, root)) {
    if (!files.contains(fs::relative(path, root))) {
      refuse(Code::cluster_files,
             fmt::format("the job would not have the recipe's env_file {}",
                         one_line(fs::path(path).lexically_proximate(root).string())),
             fmt::format("to send a file of the project, encrypted, list it under "
                         "clusters.{}.include in runbook.yaml",
                         cluster.name));
    }
  }
}

}  // namespace

FileArchive select_files(const ClusterContext& context, const ClusterSettings& cluster,
                         const RunOptions& options, const Json& paths) {
  require_state_key(context.store.shared(), "the archive of the project's files");
  FileSelection selection(context, cluster);
  selection.add_source(kConfigurationFile);
  std::set<std::string> modules;
  for (const auto& source : reachable_sources(options, context.modules)) {
    selection.add_source(source.first);
    const fs::path& root = context.project.root;
    const std::string text = read_file(root / find_named_file(root, source.first));
    for (const lua::RequiredModule& module : lua::find_required(text)) {
      modules.insert(module.name);
    }
  }
  selection.add_tracked();
  for (const std::string& pattern : cluster.include) {
    selection.add_included(pattern);
  }
  FileArchive files = selection.read();
  require_env_files(context, cluster, options, files);
  selection.note_untracked(files);
  const RunState state =
      options.run.empty() ? RunState() : read_run_state(context.store, options.run);
  const bool is_update = runs_on_cluster(state);
  try {
    check_missing_inputs(context, cluster,
                         {files, paths, std::move(modules), is_update && options.accept_changes,
                          is_update ? recorded_files(state) : std::vector<std::string>()});
  } catch (Error& error) {
    if (is_update && !options.accept_changes) {
      const Invocation update = invocation_of(options, options.run)
                                    .with({option_with_value("--on", cluster.name), {"--update"}});
      add_answer(error,
                 {"or continue without it", {repeated_command(update, {{"--accept-changes"}})}});
    }
    throw;
  }
  return files;
}

std::string archive_summary(const FileArchive& files) {
  std::uintmax_t bytes = 0;
  for (const auto& entry : files) {
    bytes += entry.second.content.size();
  }
  return fmt::format("{} {} ({})", files.size(), files.size() == 1 ? "file" : "files",
                     storage_text(bytes));
}

}  // namespace runbook
