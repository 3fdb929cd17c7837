#include "engine/resume/files/output_error.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>

#include "engine/advice/repeating_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/ci_variable.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/submission.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

std::string_view file_difference(const DifferentFile& file) {
  if (file.is_absent) {
    return "is missing";
  }
  return file.was_absent ? "exists here, but not there" : "is different";
}

/// Returns the Git commands that come next, joined by " && ".
std::string git_remedy(const OutputDifferences& found) {
  std::vector<std::string> commands;
  for (const MissingWork& work : found.missing) {
    if (!work.command.empty() && (work.kind != MissingWork::Kind::staged || found.can_stage)) {
      commands.push_back(work.command);
    }
  }
  return fmt::format("{}", fmt::join(commands, " && "));
}

/// Says how to get the run's work into this directory.
std::vector<Answer> transfer_answers(const RunOptions& options, const RunState& state,
                                     const std::string& run, const OutputDifferences& found) {
  CommandLine next = repeated_command(options, run);
  next.preparation = git_remedy(found);
  if (!next.preparation.empty()) {
    const bool lacks_refs =
        std::ranges::count(found.missing, MissingWork::Kind::ref, &MissingWork::kind) > 0;
    return {Answer{lacks_refs ? "if the remote has the run's commits and tags"
                              : "give this checkout the run's Git state",
                   next}};
  }
  std::string remedy = "copy the files from " + found.origin;
  bool needs_download = false;

  if (options.submission != 0) {
    remedy = "put the run's versions into your checkout, add them to Git or include:";
    next = {"resume", run, {{"--update"}}};
  } else if (found.can_stage) {
    remedy = "stage the content that the run staged";
  } else if (found.files.empty()) {
    remedy = "stash your own changes, or give the files the content that the run left";
  } else if (is_job_session(state.session)) {
    remedy = "download the files";
    next = repeated_command(options, run, {{"--here"}});
    needs_download = true;
  } else if (is_ci_variable_set()) {
    remedy = "pass the files from the previous job to this one, for example as an artifact";
  }
  std::vector<std::string> removed;  // by the run, so there is nothing to copy
  for (const DifferentFile& file : found.files) {
    if (file.was_absent) {
      removed.push_back(shell_word(file.name));
    }
  }
  if (!removed.empty()) {
    const bool is_all = removed.size() == found.files.size() && found.missing.empty();
    remedy = fmt::format("delete {} from your checkout{}", file_list(removed, ", "),
                         is_all ? "" : " and " + remedy);
    needs_download = needs_download && !is_all;
  }
  if (needs_download) {
    return {{remedy, CommandLine{"files", run, {{"--download"}}}}, {"then continue", next}};
  }
  return {Answer{remedy + ", then continue", next}};
}

/// Returns nothing if a few steps cannot repeat all of the work.
std::optional<Answer> answer_with_reruns(const RunOptions& options, const RunState& state,
                                         const std::string& run, const OutputDifferences& found) {
  constexpr std::size_t kMostReruns = 10;
  std::vector<std::string> steps;
  std::vector<std::string> stale;  // a command would be skipped because they exist
  for (const DifferentFile& file : found.files) {
    if (file.writers.is_probed || steps.size() > kMostReruns) {
      return {};
    }
    if (file.writers.is_created && !file.is_absent) {
      stale.push_back(shell_word(file.name));
    }
    add_distinct_steps(steps, file.writers.steps);
  }
  for (const MissingWork& work : found.missing) {
    if (work.steps.empty()) {
      return {};
    }
    add_distinct_steps(steps, work.steps);
  }
  if (options.purpose != Purpose::run || steps.size() > kMostReruns) {
    return {};
  }
  CommandLine rerun = repeated_command(options, run, rerun_options(steps));
  rerun.preparation = found.revert_command;
  rerun.comment = repeats_comment(state, rerun_options(steps));
  return Answer{
      fmt::format(
          "or {}run only these steps again, which repeats all their once calls, including payments",
          stale.empty() ? "" : "remove " + file_list(stale, ", ") + " here and "),
      {rerun}};
}

}  // namespace

CommandLine::Options rerun_options(const std::vector<std::string>& steps) {
  CommandLine::Options options;
  for (const std::string& step : steps) {
    options.push_back({"--rerun", step});
  }
  return options;
}

std::vector<std::string> OutputDifferences::file_lines() const {
  std::vector<std::string> lines;
  lines.reserve(files.size());
  for (const DifferentFile& file : files) {
    lines.push_back(
        fmt::format("{} {}{}", file.name, file_difference(file), writers_text(file.writers.steps)));
  }
  return lines;
}

Error output_error(const RunOptions& options, const RunState& state, const std::string& run,
                   OutputDifferences found) {
  std::vector<std::string> lines = found.file_lines();
  Json detail{{"files", Json::object()}, {"origin", found.origin}};
  for (const DifferentFile& file : found.files) {
    detail["files"][file.name] = file.writers.steps;
  }
  std::erase_if(found.missing, [](const MissingWork& work) { return !work.needs_decision(); });
  for (const MissingWork& work : found.missing) {
    lines.push_back("this checkout lacks " + work.text());
    detail["missing"].push_back({{"text", plain_text(work.subject)}, {"steps", work.steps}});
  }
  const std::string_view caveat =
      state.session_open
          ? "\nThe last session was killed, so its latest changes to the files may not be recorded."
          : "";
  std::vector<Answer> answers = transfer_answers(options, state, run, found);
  if (std::optional<Answer> rerun = answer_with_reruns(options, state, run, found)) {
    answers.push_back(std::move(*rerun));
  }
  answers.push_back({"or continue with the files as they are here",
                     {repeated_command(options, run, {{"--accept-files"}})}});
  return answered_error(Code::files_differ,
                        fmt::format("run {} left files in {} that are different in this working "
                                    "directory:\n  {}{}",
                                    run, found.origin, file_list(lines, "\n  "), caveat),
                        std::move(answers), std::move(detail));
}

}  // namespace runbook
