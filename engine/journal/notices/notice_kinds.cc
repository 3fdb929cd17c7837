#include "engine/journal/notices/notice_kinds.h"

#include <algorithm>
#include <array>

namespace runbook {
namespace notice_table {
namespace {

using enum NoticeKind::Lifetime;
constexpr bool kAlways = true;
constexpr bool kNotInQuiet = false;

constexpr auto kRows = std::to_array<NoticeKind>({
    // Sessions
    {"changed_context"},
    {"failure_outside_steps", printed, kNotInQuiet},
    {"kept_after_rerun"},
    {"kept_finally"},
    {"lost_events", printed, kNotInQuiet},
    {"missing_work"},
    {"moved_item", printed, kNotInQuiet},
    {"open_call_of_other_run"},
    {"open_request"},
    {"rotated_secret"},
    {"running_command"},
    {"target_remark", printed, kNotInQuiet},
    {"too_many_new_files"},
    {"trace_error", printed, kNotInQuiet},
    {"unchecked_target"},
    {"undeleted_data"},
    {"unencrypted_credential"},
    {"unfetched_files", printed, kNotInQuiet},
    {"unfollowed_setting"},
    {"unreliable_locks"},
    {"unresolved_payment", printed, kNotInQuiet},
    {"unreusable_call"},
    {"unsaved_conflict"},
    {"unsaved_file", printed, kNotInQuiet},
    {"unstoppable_process"},
    {"unverified_files", printed, kNotInQuiet},
    {"unwritten_output_file"},

    // Sessions, recorded
    {"changed_parameter", until_repeated},
    {"commit_after_git", until_resolved, kAlways, "changed_commit"},
    {"edited_value", until_resolved},
    {"missing_path", until_repeated},
    {"other_files", until_repeated, kNotInQuiet},
    {"outdated_commit", until_resolved},
    {"outdated_tag", until_repeated},
    {"payment_against_decision", until_repeated},
    {"unrecorded_edits", until_repeated},

    // Findings that a session has passed, by the name of their row in stop_rows.cc
    {"changed_commit", noted},
    {"other_state", until_repeated},
    {"unsaved_work", until_repeated},

    // Commands, outside a session
    {"accepted_restore"},
    {"check_setup"},
    {"damaged_journal"},
    {"demo_cleanup"},
    {"ignored_source"},
    {"instruction_after_restore"},
    {"missing_saved_file"},
    {"outdated_saved_files"},
    {"prune_error"},
    {"run_of_other_commit"},
    {"state_in_ci"},
    {"unchecked_recipe"},
    {"unknown_profile_parameter"},
    {"unmoved_file"},
    {"unmoved_local_store"},
    {"unpruned_run"},
    {"unrecorded_download"},
    {"unused_key"},
    {"unwatched_overrun"},
    {"unwritten_summary"},

    // Commands that use a cluster
    {"changed_job_context"},
    {"cluster_settings"},
    {"lost_jobs"},
    {"missing_job_input"},
    {"missing_job_secret"},
    {"other_submitted_files"},
    {"remaining_job"},
    {"remaining_volume"},
    {"schedule"},
    {"tick_overrun"},
    {"unchecked_cluster"},
    {"unsent_notification"},

    // Modules
    {"announcement"},
    {"job_rerun"},
    {"kept_job"},
    {"kubectl_warning", printed, kNotInQuiet},
    {"lagging_node"},
    {"nomad_warning"},
    {"other_deployer"},
    {"unplaceable_job"},
    {"unreadable_job_log"},

    // Modules, recorded
    {"anonymous volume", until_repeated},
    {"earlier connection", until_repeated},
    {"fee limit", until_repeated},
    {"literal_mask", until_repeated},
    {"no terminal", until_repeated, kNotInQuiet},
    {"open stdout", until_repeated},
    {"planned again", until_repeated},
    {"safe adoption", until_repeated},
    {"safe balance", until_repeated},
    {"safe executions", until_repeated},
    {"safe nonce", until_repeated},
    {"safe options", until_repeated},
    {"safe simulation", until_repeated},
    {"sops types", until_repeated},
});

NoticeKind row_or(const NoticeKind& fallback) {
  const auto* row = std::ranges::find(kRows, fallback.name, &NoticeKind::name);
  return row == kRows.end() ? fallback : *row;
}

}  // namespace
}  // namespace notice_table

NoticeKind notice_kind(std::string_view name) {
  return notice_table::row_or({.name = name});
}

NoticeKind recorded_notice_kind(std::string_view name) {
  return notice_table::row_or({.name = name, .lifetime = NoticeKind::Lifetime::until_repeated});
}

}  // namespace runbook
