#include "engine/session/location/directory_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "engine/base/ci_variable.h"
#include "engine/base/command_text.h"
#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/base/shown_text.h"
#include "engine/files/file_state.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/submission.h"
#include "engine/session/location/working_directory.h"
#include "engine/session/reachable_sources.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

constexpr std::size_t kMostFilesListed = 20;

records::StringMap later_sources(const RunState& state) {
  return records::kLaterSources.find(state).value_or(records::StringMap());
}

/// A step that was skipped or marked in advance is listed without having started.
bool has_started_a_step(const RunState& state) {
  return std::ranges::any_of(state.steps, [](const StepState& step) { return step.attempts > 0; });
}

std::string file_list(std::vector<std::string> lines, std::string_view separator) {
  if (const std::size_t all = lines.size(); all > kMostFilesListed) {
    lines.resize(kMostFilesListed);
    lines.push_back(fmt::format("and {} more", all - kMostFilesListed));
  }
  return fmt::format("{}", fmt::join(lines, separator));
}

std::string_view file_difference(const FileState& here, const Json& recorded) {
  if (here.type == "absent") {
    return "is missing";
  }
  return string_field(recorded, "type") == "absent" ? "exists here, but not there" : "is different";
}

std::string writers_text(const std::vector<std::string>& steps) {
  constexpr std::size_t kMostSteps = 3;
  if (steps.empty()) {
    return {};
  }
  const auto shown = static_cast<std::ptrdiff_t>(std::min(steps.size(), kMostSteps));
  return fmt::format(" ({} \"{}\"{})", steps.size() == 1 ? "step" : "steps",
                     fmt::join(steps.begin(), steps.begin() + shown, "\", \""),
                     steps.size() > kMostSteps ? ", …" : "");
}

}  // namespace

