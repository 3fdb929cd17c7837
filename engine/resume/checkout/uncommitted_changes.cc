#include "engine/resume/checkout/uncommitted_changes.h"

#include <fmt/core.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <sstream>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/ci_variable.h"
#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/fs/file.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"
#include "engine/base/text/valid_text.h"
#include "engine/files/edits/git_commands.h"
#include "engine/files/edits/missing_work.h"
#include "engine/files/git/checkout.h"
#include "engine/files/git/tracked_files.h"
#include "engine/io/process/git_query.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/checkout_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/session_context.h"
#include "engine/session/context/git_state.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

using GitPaths = std::vector<std::string>;

std::string uncommitted_version(const std::filesystem::path& file) {
  Redactor redactor;  // the file may hold a password, so the fingerprint is a slow one
  return SecretVault("git", redactor).fingerprint(read_source_version(file));
}

// The command names the files to keep, because `git stash` rejects the path of a staged deletion.
std::string stash_command_text(const std::filesystem::path& top, const GitPaths& stashed,
                               const GitPaths& kept, bool with_untracked = false) {
  std::vector<std::string> arguments{"stash", "push"};
  if (with_untracked) {
    arguments.emplace_back("-u");
  }
  for (const std::string& path : kept) {
    arguments.push_back(":(exclude,literal)" + path);
  }
  std::string command = git_command_text(top, arguments);
  for (const std::string& path : stashed) {
    if (git_work_tree(top / path) == top / path) {
      command +=
          fmt::format(" && {} && {}", git_command_text(top / path, {"stash", "push"}),
                      git_command_text(top, {"submodule", "update", "--recursive", "--", path}));
    }
  }
  return command;
}

/// `stash` sets this checkout's changes aside. It is empty if the checkout lacks the run's changes.
Error uncommitted_error(const RunOptions& options, const std::string& message,
                        const std::string& stash, std::optional<PromptKey> key = std::nullopt) {
  CommandLine resume = repeated_command(options, options.run);
  resume.preparation = stash;
  Answer remedy{"set your changes aside", {resume}};
  if (stash.empty()) {
    remedy.meaning = "resume there, or make the same changes here, then continue";
  }
  const Answer accept{
      "run the remaining steps with the files here, under the approvals already given",
      repeated_command(options, options.run, {{"--accept-changes"}}), key};
  return advised_error(Code::run_outdated, message,
                       {.answers = {remedy, accept}, .is_choice = true},
                       Json{{"run", options.run}});
}

bool is_among_run_files(const std::string& name, const GitPaths& run_files) {
  return std::ranges::any_of(run_files, [&name](const std::string& own) {
    return is_under(name, own) || is_under(own, name);
  });
}

class UncommittedChanges {
 public:
  UncommittedChanges(const RunState& state, const RunOptions& options, GitPaths run_files)
      : state_(state),
        options_(options),
        run_files_(std::move(run_files)),
        top_(git_work_tree(options.root)),
        start_(recorded_context(state.session, state.created)
                   .value_or(SessionContext())
                   .git.value_or(GitState())),
        end_(recorded_context(state).value_or(SessionContext()).git.value_or(GitState())) {}

  UncommittedFinding check(bool may_stop) const {
    GitPaths modified;
    const GitState here = inspect_git(options_.root, &modified);
    if (may_stop && !here.changes && !here.commit.empty() && end_.changes) {
      return {.stop = unknown_changes_error()};
    }
    if (!here.changes || here.commit.empty()) {
      return {};
    }
    const GitState& before = end_.changes ? end_ : start_;
    GitPaths added;
    GitPaths shared;
    for (const std::string& path : modified) {
      if (here.changes != before.changes && !is_run_file(path)) {
        (std::ranges::count(before.files, path) == 0 ? added : shared).push_back(path);
      }
    }
    // Without a recorded end, a killed command may have made the edits.
    std::optional<Error> stop;
    if (may_stop && end_.changes && here.changes != end_.changes) {
      stop = find_difference(added, shared);
    }
    std::istringstream untracked(git_output(
        top_, {"ls-files", "-z", "--others", "--exclude-standard", "--exclude=.runbook"}));
    for (std::string path; std::getline(untracked, path, '\0');) {
      if (!is_run_file(path) && std::ranges::count(before.files, path) == 0) {
        added.push_back(path);
      }
    }
    return {.stop = stop, .files = added};
  }

 private:
  bool is_run_file(const std::string& path) const {
    return is_among_run_files(name_from_root(options_.root, top_, path), run_files_);
  }

  Error difference_error(const char* difference, const GitPaths& paths,
                         const std::string& stash) const {
    return uncommitted_error(options_,
                             fmt::format("run {} last ran in {}, {} uncommitted changes of {}",
                                         options_.run, directory_text(state_, state_.last),
                                         difference, plain_text(file_list(paths, ", "))),
                             stash);
  }

  Error unknown_changes_error() const {
    return answered_error(
        Code::run_outdated,
        fmt::format("run {} last ran in {}, and this checkout may have uncommitted changes: git "
                    "status fails here, or takes too long",
                    options_.run, directory_text(state_, state_.last)),
        {{"once git status works", {repeated_command(options_, options_.run)}},
         {"or run the remaining steps with the files here, under the approvals already given",
          {repeated_command(options_, options_.run, {{"--accept-changes"}})}}},
        Json{{"run", options_.run}});
  }

