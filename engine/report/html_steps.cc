#include "engine/report/html_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "engine/report/html_text.h"
#include "engine/report/report_text.h"

namespace runbook {

namespace {

constexpr std::size_t kStepsPerFold = 1000;

std::string html_row(std::string_view state, std::string_view name, std::string_view remark,
                     std::string_view duration, const std::vector<ReportBar>& bars) {
  return html_badge(state) + html_element("span", "name", name) +
         html_element("span", "duration", duration) + html_track(bars) +
         html_element("span", "remark", remark);
}

std::string html_detailed_step(const ReportStep& step) {
  std::string html = fmt::format(
      R"(<details class="step" id="step-{}"><summary class="row">{}</summary><div class="body">{})",
      step.number, html_row(step.state, step.path, step.remark, step.duration, step.bars),
      html_fields(step.fields));
  for (const auto& [title, text] : step.blocks) {
    html += html_element("h3", "block", title) + html_element("pre", "text", text);
  }
  return html + "</div></details>\n";
}

/// One text node holds all the steps: an element for each would make a large report slow to open.
std::string html_folded_steps(std::span<const ReportStep> steps) {
  std::string lines;
  std::string state = steps.front().state;
  ReportBar bar{1, 0, "", ""};
  for (const ReportStep& step : steps) {
    lines += fmt::format("{}  {}  {}  {}\n", step.state, step.path, step.duration, step.remark);
    state = step.state == state ? state : "mixed";
    for (const ReportBar& own : step.bars) {
      bar.from = std::min(bar.from, own.from);
      bar.to = std::max(bar.to, own.to);
    }
  }
  bar.kind = state;
  const std::string range =
      steps.size() == 1 ? steps.front().path : steps.front().path + " to " + steps.back().path;
  return fmt::format(
      R"(<details class="step fold"><summary class="row">{}</summary><div class="body">{}</div></details>)"
      "\n",
      html_row(state, report_count(steps.size(), "more step"), range, "",
               bar.from <= bar.to ? std::vector{bar} : std::vector<ReportBar>()),
      html_element("pre", "text", lines));
}

std::string html_sessions(const ReportModel& report) {
  std::string html;
  for (const ReportSession& session : report.sessions) {
    std::vector<ReportBar> bars;
    const auto pause = std::ranges::find(report.pauses, session.bar.to, &ReportBar::from);
    std::string description = session.description;
    if (pause != report.pauses.end()) {
      bars.push_back(*pause);
      description += "; then " + pause->label;
    }
    bars.push_back(session.bar);
    html += fmt::format("<div class=\"row session\">{}</div>\n",
                        html_row(session.state, session.name, description, session.duration, bars));
  }
  return html;
}

}  // namespace

/// Positions are SVG attributes, because the content security policy forbids style attributes.
std::string html_track(const std::vector<ReportBar>& bars) {
  constexpr double kNarrowest = 0.006;
  std::string html = R"(<svg class="track" aria-hidden="true">)";
  for (const ReportBar& bar : bars) {
    const double width = std::max(bar.to - bar.from, kNarrowest);
    html += fmt::format(
        R"(<rect class="{}" x="{:.2f}%" width="{:.2f}%" height="100%" rx="2"><title>{}</title></rect>)",
        html_text(bar.kind), 100 * std::min(bar.from, 1 - width), 100 * width,
        html_text(bar.label));
  }
  return html + "</svg>";
}

std::string html_timeline(const ReportModel& report) {
  std::string html = R"(<div class="tools" hidden>)"
                     R"(<input type="search" id="filter" aria-label="Filter steps" )"
                     R"(placeholder="Filter steps">)"
                     R"(<button type="button" id="expand">Expand all</button>)"
                     R"(<span id="matches" role="status"></span></div>)";
  html +=
      fmt::format(R"(<div class="timeline"><div class="axis"><span>{}</span><span>{}</span></div>)",
                  html_text(report.first_time), html_text(report.last_time));
  html += html_sessions(report);
  for (std::span<const ReportStep> rest = report.steps; !rest.empty();) {
    std::size_t count = 1;
    if (rest.front().is_detailed) {
      html += html_detailed_step(rest.front());
    } else {
      while (count < std::min(rest.size(), kStepsPerFold) && !rest[count].is_detailed) {
        ++count;
      }
      html += html_folded_steps(rest.first(count));
    }
    rest = rest.subspan(count);
  }
  html += "</div>";
  if (!report.pauses.empty()) {
    html += html_element("p", "muted", "Pauses between sessions and at prompts are compressed.");
  }
  return html;
}

}  // namespace runbook
