#include "engine/web/pages/run_records.h"

#include <algorithm>
#include <cstddef>
#include <string>

#include "engine/report/html_report.h"
#include "engine/report/html_text.h"

namespace runbook::web {

namespace {

constexpr std::size_t kShownAttachments = 1000;

Html attachments_html(const RunView& run) {
  const auto& all = run.state.attachments;
  Html items;
  for (std::size_t at = all.size() - std::min(all.size(), kShownAttachments); at < all.size();
       ++at) {
    items += html(
        R"(<li><button type="button" class="link" data-download="?run={}&amp;index={}">{}</button> {} <span class="muted">{}</span></li>)",
        {run.id, at, run.text.line(all[at].name), run.text.line(all[at].caption),
         report_count(all[at].size, "byte")});
  }
  return html_if("<ul>{}</ul>", items);
}

}  // namespace

Html outputs_box(const RunView& run) {
  Html rows;
  for (const auto& [name, value] : run.report.outputs) {
    const bool is_url = (value.starts_with("https://") || value.starts_with("http://")) &&
                        value.find_first_of(" \n") == std::string::npos;
    rows += html("<dt>{}</dt><dd>{}</dd>",
                 {name, is_url ? html(R"(<a href="{}" rel="noreferrer">{}</a>)", {value, value})
                               : Html(value)});
  }
  return box("Outputs", html_if("<dl>{}</dl>", rows));
}

Html record_boxes(const RunView& run) {
  const ReportModel& report = run.report;
  const auto fields = [](const ReportFields& rows) { return Html::trusted(html_fields(rows)); };
  Html sessions;
  for (const ReportSession& session : report.sessions) {
    sessions +=
        html(R"(<li>{} <b>{}</b> {}<div class="muted">{}</div></li>)",
             {state_icon(session.state), session.name, session.duration, session.description});
  }
  Html boxes = run.state.finished ? Html() : outputs_box(run);
  boxes += box("Attachments", attachments_html(run));
  boxes += box("Decisions", Html::trusted(html_decisions(report)));
  boxes += box("Notes", Html::trusted(html_paragraphs(report.notes)));
  boxes += box("Parameters", fields(report.parameters));
  boxes += box("Context", fields(report.context));
  boxes += box("Targets", fields(report.targets));
  boxes += box("Services", fields(report.services));
  boxes += box("Sessions", html_if("<ul>{}</ul>", sessions));
  boxes += box("Details", fields(report.facts));
  boxes += box("Omitted", Html::trusted(html_paragraphs(report.omissions)));
  return html(R"(<div class="records" id="records">{}</div>)", {boxes});
}

}  // namespace runbook::web
