#include "engine/web/pages/run_details.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "engine/journal/open_call.h"
#include "engine/journal/waits/self_approval.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/report/html_report.h"
#include "engine/report/html_text.h"
#include "engine/view/wording.h"
#include "engine/web/actions/permitted_actions.h"
#include "engine/web/model/resume_needs.h"
#include "engine/web/model/runs.h"
#include "engine/web/pages/action_forms.h"
#include "engine/web/pages/conflict_forms.h"
#include "engine/web/pages/rich_text.h"
#include "engine/web/pages/run_context.h"
#include "engine/web/pages/run_records.h"
#include "engine/web/pages/session_forms.h"
#include "engine/web/pages/step_panel.h"
#include "engine/web/pages/step_rows.h"

namespace runbook::web {

namespace {

constexpr int kErrorLogLines = 4;
constexpr std::size_t kExpandedErrors = 3;

Html alert_box(const std::string& state, const Html& title, const Html& body) {
  return html(R"(<section class="alert {}"><h2>{}<span>{}</span></h2>{}</section>)",
              {state, state_icon(state), title, body});
}

Html run_buttons(const RunView& run, const User& user) {
  if (!user.may_operate) {
    return {};
  }
  if (run.state.finished) {
    const Json& profile = run.state.created.profile;
    return html(
        R"(<a class="button" href="{}">New run</a>)",
        {page_link({}, {{"recipe", run.state.created.recipe},
                        {"from", run.id},
                        {"profile", profile.is_string() ? profile.get<std::string>() : ""}})});
  }
  Html buttons = action_button(run, nullptr, "cancel", "Cancel run", "danger");
  if (run.driven || run.report.state == "submitted") {
    buttons += action_button(run, nullptr, "stop", "Stop");
  }
  if (can_be_resumed(run)) {
    const bool is_next = run.report.state == "failed" || run.report.state == "interrupted" ||
                         !run.history.repairs.empty();
    buttons += action_button(run, nullptr, "resume", "Resume", is_next ? "primary" : "");
  }
  return buttons;
}

std::string zoned_time(Timestamp time) {
  return date_and_time(time) + " " + time_zone_text(time);
}

Html run_header(const RunView& run, const User& user, const std::string& state) {
  const event::RunCreated& created = run.state.created;
  return html(
      R"(<div class="title"><h1>{}<span>{} <span class="id">{}</span></span></h1><div class="buttons">{}</div></div>)"
      R"(<dl class="box summary"><div><dt>Status</dt><dd class="status {}">{}</dd></div>{}<div><dt>Steps started</dt><dd>{}</dd></div>)"
      R"(<div><dt>Started by {}</dt><dd>{}</dd></div><div><dt>Recipe</dt><dd><a href="{}">{}</a></dd></div></dl>)",
      {state_icon(state), run.report.name, run.id, run_buttons(run, user), state,
       state == "waiting" ? "Waiting" : run.report.headline, run_scope(run), run.report.counts,
       run.history.starter, zoned_time(run.state.created_time),
       page_link({}, {{"recipe", created.recipe}}), created.recipe});
}

std::string_view last_lines_of(std::string_view text) {
  while (std::ranges::count(text, '\n') >= kErrorLogLines) {
    text.remove_prefix(text.find('\n') + 1);
  }
  return text;
}

Html decision_buttons(const RunView& run, const User& user, const StepState& step) {
  for (const ReplayConflict& conflict : unanswered_conflicts(run.state)) {
    if (conflict.step == step.path) {
      return user.may_operate && can_be_resumed(run) ? conflict_buttons(run, step, conflict)
                                                     : Html();
    }
  }
  const bool needs_decision = step.state == State::unknown ||
                              step.path == unconfirmed_step(run.state) ||
                              has_operator_decision(step);
  return needs_decision ? repair_buttons(run, user, step) : Html();
}

Html error_alert(const RunView& run, const User& user, const ReportError& error) {
  Html title = error.path.empty() ? "The run" : error.path;
  Html body = html(R"(<p class="message">{}</p>)", {error.message});
  if (error.state != "unknown" && error.state != "interrupted") {  // these show their open calls
    body += html_if("<pre>{}</pre>", last_lines_of(error.log));
    body += html_if(R"(<p class="message muted">{}</p>)", error.hint);
  }
  if (error.step != 0) {
    const StepState& step = run.step(error.step);
    title =
        html(R"(<a href="?run={}&amp;step={}" data-reveal>{}</a>)", {run.id, error.step, title});
    body += open_calls_html(run, step);
    body += html_if(R"(<div class="buttons">{}</div>)", decision_buttons(run, user, step));
  } else if (const StepState* named = run.state.find_step(string_field(run.state.error, "path"))) {
    // The run's error is about finished work, or about one of several failed steps.
    body += html_if(R"(<div class="buttons">{}</div>)", decision_buttons(run, user, *named));
  }
  if (const Json detail = error.step == 0 ? run.state.error.value("detail", Json()) : Json();
      detail.contains("file") && detail.contains("line")) {
    body += html("<p><code>{}:{}</code></p>",
                 {run.text.value(detail["file"]), run.text.value(detail["line"])});
  }
  const bool is_conflict =
      error.state != "failed" && (error.code == code_text(Code::replay_conflict) ||
                                  error.code == code_text(Code::step_renamed));
  return alert_box(error.state,
                   html(R"({} <span class="muted">{} {}</span>)",
                        {title, is_conflict ? "needs a decision" : error.state, error.code}),
                   body);
}

Html error_alerts(const RunView& run, const User& user) {
  Html first;
  Html rest;
  std::size_t count = 0;
  for (const ReportError& error : run.report.errors) {
    (++count <= kExpandedErrors ? first : rest) += error_alert(run, user, error);
  }
  first += html_if("<details><summary>More errors</summary>{}</details>", rest);
  return first;
}

Html question_alert(Store& store, const RunView& run, const User& user, const StepState& step,
                    const Question& question) {
  Html controls =
      html_if(R"(<p class="notice">{}</p>)", answer_restriction(user, store, step.path, question));
  const Html deny = action_button(run, &step, "deny", answer_label(step, "deny"), "danger");
  if (controls.empty() && is_self_approval(run.state, question.asked, user.name + "@web")) {
    controls = html(
        R"(<p class="notice">You started this run, so another user must answer.</p><div class="buttons">{}</div>)",
        {deny});
  } else if (controls.empty()) {
    const char* action = question.asked.fields.is_null() ? "approve" : "answer";
    controls =
        html(R"(<div class="buttons">{}{}</div>)",
             {action_button(run, &step, action, answer_label(step, action), "primary"), deny});
  }
  const Html title =
      html(R"({} <span class="muted">needs {}{}</span>)",
           {run.step_name(step.path), run.text.line(step.waiting_for.text()),
            question.asked.expires == 0 ? "" : ", until " + zoned_time(question.asked.expires)});
  return alert_box("waiting", title,
                   html("{}{}", {question_review(run, step, question), controls}));
}

Html question_alerts(const Site& site, Store& store, const RunView& run, const User& user,
                     const std::string& refusal) {
  Html alerts;
  Html reasons;
  std::size_t count = 0;
  for (const auto& [path, question] : run.state.questions) {
    const StepState* step = run.state.find_step(path);
    if (run.state.finished || step == nullptr || step->state != State::waiting) {
      continue;
    }
    if (run.open_question(*step) != nullptr) {
      alerts +=
          ++count <= kShownQuestions ? question_alert(store, run, user, *step, question) : Html();
    } else if (!question.answer) {
      alerts += alert_box("waiting", run.step_name(path) + ": expired",
                          html("<p>Resume the run to ask the question again.</p>"));
    } else if (!run.driven && run.report.state != "submitted") {
      reasons = reasons.empty() ? why_not_resumed(site, store, run, user, refusal) : reasons;
      alerts += alert_box(
          "waiting",
          html("{}: {}, waiting for a resume", {run.step_name(path), question.answer->verdict}),
          reasons);
    }
  }
  if (count > kShownQuestions) {
    alerts +=
        html(R"(<p class="notice">{} more questions follow these.</p>)", {count - kShownQuestions});
  }
  return alerts;
}

Html wait_alerts(const RunView& run, const User& user) {
  Html alerts;
  auto waits = suspended_waits(run.state);
  waits.resize(std::min(waits.size(), kShownQuestions));
  for (const auto& [step, record] : waits) {
    Html body = html("<p>{}</p>", {run.text.line(step->waiting_for.text())});
    if (!record.shown.is_null()) {
      body += outline_html(run.text.value(record.shown, std::string::npos));
    }
    if (run.report.state == "waiting") {
      body += html(R"(<p class="muted">Last checked {}. Only a resume checks again.</p>)",
                   {zoned_time(step->started_time)});
    }
    if (user.may_operate && can_be_resumed(run)) {
      body += html(R"(<div class="buttons">{}</div>)",
                   {action_button(run, nullptr, "resume", "Check again", "primary")});
    }
    const Html title =
        html(R"({} <span class="muted">waiting since {}{}</span>)",
             {run.step_name(step->path), zoned_time(record.since),
              step->waiting_until == 0 ? "" : ", until " + zoned_time(step->waiting_until)});
    alerts += alert_box("waiting", title, body);
  }
  return alerts;
}

Html repair_alerts(const RunView& run, const std::string& refusal) {
  Html alerts;
  for (const RunHistory::Decision& repair : run.history.repairs) {
    alerts += alert_box(
        "waiting", run.text.line(repair_text(repair, run.state)),
        html("<p>{}: {}</p>{}", {run.text.line(repair.actor), run.text.line(repair.reason),
                                 html_if("<p>The resume was refused:</p><pre>{}</pre>", refusal)}));
  }
  return alerts;
}

Html unreached_finally_notice(const RunView& run) {
  const bool is_unreached =
      run.report.state == "cancelled" && run.outline.recipe.has_finally &&
      !run.state.session.options.contains("force") &&
      std::ranges::count(run.state.steps, Kind::finally, &StepState::kind) == 0;
  return is_unreached
             ? html(
                   R"(<p class="notice">No finally handler ran, because the run had not reached one.</p>)")
             : Html();
}

/// An open question has the same in its own box.
Html progress_box(const RunView& run) {
  if (run.state.finished || run.open_questions() > 0) {
    return {};
  }
  const Html loops =
      run.state.steps.empty() ? Html() : enclosing_loops(run, run.state.steps.back().path);
  return html_if(R"(<div class="box content">{}</div>)", html("{}{}", {loops, steps_to_come(run)}));
}

Html next_steps_html(const RunView& run) {
  Html items;
  for (const auto& [command, meaning] : run.report.next) {
    items += html(R"(<li><div class="muted">{}</div>{}</li>)", {meaning, command_line(command)});
  }
  Html content = html_if("<p>{}</p>", run.report.next_note);
  content += html_if(R"(<ul class="next">{}</ul>)", items);
  return box("Next steps on the command line", content);
}

Html attention(const Site& site, Store& store, const RunView& run, const User& user,
               const std::string& refusal) {
  Html alerts = question_alerts(site, store, run, user, refusal);  // on a phone, only these fit
  const bool has_question = std::ranges::any_of(run.state.questions, [&run](const auto& entry) {
    const StepState* step = run.state.find_step(entry.first);
    return step != nullptr && run.open_question(*step) != nullptr;
  });
  alerts += error_alerts(run, user);
  alerts += wait_alerts(run, user);
  alerts += repair_alerts(run, refusal);
  Html notices;
  const bool is_explained =
      run.report.state == "waiting" && !alerts.empty() && run.facts.lost_events.empty();
  if (!run.driven && !is_explained) {
    notices = html_if(R"(<p class="notice"><b>Reason:</b> {}</p>)", run.report.cause);
  }
  if (run.state.cancel && !run.state.finished) {
    notices += html(R"(<p class="notice">{} is cancelling the run.{}</p>)",
                    {run.state.cancel->actor, run.driven ? "" : " A resume finishes the cancel."});
  }
  for (const SilentHost& host : run.facts.silent_hosts) {
    notices += html(
        R"(<p class="notice">{} has lost its lease, and may still be executing a command.</p>)",
        {host.name});
  }
  if (alerts.empty() && notices.empty() && !run.driven && !run.state.finished) {
    notices = html(R"(<p class="notice">The run is ready to be resumed.</p>)");
  }
  notices += unreached_finally_notice(run);
  notices += alerts;
  notices += open_requests_html(run);
  notices += progress_box(run);
  if (!has_question) {  // a question shows them above its buttons
    notices += box("Warnings", Html::trusted(html_paragraphs(run.report.warnings)));
  }
  if (run.state.finished) {
    notices += outputs_box(run);
  }
  return html(R"(<div class="attention" id="attention">{}</div>)", {notices});
}

}  // namespace

Page run_details_page(const Site& site, Store& store, const RunView& run, const User& user,
                      const Fields& query, const std::string& refusal) {
  const std::string state = displayed_state(run.state, run.driven);
  Html body = run_header(run, user, state);
  body += attention(site, store, run, user, refusal);
  if (const StepState* selected = selected_step(run, query)) {
    body += html(
        R"(<div class="workspace" id="workspace"><section class="box steps"><header><h2>Steps</h2>)"
        R"(<input type="search" name="filter" value="{}" data-query aria-label="Filter steps" placeholder="Filter by name or state">)"
        R"(<div class="axis"><span>{}</span><span>{}</span></div></header><div class="tree">{}</div></section>{}</div>)",
        {query.text("filter"), clock_time(run.history.time.from), clock_time(run.history.time.to),
         step_rows(run, query, selected), step_panel(run, user, query, *selected)});
  }
  body += next_steps_html(run);
  body += record_boxes(run);
  return {fmt::format("{} · {} {}", state, run.report.name, run.id), body,
          run.state.finished ? 2000 : 1000};
}

}  // namespace runbook::web