  std::optional<Error> find_difference(GitPaths added, GitPaths shared) const {
    const Json versions = recorded_versions();
    // The context lists only the first few files.
    std::erase_if(added, [&](const std::string& path) {
      if (versions.contains(path)) {
        shared.push_back(path);
      }
      return versions.contains(path);
    });
    if (!added.empty()) {
      return difference_error("without this checkout's", added,
                              stash_command_text(top_, added, shared));
    }
    // A file that only changed during the session is the work of a step, which has its own checks.
    GitPaths missing = start_.files;
    std::erase_if(missing, [&](const std::string& path) {
      return std::ranges::count(end_.files, path) == 0 || std::ranges::count(shared, path) > 0 ||
             is_run_file(path) || !git_succeeds(top_, {"cat-file", "-e", "HEAD:" + path});
    });
    if (!missing.empty()) {
      return difference_error("and this checkout lacks its", missing, {});
    }
    GitPaths different;
    for (const auto& [path, version] : versions.items()) {
      // Each CI job may write its own token into a tracked file.
      const bool is_compared = std::ranges::count(shared, path) > 0
                                   ? !is_ci_variable_set()
                                   : git_succeeds(top_, {"cat-file", "-e", "HEAD:" + path});
      if (is_compared && !is_run_file(path) && version != uncommitted_version(top_ / path)) {
        different.push_back(path);
      }
    }
    if (!different.empty()) {
      return difference_error("with other", different, {});
    }
    return std::nullopt;
  }

  Json recorded_versions() const {
    const Json* record = records::kUncommittedChanges.find(state_);
    return record != nullptr && record->at("session") == state_.sessions ? record->at("files")
                                                                         : Json::object();
  }

  const RunState& state_;
  const RunOptions& options_;
  GitPaths run_files_;
  std::filesystem::path top_;
  GitState start_, end_;  ///< of the last session
};

}  // namespace

UncommittedFinding check_uncommitted_changes(const RunState& state, const RunOptions& options,
                                             std::vector<std::string> run_files, bool may_stop) {
  for (const auto& step : unsaved_paths(state, {})) {
    for (const std::string& path : step.second) {
      run_files.push_back(path.substr(0, path.find_last_not_of('/') + 1));
    }
  }
  UncommittedFinding found =
      UncommittedChanges(state, options, std::move(run_files)).check(may_stop);
  const std::filesystem::path top = git_work_tree(options.root);
  std::erase_if(found.files, [&](const std::string& path) {
    return lies_below(top / path, options.state_folder) ||
           records::kSource.exists(state, name_from_root(options.root, top, path));
  });
  return found;
}

void record_uncommitted_changes(Journal& journal, const std::filesystem::path& root,
                                const std::vector<std::string>& modified) {
  constexpr std::size_t kMostRecorded = 2'000;
  const RunState& state = journal.state();
  const std::filesystem::path top = git_work_tree(root);
  Json files = Json::object();
  for (const std::string& path : modified) {
    const struct stat status = link_status(top, path);  // a deleted file counts as unchanged
    if (change_time(status) / kNanosecondsPerMillisecond < state.session_started_time &&
        !S_ISDIR(status.st_mode) && is_utf8(path) && files.size() < kMostRecorded) {
      files[path] = uncommitted_version(top / path);
    }
  }
  if (!files.empty()) {
    journal.append(
        records::kUncommittedChanges.event({{"session", state.sessions}, {"files", files}}));
  }
}

std::optional<MissingWork> unrecorded_edits(const std::filesystem::path& root,
                                            const RunState& state,
                                            const std::vector<std::string>& run_files) {
  if (!state.old_rules.unguarded_sessions.contains(state.starts.back())) {
    return std::nullopt;
  }
  GitState left = recorded_context(state).value_or(SessionContext()).git.value_or(GitState());
  const std::filesystem::path top = git_work_tree(root);
  std::erase_if(left.files, [&](const std::string& path) {
    return is_among_run_files(name_from_root(root, top, path), run_files);
  });
  if (left.files.empty() || !left.changes || inspect_git(root).changes == left.changes) {
    return std::nullopt;
  }
  return MissingWork{.subject = "the uncommitted changes of " + file_list(left.files, ", "),
                     .reason = "an earlier version of runbook kept no copy"};
}

std::string other_files_warning(const std::vector<std::string>& files) {
  return "another checkout continues the run under its earlier approvals, with files of its own: " +
         plain_text(valid_text(file_list(files, ", ")));
}

event::ValueRecorded other_files_event(const std::string& warning) {
  return records::kReplayWarning.event({.kind = "other_files", .call = {}, .text = warning},
                                       "other_files " + warning);
}

Error other_files_error(const RunOptions& options, const std::vector<std::string>& files) {
  const std::filesystem::path top = git_work_tree(options.root);
  GitPaths kept;  // the run needs them, as it does an untracked recipe
  std::istringstream status(git_output(top, {"status", "-z", "--no-renames", "-uall"}));
  for (std::string entry; std::getline(status, entry, '\0');) {
    entry.erase(0, 3);  // the status "XY "
    if (std::ranges::count(files, entry) == 0) {
      kept.push_back(entry);
    }
  }
  return uncommitted_error(options,
                           fmt::format("run {} was not resumed with this checkout's {}",
                                       options.run, plain_text(file_list(files, ", "))),
                           stash_command_text(top, {}, kept, true), PromptKey::proceed);
}

}  // namespace runbook
