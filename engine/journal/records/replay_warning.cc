#include "engine/journal/records/replay_warning.h"

#include <utility>

#include "engine/base/text/valid_text.h"
#include "engine/journal/journal.h"
#include "engine/journal/notices/notice_kinds.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/stops/stop_table.h"

namespace runbook {
namespace {

std::string key_of_warning(const ReplayWarning& warning) {
  return valid_text(warning.kind + " " + warning.call);  // as it is stored
}

}  // namespace

std::string ReplayWarning::line() const {
  if (kind == stop_name(StopKind::rollback) || step.empty()) {
    return text;
  }
  if (call.empty()) {  // a module's own warning, which is not about a conflict
    return step + ": " + text;
  }
  return step + ": " + text + " (repeated, because on_replay is not set)";
}

std::string ReplayWarning::recorded_kind() const {
  return std::string(recorded_notice_kind(kind).recorded_name());
}

event::ValueRecorded replay_warning_event(const ReplayWarning& warning) {
  records::Warning value{
      .kind = warning.recorded_kind(), .call = warning.call, .text = warning.text};
  value.notice = value.kind == warning.kind ? "" : warning.kind;
  return records::kReplayWarning.event(value, key_of_warning(warning));
}

void record_replay_warning(Journal& journal, const ReplayWarning& warning, std::uint32_t attempt) {
  if (!records::kReplayWarning.exists(journal.state(), warning.step, key_of_warning(warning))) {
    journal.append(replay_warning_event(warning), warning.step, attempt);
  }
}

}  // namespace runbook
