#include "engine/web/pages/session_forms.h"

#include <string>
#include <vector>

#include "engine/advice/suggested_commands.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/session/answer_obstacles.h"
#include "engine/web/actions/permitted_actions.h"
#include "engine/web/pages/form_fields.h"
#include "engine/web/pages/run_context.h"

namespace runbook::web {

namespace {

constexpr const char* kStartedElsewhere =
    "the run was started or resumed outside this server, which may have another environment";

Html session_place(const Site& site, const RunState& state) {
  if (runs_on_cluster(state)) {
    return html("on the cluster <b>{}</b> ({})",
                {state.submission->cluster, state.submission->place});
  }
  const bool is_same_host = site.account.ends_with("@" + state.session.host);
  return html("as <b>{}</b>{}",
              {site.account, is_same_host ? "" : " (it last ran on " + state.session.host + ")"});
}

Html clause_notices(const RunView& run, const std::vector<std::string>& clauses) {
  Html notices;
  for (const std::string& clause : clauses) {
    notices += html(R"(<p class="notice"><b>Note:</b> {}.</p>)", {run.text.line(clause)});
  }
  return notices;
}

Html restoration_field(const RunState& state) {
  if (recorded_edits(state, {}).kept.empty()) {
    return {};
  }
  return html("<p>The resume restores the run's saved edits in the server's checkout.</p>");
}

Html secret_fields(const ResumeNeeds& needs) {
  Html fields;
  for (MissingSecret secret : needs.secrets) {
    secret.field.required = false;
    fields += parameter_field("s.", secret.field);
  }
  return fields;
}

Html recorded_options_html(const RunView& run) {
  std::string words;
  for (const std::string& argument : recorded_option_arguments(run.state)) {
    words += (words.empty() ? "" : " ") + shell_word(argument);
  }
  return html_if("<code>{}</code>", run.text.line(words));
}

Html resume_request_html(const Site& site, const RunView& run, const User& user) {
  if (!run.facts.lost_events.empty()) {
    const CommandLine accept{"store accept-restore", run.id};
    return html(
        "<p>A resume would repeat the lost steps. An operator must first check which of them took "
        "effect, skip those, and then run this in the server's checkout:</p>{}",
        {command_line(site.state_option.line(accept))});
  }
  std::string request = resume_request(run.state);
  if (user.may_operate && can_be_resumed(run)) {
    request = "The run last executed in " + directory_text(run.state, run.state.last) +
              ". Use Resume to continue it from this server, or use its original files and "
              "environment to run:";
  }
  return html("<p>{}</p>{}{}",
              {run.text.line(request),
               command_line(site.state_option.line(continuation(run.state, run.id))),
               html_if("<p>Job to re-run: {}</p>", ci_job_link(run))});
}

}  // namespace

Html session_fields(const Site& site, const RunView& run, const ResumeNeeds& needs) {
  Html fields = html("{}<p>The session will run {}.</p>",
                     {clause_notices(run, needs.warnings), session_place(site, run.state)});
  if (!needs.secrets.empty()) {
    fields += html("<p>It needs secrets that the server does not have:</p>{}{}",
                   {secret_fields(needs),
                    checkbox_field("rotated", "These secrets were rotated after the run started")});
  }
  if (!needs.changed_variables.empty()) {
    fields += checkbox_field("may-change",
                             "Accept the server's values of the changed environment variables");
  }
  std::string hosts;
  for (const SilentHost& host : run.facts.silent_hosts) {
    hosts += (hosts.empty() ? "" : ", ") + host.name;
  }
  if (!hosts.empty()) {
    fields += checkbox_field(
        "host-gone",
        html("I have checked that no command of this run is executing on <b>{}</b>", {hosts}));
  }
  return fields;
}

Html resume_choices(const RunView& run, const ResumeNeeds& needs) {
  Html fields;
  if (const Html options = recorded_options_html(run); !options.empty()) {
    fields += checkbox_field("options", html("Keep the last session's {}", {options}),
                             stopped_for_answers(run));
  }
  if (needs.is_elsewhere && needs.has_changed_sources) {
    fields +=
        checkbox_field("accept-changes",
                       "Run the server's version of the recipe, under the approvals already given");
  } else if (needs.is_elsewhere && needs.has_changed_checkout) {
    fields += checkbox_field(
        "accept-changes", "Use the server's commit and files, under the approvals already given");
  } else if (needs.has_newer_run) {
    fields += checkbox_field("accept-changes", "Resume although a later run has succeeded");
  }
  if (needs.is_elsewhere && !runs_on_cluster(run.state)) {
    fields += restoration_field(run.state);
  }
  const bool has_job_rejected_files =
      runs_on_cluster(run.state) &&
      string_field(run.state.submission->error, "code") == code_text(Code::files_differ);
  if (needs.is_elsewhere || has_job_rejected_files) {
    fields += checkbox_field(
        "accept-files",
        "Continue even if files, commits or tags that earlier steps left are missing or "
        "different. Otherwise the resume lists them and stops.");
  }
  return fields;
}

Html continuation_fields(const Site& site, Store& store, const RunView& run, const User& user,
                         const StepState& step) {
  if (run.driven) {
    return html(
        "<p>The process on <b>{}</b> continues with your answer. If it exits first, "
        "the run waits for a resume.</p>",
        {run.state.session.host});
  }
  const ResumeNeeds needs = resume_needs(site, store, run, step.path);
  const Html place = html(
      "{}{}", {session_place(site, run.state), html_if(", with {}", recorded_options_html(run))});
  if (runs_on_cluster(run.state) && (needs.obstacles.empty() || is_submitted(run.state))) {
    return html("<p>The run continues {}.</p>", {place});
  }
  Html fields = clause_notices(run, needs.obstacles);
  if (fields.empty() && !needs.is_servers_run) {
    fields = clause_notices(run, {kStartedElsewhere});
  }
  if (!may_continue_after_answer(user, needs) || !stopped_for_answers(run)) {
    return html(
        "{}<p>Your answer will be recorded, but no step runs until the run is resumed.</p>{}",
        {fields, resume_request_html(site, run, user)});
  }
  fields +=
      checkbox_field("continue", html("Then continue the run {}", {place}), needs.is_servers_run);
  fields += html_if(
      "<p>To continue, it needs secrets that the server does not have. Without them, your answer "
      "is recorded and the run waits for a resume.</p>{}",
      secret_fields(needs));
  return fields;
}

Html repair_continuation_fields(const Site& site, Store& store, const RunView& run,
                                const StepState& step) {
  if (run.driven || runs_on_cluster(run.state) || undo_has_begun(run.state)) {
    return {};
  }
  const ResumeNeeds needs = resume_needs(site, store, run, step.path);
  if (!needs.obstacles.empty() || !needs.secrets.empty()) {
    return html("{}<p>Afterwards, use Resume to continue the run.</p>",
                {clause_notices(run, needs.obstacles)});
  }
  Html fields = needs.is_servers_run ? Html() : clause_notices(run, {kStartedElsewhere});
  fields += checkbox_field("continue", html("Then resume the run {}{}",
                                            {session_place(site, run.state),
                                             html_if(", with {}", recorded_options_html(run))}));
  return fields;
}

Html why_not_resumed(const Site& site, Store& store, const RunView& run, const User& user,
                     const std::string& refusal) {
  const ResumeNeeds needs = resume_needs(site, store, run);
  Html reasons = clause_notices(run, needs.obstacles);
  if (reasons.empty()) {
    reasons = html_if("<p>The resume was refused:</p><pre>{}</pre>", refusal);
  }
  for (const MissingSecret& secret : needs.secrets) {
    reasons += html("<p>The server does not have the secret <b>{}</b>.</p>", {secret.field.name});
  }
  reasons += resume_request_html(site, run, user);
  return reasons;
}

}  // namespace runbook::web
