#include "engine/resume/checkout/directory_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/advice/repeat_from.h"
#include "engine/advice/run_warnings.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/base/text/shown_text.h"
#include "engine/files/edits/missing_work.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/kinds.h"
#include "engine/resume/checkout/run_commits.h"
#include "engine/resume/checkout/uncommitted_changes.h"
#include "engine/resume/files/earlier_files.h"
#include "engine/session/location/working_directory.h"
#include "engine/session/reachable_sources.h"
#include "engine/session/repeated_command.h"
#include "engine/step/replay/old_commits.h"

namespace runbook {
namespace {

records::StringMap later_sources(const RunState& state) {
  return records::kLaterSources.find(state).value_or(records::StringMap());
}

/// A step that was skipped or marked in advance is listed without having started.
bool has_started_a_step(const RunState& state) {
  return std::ranges::any_of(state.steps, [](const StepState& step) { return step.attempts > 0; });
}

/// Replaces the warnings of earlier sessions, because HEAD may have moved again, or back.
void update_commit_warnings(Journal& journal, const std::string& kind,
                            const std::optional<OldCommit>& old, const std::string& run) {
  const auto record = [&](const std::string& step, const std::string& text) {
    journal.append(replay_warning_event({.step = step, .kind = kind, .call = {}, .text = text}),
                   step);
  };
  for (const ReplayWarning& warning : replay_warnings(journal.state())) {
    if (warning.kind == kind && (!old || old->step != warning.step)) {
      record(warning.step, "");
    }
  }
  if (old) {
    record(old->step, old->finding() + kUseNewCommit + line_text(CommandLine{"resume", run}));
  }
}

}  // namespace

bool is_other_directory(const RunOptions& options, const RunState& state) {
  if (state.directories.empty()) {
    return false;
  }
  if (state.directories.back().empty()) {  // a released version
    return state.places.back() != SessionPlace{.host = host_name(), .root = options.root.string()};
  }
  return !is_directory_of(options, state.session);
}

std::map<std::string, std::string> source_differences(
    const RunState& state, const std::map<std::string, std::string>& here) {
  std::map<std::string, std::string> differences;
  const records::StringMap later = later_sources(state);
  // Released versions recorded only loaded sources, and a crash before the first step may have
  // interrupted the recording.
  const bool knows_all = !state.directories.back().empty() && has_started_a_step(state);
  for (const auto& [name, hash] : here) {
    const auto expected =
        later.contains(name) ? later.at(name) : records::kSource.find(state, name);
    if (expected ? *expected != hash : knows_all) {
      differences[name] = expected ? "has changed" : "is new";
    }
  }
  for (const auto& entry : later) {
    if (!here.contains(entry.first)) {
      differences[entry.first] = "is missing or no longer used";
    }
  }
  return differences;
}

// Mocks answer a tested run, so it ships nothing.
DirectoryChange::DirectoryChange(const RunContext& context, const RunOptions& options,
                                 PreparedRun& run, SharedStore* shared)
    : files(options, run),
      store_(context.store),
      options_(options),
      run_(run),
      state_(run.parts.journal.state()) {
  const bool is_mocked = options.call_answers != nullptr;
  if (is_mocked && !options.files.empty()) {  // a test; the web UI compares the sources of a demo
    return;
  }
  has_moved_ = !is_mocked && is_other_directory(options, state_);
  origin_ = directory_text(state_, state_.last);
  if (!is_mocked && state_.sessions > 0) {
    files.load(shared, has_moved_);
  }
  if (options.purpose == Purpose::run) {
    sources_ = reachable_sources(options, context.modules);
  }
}

ResumeFinding DirectoryChange::check_commit() {
  if (state_.sessions > 0 && options_.submission == 0) {
    const CommitFinding commit = check_run_commit(store_, state_, options_, has_moved_);
    if (commit.stop) {
      return {.stop = commit.stop};
    }
    commit_warning_ = commit.warning;
  }
  old_commit_ = find_old_commit(store_, state_, options_);
  if (old_commit_ && options_.dry_run != nullptr) {
    add_commit_warning(kOutdatedCommit, *old_commit_);
  }
  old_git_uses_ = find_old_git_uses(store_, state_, options_);
  std::erase_if(old_git_uses_, [this](const OldCommit& use) {
    return old_commit_ && use.step == old_commit_->step;
  });
  if (!old_git_uses_.empty() && options_.dry_run != nullptr) {
    add_commit_warning(kCommitAfterGit, old_git_uses_.front());
  }
  return {};
}

void DirectoryChange::add_commit_warning(const std::string& kind, const OldCommit& old) {
  Sentence text = old.step + ": " + old.finding();
  if (const auto repeat = command_to_repeat_from(state_, {}, old.step)) {
    CommandLine resume =
        plain_resume(invocation_of(options_, options_.run).without("--from").without("--dry-run"));
    resume.options.insert(resume.options.end(), repeat->options.begin(), repeat->options.end());
    resume.comment = repeat->comment;
    text += kUseNewCommit + Sentence(resume);
  }
  warnings.push_back(Notice::warning(kind, std::move(text)));
}

ResumeFinding DirectoryChange::check_sources() {
  const bool has_loaded = records::kSource.exists(state_, state_.created.recipe);
  if (!has_moved_ || !sources_ || (!has_loaded && !has_started_a_step(state_))) {
    return {};
  }
  std::vector<std::string> names;
  std::vector<std::string> lines;
  for (const auto& [name, difference] : source_differences(state_, *sources_)) {
    if (files.restores(name)) {  // the run itself has changed it
      continue;
    }
    names.push_back(name);
    lines.push_back(fmt::format("{} {}", name, difference));
  }
  if (names.empty()) {
    return {};
  }
  if (options_.accept_changes) {
    notices.push_back(
        Notice::note(fmt::format("accepting a recipe that differs from the one in {}: {}", origin_,
                                 file_list(lines, "; "))));
    return {};
  }
  const Error stop = answered_error(
      Code::sources_differ,
      fmt::format("run {} last ran in {}, and its recipe is different in this working "
                  "directory:\n  {}",
                  run_.opened.id, origin_, file_list(lines, "\n  ")),
      {{"check out the version that the run used there, then continue",
        {repeated_command(options_, run_.opened.id)}},
       {"or run this version, under the approvals already given",
        {repeated_command(options_, run_.opened.id, {{"--accept-changes"}})}}},
      Json{{"sources", names}, {"origin", origin_}});
  return {.stop = stop};
}

ResumeFinding DirectoryChange::check_uncommitted_files() {
  if (!has_moved_ || options_.purpose != Purpose::run || options_.submission != 0 ||
      options_.accept_changes || options_.accept_files) {
    return {};
  }
  const UncommittedFinding found =
      check_uncommitted_changes(state_, options_, files.run_files(), true);
  if (found.stop || found.files.empty()) {
    return {.stop = found.stop};
  }
  const std::string warning = run_.parts.redactor.redact(other_files_warning(found.files));
  notices.push_back(Notice::warning("other_files", warning));
  files_warning_ = other_files_event(warning);
  if (options_.dry_run != nullptr ||
      !must_stop(StopKind::untracked_files,
                 {.has_terminal = run_.parts.session.settings.has_terminal})) {
    return {};
  }
  return {.stop = other_files_error(options_, found.files),
          .question = plain_text(fmt::format(
              "The run last ran in {}. This checkout has uncommitted files of its own: {}.",
              origin_, file_list(found.files, ", ")))};
}

ResumeFinding DirectoryChange::check_files() {
  if (std::optional<Error> stop = files.check(notices, warnings)) {
    return {.stop = std::move(stop)};
  }
  if (options_.purpose == Purpose::run && options_.call_answers == nullptr) {
    run_.parts.session.inputs.set_earlier_checkout(
        find_earlier_checkout(store_, state_, options_, has_moved_, files.run_files()));
  }
  return {};
}

void DirectoryChange::record() {
  files.record();
  if (files_warning_) {
    run_.parts.journal.append(*files_warning_);
  }
  if (commit_warning_) {
    run_.parts.journal.append(*commit_warning_);
  }
  if (options_.purpose == Purpose::run && !latest_start_commit(state_).empty()) {
    update_commit_warnings(run_.parts.journal, kOutdatedCommit, old_commit_, options_.run);
    // Version 0.7.0 only warned of the steps that have run git.
    update_commit_warnings(run_.parts.journal, kCommitAfterGit, std::nullopt, options_.run);
    const OldCommit old = old_commit_.value_or(OldCommit());
    record_old_commit_result(run_.parts.session, old.step, old.commit, old.head);
    std::map<std::string, std::string> heads;
    for (const OldCommit& use : old_git_uses_) {
      heads[use.step] = use.head;
    }
    record_old_git_uses(run_.parts.session, heads);
  }
  if (!sources_) {
    return;
  }
  records::StringMap later;
  for (const auto& [name, hash] : *sources_) {
    if (!run_.opened.file.sources.contains(name)) {  // those are loaded and recorded at once
      later[name] = hash;
    }
  }
  if (later != later_sources(state_)) {
    run_.parts.journal.append(records::kLaterSources.event(later));
  }
}

}  // namespace runbook
