#include "engine/web/pages/step_panel.h"

#include <algorithm>
#include <cstddef>
#include <string>

#include "engine/report/html_text.h"
#include "engine/view/run_page.h"
#include "engine/web/pages/action_forms.h"

namespace runbook::web {

namespace {

constexpr std::size_t kListedAttempts = 100;

Html report_details(const ReportStep& shown) {
  Html details = Html::trusted(html_fields(shown.fields));
  for (const auto& [title, text] : shown.blocks) {
    details += html("<h3>{}</h3><pre>{}</pre>", {title, text});
  }
  return details;
}

Html log_tab(const RunView& run, const Fields& query, const StepState& step) {
  const auto& attempts = run.history.attempts[step.index];
  if (attempts.empty()) {
    return html(R"(<p class="content muted">The step has not started.</p>)");
  }
  const std::size_t chosen = query.has("attempt") ? query.number("attempt") : attempts.size();
  const std::string number = std::to_string(step.index + 1);
  Html links;
  for (std::size_t at = attempts.size() - std::min(attempts.size(), kListedAttempts);
       attempts.size() > 1 && at < attempts.size(); ++at) {
    // The link to the latest attempt also follows later ones.
    links += html(
        R"(<a href="{}" aria-current="{}">{} Attempt {}</a>)",
        {page_link(query, {{"step", number},
                           {"attempt", at + 1 == attempts.size() ? "" : std::to_string(at + 1)}}),
         at + 1 == chosen ? "true" : "false", state_icon(state_name(attempts[at].state)),
         attempts[at].number});
  }
  return html(
      R"({}<div class="console" id="log-{}-{}" data-log="{}" data-keep></div>)",
      {html_if(R"(<nav class="attempts" aria-label="Attempts">{}</nav>)", links), number, chosen,
       page_link({}, {{"run", run.id}, {"step", number}, {"attempt", std::to_string(chosen)}})});
}

Html result_tab(const RunView& run, const StepState& step) {
  if (run.open_question(step) != nullptr && run.open_questions() <= kShownQuestions) {
    return html(R"(<p class="muted">The question is at the top of this page.</p>)");
  }
  Html content;
  if (const auto found = run.state.questions.find(step.path); found != run.state.questions.end()) {
    content += question_content(run, found->second);
    content += html_if("<p><b>{}</b></p>", run.text.line(approval_text(run.state, step)));
  }
  const bool has_ended = step.state != State::running && step.state != State::waiting;
  const Json value = step.value.empty() || !has_ended ? Json() : step.value.parse();
  if (value.is_null()) {
    content += html(
        R"(<p class="muted">{}</p>)",
        {has_result(step.state) ? "The step returned nothing." : "The step has no result yet."});
  } else {
    content += html("<h3>{}</h3><pre>{}</pre>", {has_result(step.state) ? "Result" : "Error",
                                                 run.text.value(value, std::size_t{64} << 10U)});
  }
  return content;
}

Html recorded_tab(const RunView& run, const std::string& tab, const StepState& step) {
  ReportStep shown;
  if (tab == "calls") {
    add_report_calls(shown, run.source, step);
    return html(R"({}<p class="muted">The journal records only non-idempotent calls.</p>)",
                {report_details(shown)});
  }
  if (tab == "attempts") {
    ReportSource without_logs = run.source;
    without_logs.logs.clear();
    add_report_attempts(shown, without_logs, step);
    return report_details(shown);
  }
  return result_tab(run, step);
}

}  // namespace

Html step_panel(const RunView& run, const User& user, const Fields& query, const StepState& step) {
  const ReportStep summary = report_step_summary(run.source, step);
  std::string chosen = query.text("tab");
  if (chosen.empty()) {
    chosen = run.state.questions.contains(step.path) ? "result" : "log";
  }
  const auto tab = [&](const char* name, const char* title, const Html& count) {
    return html(R"(<a href="{}" aria-current="{}">{}{}</a>)",
                {page_link(query, {{"step", std::to_string(summary.number)}, {"tab", name}}),
                 chosen == name ? "true" : "false", title,
                 html_if(R"( <span class="count">{}</span>)", count)});
  };
  const std::string label = is_in_conflict(run.state, step) ? "conflict" : summary.state;
  const bool is_waiting = step.state == State::running || step.state == State::waiting;
  const Html content = chosen == "log" ? log_tab(run, query, step)
                                       : html(R"(<div class="content" tabindex="0">{}</div>)",
                                              {recorded_tab(run, chosen, step)});
  return html(
      R"(<section class="box panel" id="panel" tabindex="-1" aria-label="Selected step"><header><div><h2>{}{}</h2>)"
      R"(<div class="muted">{}{}{}{}</div></div><div class="buttons">{}</div></header>)"
      R"(<nav class="tabs" aria-label="Details">{}{}{}{}</nav>{}{}</section>)",
      {state_icon(summary.state, label), summary.path, label, html_if(" · {}", summary.duration),
       html_if(" · {}", run.text.line(step.site.text())),
       html_if(" · {}",
               is_waiting || step.marked || step.state == State::skipped ? summary.remark : ""),
       repair_buttons(run, user, step), tab("log", "Log", {}), tab("result", "Result", {}),
       tab("calls", "Calls", step.calls.empty() ? Html() : Html(step.calls.size())),
       tab("attempts", "Attempts", step.attempts), content,
       command_line(run.facts.state_option.line(
           {chosen == "log" ? "logs" : "show", run.id, {}, summary.path}))});
}

}  // namespace runbook::web
