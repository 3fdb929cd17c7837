#include "engine/web/pages/run_list.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/text/shown_text.h"
#include "engine/journal/pseudo_run.h"
#include "engine/report/html_steps.h"
#include "engine/session/opened_run.h"
#include "engine/session/run_search.h"
#include "engine/store/run_cursor.h"
#include "engine/web/model/search_text.h"

namespace runbook::web {

namespace {

constexpr std::size_t kRunsPerPage = 50;
constexpr std::size_t kRunsPerSection = 10;
constexpr std::size_t kSearchedRuns = 500;  ///< for one section; docs/web-ui.md states this limit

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

Html origin_html(const RunOrigin& origin) {
  return html("{}{}", {html_if(R"(<span class="profile">{}</span> )", origin.profile),
                       html_if("<code>{}</code>", one_line(origin.parameters, 160))});
}

Html run_row(const RunRow& row, const RunStatus& status, const RunOrigin& origin, Timestamp now) {
  const std::string style = status.is_cancelled_by_failure ? "failed" : status.state;
  const std::string label = status.needs_decision ? "needs a decision" : status.state;
  return html(
      R"(<li class="run" id="run-{}">{}<div class="what"><a href="?run={}"><b>{}</b> <span class="id">{}</span></a>)"
      R"(<div>{}</div><div class="muted">{}{}{}</div>{}</div><span class="badge {}">{}</span>)"
      R"(<div class="when muted">{}<span>{}</span></div></li>)",
      {row.id, state_icon(style), row.id, row.name, row.id, origin_html(origin), row.recipe,
       html_if(" for {}", row.once_for), html_if(" · {}", origin.user),
       html_if(R"(<div class="detail">{}</div>)", status.detail), style,
       status.is_cancelled_by_failure ? "failed, cancelled" : label,
       relative_time(row.created, now),
       report_duration(row.created, status.state == "running" ? now : row.updated)});
}

bool has_all_words(const RunRow& row, const RunOrigin& origin, const std::string& search) {
  if (search.empty()) {
    return true;
  }
  const std::string text =
      search_text(fmt::format("{} {} {} {} {} {} {}", row.id, row.name, row.recipe, row.once_for,
                              origin.profile, origin.user, origin.all_parameters));
  std::istringstream words(search_text(search));
  for (std::string word; words >> word;) {
    if (text.find(word) == std::string::npos) {
      return false;
    }
  }
  return true;
}

/// Uses an index if the search is a recipe's file name or the start of an ID.
RunFilter run_filter(Store& store, const Fields& query) {
  RunFilter filter;
  const std::string& search = query.text("q");
  if (search.ends_with(".lua")) {
    filter.file_name = search.substr(search.rfind('/') + 1);
  } else if (search.find('-') != std::string::npos) {  // words such as "db" also start IDs
    filter.id_prefix = search;
  }
  if (!search.empty() && !find_newest_run(store, filter)) {
    filter = {};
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
  // Under "All", runs that a failure has cancelled are finished: they need no decision.
  if (query.text("state") == "failed") {
    filter.states.push_back(static_cast<int>(RunPhase::cancelled));
  }
  RunCursor cursor(runs.store(), filter);
  Html rows;
  std::size_t searched = 0;
  while (const RunRow* row = cursor.next()) {
    if (room == 0 || ++searched > kSearchedRuns) {
      rows += html(R"(<li class="more"><a href="{}">{}</a></li>)",
                   {page_link(query, {{"state", section.name}}),
                    room == 0 ? "Older runs" : "Search older runs"});
      break;
    }
    const RunOrigin origin = runs.origin(*row);
    if (row->recipe != kScheduleRecipe && has_all_words(*row, origin, query.text("q"))) {
      const RunStatus status = runs.status(*row);
      if (section_of(status.state) == section.name || status.is_cancelled_by_failure) {
        rows += run_row(*row, status, origin, now);
        --room;
      }
    }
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
          R"(aria-label="Filter runs" placeholder="Recipe, profile, user, value or ID"></div>)"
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
    const RunStatus status = runs.status(row);
    const RunOrigin origin = runs.origin(row);
    const std::string state = status.is_cancelled_by_failure ? "failed" : status.state;
    const ReportBar bar{
        0, static_cast<double>(row.updated - row.created) / static_cast<double>(longest), state,
        ""};
    list += html(
        R"(<li class="recent">{}<div><a href="?run={}">{}</a><div>{}</div><div class="muted">{} · {}</div></div>{}<span class="duration">{}</span></li>)",
        {state_icon(state), row.id, row.id, origin_html(origin), origin.user,
         relative_time(row.created, site.clock.now()), Html::trusted(html_track({bar})),
         report_duration(row.created, row.updated)});
  }
  if (list.empty()) {
    return html(R"(<p class="muted">This recipe has not run yet.</p>)");
  }
  return html(R"(<ul>{}<li><a href="{}">All runs</a></li></ul>)",
              {list, page_link({}, {{"q", recipe.filename()}})});
}

}  // namespace runbook::web