bool is_other_directory(const RunOptions& options, const RunState& state) {
  if (state.directories.empty()) {
    return false;
  }
  if (state.directories.back().empty()) {  // a released version
    return state.places.back() != SessionPlace{.host = host_name(), .root = options.root.string()};
  }
  return state.directories.back() != working_directory_id(options);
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
DirectoryChange::DirectoryChange(const ModuleList& modules, const RunOptions& options,
                                 PreparedRun& run)
    : options_(options), run_(run), state_(run.parts.journal.state()) {
  const bool is_mocked = options.call_answers != nullptr;
  if (is_mocked && !options.files.empty()) {  // a test; the web UI compares the sources of a demo
    return;
  }
  has_moved_ = !is_mocked && is_other_directory(options, state_);
  origin_ = directory_text(state_, state_.last);
  if (!is_mocked && !options.force && state_.sessions > 0) {
    edits_.emplace(options, state_, run.opened.id, has_moved_);
  }
  if (options.purpose == Purpose::run) {
    sources_ = reachable_sources(options, modules);
  }
}

void DirectoryChange::check_sources() {
  const bool has_loaded = records::kSource.exists(state_, state_.created.recipe);
  if (!has_moved_ || !sources_ || (!has_loaded && !has_started_a_step(state_))) {
    return;
  }
  std::vector<std::string> names;
  std::vector<std::string> lines;
  for (const auto& [name, difference] : source_differences(state_, *sources_)) {
    if (edits_ && edits_->restores(name)) {  // the run itself has changed it
      continue;
    }
    names.push_back(name);
    lines.push_back(fmt::format("{} {}", name, difference));
  }
  if (names.empty()) {
    return;
  }
  if (options_.accept_changes) {
    notices.push_back(fmt::format("accepting a recipe that differs from the one in {}: {}", origin_,
                                  file_list(lines, "; ")));
    return;
  }
  throw Error(Code::sources_differ,
              fmt::format("run {} last ran in {}, and its recipe is different in this working "
                          "directory:\n  {}",
                          run_.opened.id, origin_, file_list(lines, "\n  ")),
              fmt::format("check out the version that the run used there, then: {}\n"
                          "or run this version, under the approvals already given: {}",
                          command({}), command("--accept-changes")),
              Json{{"sources", names}, {"origin", origin_}});
}

void DirectoryChange::restore_files() {
  if (!edits_) {
    return;
  }
  warnings = edits_->warnings;
  for (const auto& [reason, names] : edits_->missing) {
    warnings.push_back(plain_text(
        fmt::format("this working directory lacks the run's edits of {}: {}. Later steps use the "
                    "files as they are here",
                    file_list(names, ", "), reason)));
  }
  const std::string list = plain_text(file_list(edits_->names(), ", "));
  if (list.empty()) {
    return;
  }
  if (options_.dry_run != nullptr) {
    notices.push_back(fmt::format(
        "A resume first restores the run's edits of {}. This plan reads the files without them.",
        list));
    return;
  }
  edits_->restore();
  run_.parts.session.notice("restored the run's edits of " + list);
}

void DirectoryChange::check_files() {
  if (!has_moved_ && !are_files_unverified(state_)) {
    return;
  }
  if (!has_moved_) {  // the cancel ran here
    const auto other =
        std::ranges::find_if(state_.starts.rbegin(), state_.starts.rend(),
                             [this](Sequence start) { return was_elsewhere(state_, start); });
    origin_ = other == state_.starts.rend() ? origin_ : directory_text(state_, *other);
  }
  const SecretVault& vault = run_.parts.vault;
  const auto left = left_files(state_, options_.rerun);
  std::vector<std::string> lines;
  std::vector<std::string> partial;
  const auto would_restore = [this](const std::string& file) {
    return options_.dry_run != nullptr && edits_ && edits_->restores(file);
  };
  for (const auto& [file, writers] : left) {
    const Json* recorded = records::kFileState.find(state_, file);
    if (recorded == nullptr || would_restore(file)) {
      continue;
    }
    const FileState here = read_file_state(run_.parts.host.root / file);
    if (writers.steps.empty() && !writers.is_probed && here.type == "absent") {
      continue;  // the command creates it again
    }
    if (!matches_file_record(here, *recorded, vault)) {
      differing_[file] = file_record(here, recorded->contains("hash") ? nullptr : &vault);
      lines.push_back(fmt::format("{} {}{}", file, file_difference(here, *recorded),
                                  writers_text(writers.steps)));
    } else if (here.is_partial) {
      partial.push_back(file);
    }
  }
  if (!lines.empty() && !options_.accept_files && options_.purpose != Purpose::cancel) {
    refuse_files(left, file_list(lines, "\n  "));
  }
  if (!lines.empty()) {
    notices.push_back(fmt::format("{} files that differ from those that the run left in {}: {}",
                                  options_.accept_files ? "accepting" : "warning: cancelling with",
                                  origin_, file_list(lines, "; ")));
  }
  if (!partial.empty()) {
    notices.push_back(
        fmt::format("warning: these paths are too large to compare in full with those in {}: {}",
                    origin_, file_list(partial, ", ")));
  }
}

void DirectoryChange::record() {
  Journal& journal = run_.parts.journal;
  const bool is_unverified = !differing_.empty() && !options_.accept_files;
  if (is_unverified != are_files_unverified(state_)) {
    journal.append(records::kFilesUnverified.event(is_unverified));
  }
  if (!is_unverified) {
    for (const auto& [file, here] : differing_) {
      journal.append(records::kFileState.event(here, file));
    }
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
    journal.append(records::kLaterSources.event(later));
  }
}

std::string DirectoryChange::command(const std::string& flags) const {
  return repeated_command(options_, run_.opened.id, flags);
}

void DirectoryChange::refuse_files(const std::map<std::string, LeftFile>& left,
                                   const std::string& list) const {
  constexpr std::size_t kMostReruns = 10;
  Json files = Json::object();
  std::vector<std::string> reruns;
  std::vector<std::string> stale;    // a command would be skipped because they exist
  std::vector<std::string> removed;  // by the run, so there is nothing to copy
  bool can_rerun = options_.purpose == Purpose::run;
  for (const auto& [file, here] : differing_) {
    const LeftFile& writers = left.at(file);
    files[file] = writers.steps;
    can_rerun = can_rerun && !writers.is_probed;
    if (string_field(*records::kFileState.find(state_, file), "type") == "absent") {
      removed.push_back(shell_word(file));
    }
    if (writers.is_created && string_field(here, "type") != "absent") {
      stale.push_back(shell_word(file));
    }
    for (const std::string& step : writers.steps) {
      std::string flag = "--rerun " + shell_word(step);
      if (reruns.size() <= kMostReruns && std::ranges::find(reruns, flag) == reruns.end()) {
        reruns.push_back(std::move(flag));
      }
    }
  }
  std::string remedy = "copy the files from " + origin_;
  std::string next = command({});
  if (options_.submission != 0) {
    remedy = "put the run's versions into your checkout, add them to Git or include:";
    next = command_text("resume", {run_.opened.id}, "--update");
  } else if (is_job_session(state_.session)) {
    remedy = "download the files with " + command_text("files", {run_.opened.id}, "--download");
    next = command("--here");
  } else if (is_ci_variable_set()) {
    remedy = "pass the files from the previous job to this one, for example as an artifact";
  }
  if (!removed.empty()) {
    remedy = fmt::format("delete {} from your checkout{}", file_list(removed, ", "),
                         removed.size() == differing_.size() ? "" : " and " + remedy);
  }
  std::string hint = fmt::format("{}, then: {}", remedy, next);
  if (can_rerun && reruns.size() <= kMostReruns) {
    hint += fmt::format(
        "\nor {}run only these steps again, which repeats all their once calls, including "
        "payments: {}",
        stale.empty() ? "" : "remove " + file_list(stale, ", ") + " here and ",
        command(fmt::format("{}", fmt::join(reruns, " "))));
  }
  hint += "\nor continue with the files as they are here: " + command("--accept-files");
  const std::string_view caveat =
      state_.session_open
          ? "\nThe last session was killed, so its latest changes to the files may not be recorded."
          : "";
  throw Error(Code::files_differ,
              fmt::format("run {} left files in {} that are different in this working "
                          "directory:\n  {}{}",
                          run_.opened.id, origin_, list, caveat),
              hint, Json{{"files", std::move(files)}, {"origin", origin_}});
}

}  // namespace runbook
