#include "engine/advice/run_warnings.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "engine/advice/repeat_from.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/notices/notice_kinds.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/stops/other_commit.h"
#include "engine/journal/stops/rollbacks.h"
#include "engine/journal/stops/stop_table.h"

namespace runbook {

std::vector<ReplayWarning> replay_warnings(const RunState& state) {
  std::vector<ReplayWarning> warnings;
  for (const auto& [step, key, value] : records::kReplayWarning.all(state)) {
    const std::string& kind = value.notice.empty() ? value.kind : value.notice;
    if (value.text.empty() &&
        recorded_notice_kind(kind).lifetime == NoticeKind::Lifetime::until_resolved) {
      continue;
    }
    warnings.push_back({.step = step, .kind = kind, .call = value.call, .text = value.text});
    if (kind == kOutdatedCommit || kind == kCommitAfterGit) {
      warnings.back().text = completed_commit_warning(state, step, value.text);
    }
  }
  if (std::ranges::count(warnings, kCommitAfterGit, &ReplayWarning::kind) > 0) {  // it says more
    std::erase_if(warnings, [](const ReplayWarning& one) {
      return one.kind == stop_name(StopKind::changed_commit);
    });
  }
  if (std::string text = records::kEditWarning.find(state).value_or(""); !text.empty()) {
    warnings.push_back({.step = {}, .kind = "edited_value", .call = {}, .text = std::move(text)});
  }
  std::ranges::stable_sort(warnings, {}, [&state](const ReplayWarning& warning) {
    const StepState* step = state.find_step(warning.step);
    return step == nullptr ? std::uint32_t{0} : step->index;
  });
  return warnings;
}

std::vector<std::string> warning_lines(const RunState& state, std::size_t limit) {
  const std::vector<ReplayWarning> warnings = replay_warnings(state);
  std::vector<std::string> lines;
  for (const ReplayWarning& warning : warnings) {
    if (lines.size() == limit) {
      lines.push_back(fmt::format("and {} more", warnings.size() - limit));
      break;
    }
    lines.push_back(warning.line());
  }
  if (const auto commits = recorded_other_commit(state)) {
    lines.push_back(commits->text());
  }
  return lines;
}

std::vector<Notice> final_warnings(const RunState& state, bool is_quiet) {
  std::vector<Notice> warnings;
  for (const Rollback& rollback : recorded_rollbacks(state)) {
    // With on_replay = 'reuse', no step may have been left to continue past the run's rollback.
    if (rollback.status == Rollback::Status::continued ||
        (rollback.failed.empty() && rollback.status != Rollback::Status::dismissed)) {
      warnings.push_back(
          Notice::warning(stop_name(StopKind::rollback),
                          plain_text(rollback.text()) + ". Check that the change is in place."));
    }
  }
  for (const ReplayWarning& warning : replay_warnings(state)) {
    const NoticeKind kind = recorded_notice_kind(warning.kind);
    const bool is_omitted =
        kind.lifetime == NoticeKind::Lifetime::noted || (is_quiet && !kind.is_in_quiet_output);
    if (warning.kind != stop_name(StopKind::rollback) && !is_omitted) {
      const Sentence text = ForeignText{plain_text(warning.line())};
      warnings.push_back(Notice::warning(
          warning.kind, text + (warning.call.empty() ? "" : ". Check the step's result.")));
    }
  }
  if (warnings.size() > kMostRepeatedWarnings) {
    warnings[kMostRepeatedWarnings].text =
        format_sentence("{} more; see {}", std::to_string(warnings.size() - kMostRepeatedWarnings),
                        CommandLine{"status"});
    warnings.resize(kMostRepeatedWarnings + 1);
  }
  return warnings;
}

}  // namespace runbook
