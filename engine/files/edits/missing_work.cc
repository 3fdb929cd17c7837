#include "engine/files/edits/missing_work.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

#include "engine/base/fs/change_stamp.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/submission.h"

namespace runbook {
namespace {

constexpr std::size_t kMostFilesListed = 20;

/// Returns whether the previous session was of a version that neither saved edits nor recorded the
/// Git state of its directory. A submitter sends its own files, with their edits.
bool may_have_unknown_edits(const RunState& state, bool is_job) {
  const bool has_acted = std::ranges::any_of(state.steps, [](const StepState& step) {
    return step.attempts > 0 && (step.kind == Kind::step || step.kind == Kind::item);
  });
  if (is_job_session(state.session)) {
    return has_acted && !state.session.options.contains("saves_edits");
  }
  return has_acted && !is_job && !recorded_context(state);
}

/// Returns a command that was running when the previous session was killed; null if there is none.
const CallState* killed_command(const RunState& state) {
  const auto call = std::ranges::find_if(state.calls, [&state](const CallState& made) {
    return made.begun > state.starts.back() && made.primitive.starts_with("process.") &&
           (made.end == CallState::End::open || made.said_done.value_or(false));
  });
  return state.session_open && call != state.calls.end() ? &*call : nullptr;
}

const char* missing_edit_reason(MissingEdit::Reason reason) {
  return reason == MissingEdit::Reason::no_copy ? "the run has no copy"
                                                : "the content here is not the one that was edited";
}

MissingWork::Kind missing_edit_kind(const MissingEdit& edit) {
  if (edit.is_tracked) {
    return MissingWork::Kind::edit;
  }
  return edit.reason == MissingEdit::Reason::other_content ? MissingWork::Kind::other_file
                                                           : MissingWork::Kind::new_file;
}

}  // namespace

std::string MissingWork::text() const {
  return plain_text(subject + (reason.empty() ? "" : ": " + reason) + writers_text(steps));
}

std::string file_list(std::vector<std::string> lines, std::string_view separator) {
  if (const std::size_t all = lines.size(); all > kMostFilesListed) {
    lines.resize(kMostFilesListed);
    lines.push_back(fmt::format("and {} more", all - kMostFilesListed));
  }
  return fmt::format("{}", fmt::join(lines, separator));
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

void add_distinct_steps(std::vector<std::string>& list, const std::vector<std::string>& steps) {
  for (const std::string& step : steps) {
    if (std::ranges::find(list, step) == list.end()) {
      list.push_back(step);
    }
  }
}

std::vector<MissingWork> missing_edits(const std::vector<MissingEdit>& edits) {
  struct Group {
    std::vector<std::string> names, steps;
  };
  std::map<std::pair<MissingWork::Kind, MissingEdit::Reason>, Group> groups;
  for (const MissingEdit& edit : edits) {
    if (!edit.is_named && edit.reason != MissingEdit::Reason::not_restored) {
      Group& group = groups[{missing_edit_kind(edit), edit.reason}];
      group.names.push_back(edit.name);
      add_distinct_steps(group.steps, edit.steps);
    }
  }
  std::vector<MissingWork> missing;
  missing.reserve(groups.size());
  for (const auto& [key, group] : groups) {
    missing.push_back({.kind = key.first,
                       .subject = "the run's edits of " + file_list(group.names, ", "),
                       .reason = missing_edit_reason(key.second),
                       .steps = group.steps});
  }
  return missing;
}

std::vector<MissingWork> missing_paths(const std::filesystem::path& root, const RunState& state,
                                       const std::vector<std::string>& rerun) {
  std::vector<MissingWork> missing;
  for (auto& [step, paths] : unsaved_paths(state, rerun)) {
    std::erase_if(
        paths, [&root](const std::string& path) { return link_status(root, path).st_mode != 0; });
    if (!paths.empty()) {
      missing.push_back({.kind = MissingWork::Kind::new_file,
                         .subject = file_list(paths, ", "),
                         .reason = "not saved with the run",
                         .steps = {step}});
    }
  }
  return missing;
}

std::optional<std::string> unknown_edits_warning(const RunState& state, bool is_job) {
  if (may_have_unknown_edits(state, is_job)) {
    return "an older version of runbook executed the previous session. If its commands edited "
           "tracked files, this working directory lacks those edits";
  }
  if (const CallState* call = killed_command(state)) {
    return "the previous session was killed during a command of step \"" + call->step +
           "\". If it edited tracked files, this working directory lacks those edits";
  }
  return std::nullopt;
}

}  // namespace runbook
