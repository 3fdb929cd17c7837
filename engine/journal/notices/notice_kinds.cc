#include "engine/journal/notices/notice_kinds.h"

#include <algorithm>
#include <array>

namespace runbook {
namespace notice_table {
namespace {

using enum NoticeKind::Lifetime;
using enum NoticeKind::Quiet;

// A new row leaves out the third column, so that the released editions print nothing new.
constexpr auto kRows = std::to_array<NoticeKind>({
    // Sessions
    {"call_before_mark", printed, always},
    {"changed_context", printed, always},
    {"compressed_response"},
    {"dropped_item", printed, always},
    {"failed_first_batch", printed, never},
    {"failed_replay", printed, always},
    {"failure_outside_steps", printed, never},
    {"http_request", printed, always},
    {"ignored_option", printed, always},
    {"incomplete_output", printed, always},
    {"invalid_title", printed, always},
    {"kept_after_rerun"},
    {"kept_approval", printed, always},
    {"kept_finally", printed, always},
    {"lost_events", printed, never},
    {"missing_work", printed, always},
    {"moved_item", printed, never},
    {"open_call_of_other_run", printed, always},
    {"open_request", printed, always},
    {"parameter_file"},
    {"path_in_state_key", printed, never},
    {"read_of_store", printed, from_edition_3},
    {"recipe_mistake", printed, always},
    {"repeated_wait_body", printed, never},
    {"rotated_secret", printed, always},
    {"running_command", printed, always},
    {"target_remark", printed, never},
    {"too_many_new_files", printed, always},
    {"trace_error", printed, never},
    {"unchecked_target", printed, always},
    {"undeleted_data", printed, always},
    {"unencrypted_credential", printed, always},
    {"unfetched_files", printed, never},
    {"unfollowed_setting", printed, always},
    {"unmatched_limit", printed, always},
    {"unpaid_mark", printed, always},
    {"unreliable_locks", printed, always},
    {"unresolved_payment", printed, never},
    {"unretried_call", printed, always},
    {"unreusable_call", printed, always},
    {"unsaved_conflict", printed, always},
    {"unsaved_file", printed, never},
    {"unsaved_key", printed, always},
    {"unstoppable_process", printed, always},
    {"unverified_files", printed, never},
    {"unwritten_output_file", printed, always},
    {"written_mask", printed, always},

    // Sessions, recorded
    {"changed_branch", until_repeated, always},
    {"changed_parameter", until_repeated, always},
    {"changed_setup_input", until_repeated},
    {"check", until_resolved, never},
    {"commit_after_approval", until_repeated, always, "changed_commit"},
    {"commit_after_git", until_resolved, always, "changed_commit"},
    {"concurrent write", until_repeated, always},
    {"edited_value", until_resolved, always},
    {"inserted_step", until_repeated, always},
    {"missing_path", until_repeated, always},
    {"other_files", until_repeated, never},
    {"outdated_commit", until_resolved, always},
    {"outdated_tag", until_repeated, always},
    {"payment_against_decision", until_repeated, always},
    {"project_root", until_repeated, never},
    {"stale file", until_repeated, always},
    {"unconfirmed_change", until_repeated, always},
    {"undecoded result", until_repeated},
    {"unmodified_source", until_repeated, from_edition_4, "changed_command_input"},
    {"unrecorded_edits", until_repeated, always},
    {"unusable_git", until_resolved, never, "unrecorded_edits"},

    // Stops that only warn, by the name of their row in stop_table.cc
    {"caught_failure", until_repeated, always},
    {"changed_call", until_repeated, always},
    {"changed_command_input", until_repeated, always},
    {"changed_commit", noted, always},
    {"changed_input", until_repeated, always},
    {"changed_read", until_repeated, always},
    {"deleted_job", until_repeated, always},
    {"failed_command", until_repeated, always},
    {"missing_edit", until_repeated, always},
    {"module_rollback", until_repeated, always},
    {"other_state", until_repeated, always},
    {"outdated_answer", until_repeated, always},
    {"overwritten_edit", until_repeated, always},
    {"overwritten_export", until_repeated, always},
    {"partial_load", until_repeated, always},
    {"removed_item", until_repeated, always},
    {"repeated_change", until_repeated, always},
    {"repeated_work", until_repeated, always},
    {"reverted_deployment", until_repeated, always},
    {"rollback", until_repeated, always},
    {"unsaved_work", until_repeated, always},

    // Commands, outside a session
    {"accepted_restore", printed, always},
    {"check_setup", printed, always},
    {"damaged_journal", printed, always},
    {"demo_cleanup", printed, always},
    {"instruction_after_restore", printed, always},
    {"missing_saved_file", printed, always},
    {"nested_configuration", printed, always},
    {"outdated_saved_files", printed, always},
    {"prune_error", printed, always},
    {"run_in_other_checkout", printed, always},
    {"run_of_other_commit", printed, always},
    {"state_in_ci", printed, always},
    {"unknown_profile_parameter", printed, always},
    {"unmoved_file", printed, always},
    {"unmoved_local_store", printed, always},
    {"unpruned_run", printed, always},
    {"unreadable_local_store", printed, always},
    {"unrecorded_download", printed, always},
    {"unused_key", printed, always},
    {"unverifiable_until", printed, always},
    {"unwatched_overrun", printed, always},
    {"unwritten_summary", printed, always},

    // Commands that use a cluster
    {"changed_job_context", printed, always},
    {"cluster_settings", printed, always},
    {"lost_jobs", printed, always},
    {"missing_job_input", printed, always},
    {"missing_job_secret", printed, always},
    {"other_submitted_files", printed, always},
    {"remaining_job", printed, always},
    {"remaining_volume", printed, always},
    {"schedule", printed, always},
    {"tick_overrun", printed, always},
    {"unchecked_cluster", printed, always},
    {"unsent_notification", printed, always},

    // Modules
    {"announcement", printed, always},
    {"binary_response", printed, always},
    {"changed_chart_defaults", printed, always},
    {"chart_of_failed_change", printed, always},
    {"completed_job", printed, always},
    {"failed_first_install", printed, always},
    {"job_in_other_namespace", printed, always},
    {"job_rerun", printed, always},
    {"kept_job", printed, always},
    {"kubectl_warning", printed, never},
    {"lagging_node", printed, always},
    {"lost_backend_edit", printed, always},
    {"nomad_warning", printed, always},
    {"other_deployer", printed, always},
    {"removed_secret_keys", printed, always},
    {"unplaceable_job", printed, always},
    {"unreadable_job_log", printed, always},
    {"unreadable_secret", printed, always},
    {"workspace_command", printed, always},

    // Modules, recorded
    {"ambiguous_path", until_repeated, always},
    {"anonymous volume", until_repeated, always},
    {"applied_during_deletion", until_repeated, always},
    {"check-and-set", until_repeated, always},
    {"compose files", until_repeated, always},
    {"compose orphans", until_repeated, always},
    {"default ACL", until_repeated, never},
    {"devspace context", until_repeated, always},
    {"devspace pipeline", until_repeated, always},
    {"devspace variable", until_repeated, always},
    {"discarded_fields", until_repeated, always},
    {"discarded_values", until_repeated, always},
    {"earlier connection", until_repeated, always},
    {"empty log filter", until_repeated, always},
    {"false variable", until_repeated, always},
    {"fee limit", until_repeated, always},
    {"foreign_revision", until_repeated},
    {"ignored argument", until_repeated, always},
    {"ignored_selection", until_repeated, always},
    {"inherited variables", until_repeated, always},
    {"literal_mask", until_repeated, always},
    {"lost_pod", until_repeated, always},
    {"missing_header", until_repeated},
    {"no terminal", until_repeated, never},
    {"open stdout", until_repeated, always},
    {"outdated_crds", until_repeated, always},
    {"outdated_dependencies", until_repeated, always},
    {"planned again", until_repeated, always},
    {"port_in_use", until_repeated},
    {"rejected push", until_repeated, always},
    {"safe adoption", until_repeated, always},
    {"safe balance", until_repeated, always},
    {"safe executions", until_repeated, always},
    {"safe file", until_repeated, always},
    {"safe nonce", until_repeated, always},
    {"safe options", until_repeated, always},
    {"safe simulation", until_repeated, always},
    {"sops recipients", until_repeated, always},
    {"sops settings", until_repeated, always},
    {"sops types", until_repeated, always},
    {"standalone partial", until_repeated, always},
    {"started job", until_repeated, always},
    {"superseded_release", until_repeated, always},
    {"unfollowed link", until_repeated, always},
    {"unmoved_state", until_repeated, always},
    {"unread_files", until_repeated, never},
    {"unread_workload", until_repeated},
    {"unsigned domain field", until_repeated, always},
});

NoticeKind row_or(const NoticeKind& fallback) {
  const auto* row = std::ranges::find(kRows, fallback.name, &NoticeKind::name);
  return row == kRows.end() ? fallback : *row;
}

}  // namespace
}  // namespace notice_table

bool NoticeKind::is_in_quiet_output(int edition) const {
  return quiet == Quiet::always || (quiet == Quiet::from_edition_3 && edition >= 3) ||
         (quiet == Quiet::from_edition_4 && edition >= 4);
}

NoticeKind notice_kind(std::string_view name) {
  return notice_table::row_or({.name = name});
}

NoticeKind recorded_notice_kind(std::string_view name) {
  return notice_table::row_or({.name = name,
                               .lifetime = NoticeKind::Lifetime::until_repeated,
                               .quiet = NoticeKind::Quiet::always});
}

}  // namespace runbook
