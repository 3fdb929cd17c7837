#include "engine/web/pages/run_list.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "engine/report/html_steps.h"
#include "engine/session/opened_run.h"
#include "engine/session/run_search.h"
#include "engine/store/run_cursor.h"

namespace runbook::web {

namespace {

constexpr std::size_t kRunsPerPage = 50;
constexpr std::size_t kRunsPerSection = 10;

struct RunSection {
  const char* name;
  const char* title;
  std::vector<int> states;  ///< a row that says `running` may be waiting or interrupted by now
};

std::vector<RunSection> run_sections() {
  using enum RunPhase;
  return {{"waiting", "Waiting", states_of({waiting, running})},
          {"failed", "Failed", states_of({failed, unknown, interrupted, running})},
          {"running", "Running", states_of({running})},
          {"finished", "Finished", finished_states()}};
}

std::string_view section_of(const std::string& state) {
  if (state == "running" || state == "submitted") {
    return "running";
  }
  if (state == "ok" || state == "cancelled" || state == "undone") {
    return "finished";
  }
  return state == "waiting" ? "waiting" : "failed";
}

Html run_row(const RunRow& row, const RunStatus& status, Timestamp now) {
  return html(
      R"(<li class="run" id="run-{}">{}<div class="what"><a href="?run={}"><b>{}</b> <span class="id">{}</span></a>)"
      R"(<div class="muted">{}{}{}</div>{}</div><span class="badge {}">{}</span>)"
      R"(<div class="when muted">{}<span>{}</span></div></li>)",
      {row.id, state_icon(status.state), row.id, row.name, row.id, row.recipe,
       html_if(" for {}", row.once_for), html_if(" · {}", row.started_by),
       html_if(R"(<div class="detail">{}</div>)", status.detail), status.state, status.state,
       relative_time(row.created, now),
       report_duration(row.created, status.state == "running" ? now : row.updated)});
}

RunFilter run_filter(Store& store, const Fields& query) {
  RunFilter filter;
  const std::string& search = query.text("q");
  if (!search.empty()) {
    filter.file_name =
        search.substr(search.rfind('/') + 1) + (search.ends_with(".lua") ? "" : ".lua");
    if (!find_newest_run(store, filter)) {
      filter = {.id_prefix = search};
    }
  }
  if (query.has("before")) {
    filter.after = {static_cast<Timestamp>(query.number("before")),
                    static_cast<std::int64_t>(query.number("number"))};
  }
  return filter;
}

Html section_html(Runs& runs, const RunSection& section, RunFilter filter, Fields query,
                  Timestamp now) {
  const bool is_paged = query.has("state") || section.states == finished_states();
  std::size_t room = is_paged ? kRunsPerPage : kRunsPerSection;
  filter.states = section.states;
  RunCursor cursor(runs.store(), filter);
  Html rows;
  while (const RunRow* row = cursor.next()) {
    const RunStatus status = runs.status(*row);
    if (section_of(status.state) != section.name) {
      continue;
    }
    if (room-- == 0) {
      rows += html(R"(<li class="more"><a href="{}">Older runs</a></li>)",
                   {page_link(query, {{"state", section.name}})});
      break;
    }
    rows += run_row(*row, status, now);
    query.values["before"] = std::to_string(row->created);
    query.values["number"] = std::to_string(row->number);
  }
  if (rows.empty()) {
    return {};
  }
  return html(R"(<section class="box" id="{}"><h2>{}</h2><ul class="rows">{}</ul></section>)",
              {section.name, section.title, rows});
}

}  // namespace

Page run_list_page(const Site& site, Runs& runs, const Fields& query) {
  const std::string& chosen = query.text("state");
  const auto tab = [&](const char* name, const char* title) {
    return html(R"(<a href="{}" aria-current="{}">{}</a>)",
                {page_link({}, {{"state", name}, {"q", query.text("q")}}),
                 chosen == name ? "true" : "false", title});
  };
  const RunFilter filter = run_filter(runs.store(), query);
  Html tabs = tab("", "All");
  Html sections;
  for (const RunSection& section : run_sections()) {
    tabs += tab(section.name, section.title);
    if (chosen.empty() || chosen == section.name) {
      sections += section_html(runs, section, filter, query, site.clock.now());
    }
  }
  if (sections.empty()) {
    sections = html(
        query.encoded().empty()
            ? R"(<p class="box empty">No runs yet. <a href="?view=recipes">Choose a recipe</a> to start one.</p>)"
            : R"(<p class="box empty">No matching runs. <a href="?">Show all runs</a></p>)");
  }
  return {
      "Runs",
      html(
          R"(<div class="narrow"><div class="title"><h1>Runs</h1><input type="search" name="q" value="{}" data-query )"
          R"(aria-label="Filter runs" placeholder="Recipe file name or run ID"></div>)"
          R"(<nav class="tabs" aria-label="States">{}</nav>{}</div>)",
          {query.text("q"), tabs, sections}),
      2000};
}

Html recent_runs(const Site& site, Runs& runs, const std::filesystem::path& recipe) {
  RecipeRuns of_recipe(site.project, runs.store(), recipe);
  std::vector<RunRow> rows;
  Timestamp longest = 1;
  RunCursor cursor(runs.store(), of_recipe.narrowed({}));
  for (const RunRow* row = cursor.next(); row != nullptr && rows.size() < kRunsPerSection;
       row = cursor.next()) {
    if (of_recipe.contains(*row)) {
      rows.push_back(*row);
      longest = std::max(longest, row->updated - row->created);
    }
  }
  Html list;
  for (const RunRow& row : rows) {
    const std::string state = runs.status(row).state;
    const ReportBar bar{
        0, static_cast<double>(row.updated - row.created) / static_cast<double>(longest), state,
        ""};
    list += html(
        R"(<li class="recent">{}<div><a href="?run={}">{}</a><div class="muted">{}</div></div>{}<span class="duration">{}</span></li>)",
        {state_icon(state), row.id, row.id, relative_time(row.created, site.clock.now()),
         Html::trusted(html_track({bar})), report_duration(row.created, row.updated)});
  }
  if (list.empty()) {
    return html(R"(<p class="muted">This recipe has not run yet.</p>)");
  }
  return html(R"(<ul>{}<li><a href="{}">All runs</a></li></ul>)",
              {list, page_link({}, {{"q", recipe.filename()}})});
}

}  // namespace runbook::web
