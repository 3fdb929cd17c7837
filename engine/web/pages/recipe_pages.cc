#include "engine/web/pages/recipe_pages.h"

#include <filesystem>
#include <mutex>
#include <string>
#include <vector>

#include "engine/base/text/shown_text.h"
#include "engine/journal/loops/loop_records.h"
#include "engine/recipe/catalogue.h"
#include "engine/recipe/configuration.h"
#include "engine/recipe/parameter_value.h"
#include "engine/report/report.h"
#include "engine/session/run_search.h"
#include "engine/web/model/recipes.h"
#include "engine/web/model/run_inputs.h"
#include "engine/web/pages/form_fields.h"
#include "engine/web/pages/rich_text.h"
#include "engine/web/pages/run_list.h"

namespace runbook::web {

namespace {

std::string recipe_title(const std::string& recipe, const Header& header) {
  return header.name.empty() ? std::filesystem::path(recipe).stem().string() : header.name;
}

Html catalogue_html(const char* title, const std::vector<CatalogueEntry>& entries) {
  Html rows;
  for (const CatalogueEntry& entry : entries) {
    const Header header = entry.header.value_or(Header());
    rows += html(
        R"(<li class="what"><a href="{}"><b>{}</b> <span class="id">{}</span></a><div class="{}">{}</div></li>)",
        {page_link({}, {{"recipe", entry.recipe}}), recipe_title(entry.recipe, header),
         entry.recipe, entry.problem ? "problem" : "muted",
         entry.problem ? entry.problem->message : header.summary});
  }
  return rows.empty()
             ? rows
             : html(R"(<section class="box"><h2>{}</h2><ul class="rows">{}</ul></section>)",
                    {title, rows});
}

std::vector<std::string> keys_of(const auto& map) {
  std::vector<std::string> keys;
  keys.reserve(map.size());
  for (const auto& entry : map) {
    keys.push_back(entry.first);
  }
  return keys;
}

/// The inputs of an earlier run, for "New run".
struct CopiedInputs {
  Json parameters = Json::object();
  std::string limit{};
};

/// Returns the text of a control that gives exactly this value; "" if there is none.
std::string control_text(const Parameter& parameter, const Json& value) {
  for (const std::string& text : {value_text(value), dump_json(value)}) {
    const ParameterReading reading = read_parameter_text(parameter, text, {});
    if (reading.problem.empty() && reading.value == value && !may_hold_secret(parameter, value) &&
        text.find('\n') == std::string::npos && displayable_text(text) == text) {
      return text;
    }
  }
  return {};
}

Html copied_field(const Parameter& parameter, const Profile& profile, const Json& copied) {
  const bool was_given = copied.contains(parameter.name);
  const std::string text = was_given ? control_text(parameter, copied.at(parameter.name)) : "";
  Html field = parameter_field("p.", parameter, &profile, text);
  if (was_given && text.empty()) {
    field += html(R"(<p class="notice">The earlier value of {} could not be filled in.</p>)",
                  {parameter.name});
  }
  return field;
}

Html start_form(const Site& site, const User& user, const ListedRecipe& recipe,
                const std::string& profile_name, const CopiedInputs& copied) {
  Configuration configuration = read_configuration(site.project.root);
  Html fields = hidden_field("recipe", recipe.name);
  if (!configuration.profiles.empty()) {
    fields += html("<div data-query>{}</div>",
                   {select_field("profile", "Profile", "None", keys_of(configuration.profiles),
                                 profile_name)});
  }
  Profile& profile = configuration.profiles[profile_name];
  profile.root = site.project.root;
  Html optional_fields;
  const VariableValues from_files = env_file_variables(recipe.header, site.project.root);
  for (Parameter parameter : recipe.header.parameters) {
    if (from_files.contains(parameter.env)) {  // an empty field gets that value
      parameter.required = false;
      parameter.fallback = nullptr;
    }
    const bool is_required = parameter.required && parameter.fallback.is_null();
    (is_required ? fields : optional_fields) += copied_field(parameter, profile, copied.parameters);
  }
  fields += optional_fields;
  if (!user.may_operate) {
    return html(R"(<p class="notice">{}</p><fieldset disabled>{}</fieldset>)",
                {user.may_answer || user.is_unlisted ? "Only operators can plan and start runs."
                                                     : "This server is read-only.",
                 fields});
  }
  if (!configuration.clusters.empty()) {
    fields += select_field("cluster", "Run on", "This server", keys_of(configuration.clusters));
  }
  // Plan comes first, so that Enter in a field changes nothing.
  Html buttons = submit_button("plan", "Plan");
  buttons += submit_button("run", "Run", "primary");
  return html(
      R"(<form id="start" data-action="run">{}<details id="more-options"{}><summary>More options</summary>{}{}</details>)"
      R"(<p class="muted">On this server, recipes run as <b>{}</b>.</p>{}</form>)",
      {fields, copied.limit.empty() ? "" : " open",
       text_field("limit", "Limit", "Run only the matching items of loops, such as web*,!web3",
                  false, copied.limit),
       checkbox_field("fresh", "Start a new run even if an unfinished run exists"), site.account,
       form_footer(buttons)});
}

Html outline_steps_html(const Site& site, const ListedRecipe& recipe) {
  const std::lock_guard lock(site.lua);
  const ExpectedSteps expected =
      expected_steps(site.outline({site.project.root, recipe.file}), RunState());
  Html items;
  for (const std::string& line : expected_step_lines(expected, true)) {
    items += html("<li>{}</li>", {line});
  }
  return items.empty() ? items
                       : html(R"(<p class="muted">{}</p><ul>{}</ul>)", {kExpectedStepsNote, items});
}

}  // namespace

Page recipe_list_page(const Site& site, const Fields& query) {
  const std::lock_guard lock(site.lua);
  const auto read = [&site](const std::vector<std::filesystem::path>& files) {
    return read_catalogue_files(site.project, site.modules.all(), files);
  };
  Html lists = catalogue_html("This project", read(served_files(site, recipe_files(site.project))));
  if (lists.empty()) {
    lists = html(
        R"(<p class="box empty">This project has no recipes to serve. Create one with <code>runbook new NAME</code>.</p>)");
  }
  const auto installed = served_files(site, installed_recipe_files(site.project));
  if (query.has("installed")) {
    lists += catalogue_html("Installed with runbook", read(installed));
  } else if (!installed.empty()) {
    lists += html(
        R"(<p><a href="?view=recipes&amp;installed=1">Show the recipes that are installed with runbook</a></p>)");
  }
  return {
      "Recipes",
      html(R"(<div class="narrow"><div class="title"><h1>Recipes</h1></div>{}</div>)", {lists})};
}

Page recipe_form_page(const Site& site, Runs& runs, const User& user, const Fields& query) {
  const ListedRecipe recipe = listed_recipe(site, query.text("recipe"));
  const std::string title = recipe_title(recipe.name, recipe.header);
  Html recent;
  Html start;
  CopiedInputs copied;
  runs.locked([&] {
    if (query.has("from")) {
      const RunState& earlier = runs.recent(query.text("from")).state();
      copied = {given_parameters(earlier), recorded_limit(earlier)};
    }
    recent = recent_runs(site, runs, recipe.file);
    if (const auto row = RecipeRuns(site.project, runs.store(), recipe.file)
                             .newest({.states = unfinished_states()})) {
      start = html(R"(<p class="notice">Run <a href="?run={}">{}</a> is unfinished, and may block )"
                   "a new run. Finish or cancel it, or see More options.</p>",
                   {row->id, row->id});
    }
  });
  start += start_form(site, user, recipe, query.text("profile"), copied);
  Html needs;
  for (const Need& need : recipe.header.needs) {
    needs += html("<dt>{}</dt><dd>{}</dd>",
                  {need.tool, need.version == "*" ? "any version" : need.version});
  }
  return {
      title,
      html(
          R"(<div class="narrow"><div class="title"><h1>{} <span class="id">{}</span></h1></div>{})"
          R"(<div class="columns"><div>{}{}</div><div>{}{}{}</div></div></div>)",
          {title, recipe.name, html_if(R"(<p class="lead">{}</p>)", recipe.header.summary),
           box("Description", markdown_html(recipe.header.description)), box("Start a run", start),
           box("Recent runs", recent), box("Expected steps", outline_steps_html(site, recipe)),
           box("Required tools", html_if("<dl>{}</dl>", needs))})};
}

}  // namespace runbook::web
