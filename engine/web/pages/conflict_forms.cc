#include "engine/web/pages/conflict_forms.h"

#include <algorithm>
#include <cctype>
#include <string>
#include <vector>

#include "engine/advice/conflict_answers.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/titled_text.h"

namespace runbook::web {
namespace {

/// Returns "Reuse" for --reuse.
std::string conflict_answer_label(const Suggestion& answer) {
  std::string label = answer_name(answer).substr(answer.command == "resume" ? 2 : 0);
  std::ranges::replace(label, '-', ' ');
  label.front() = static_cast<char>(std::toupper(label.front()));
  return label;
}

}  // namespace

Html conflict_buttons(const RunView& run, const StepState& step, const OpenConflict& conflict) {
  Html buttons;
  for (const Suggestion& answer : conflict_answers(run.state, run.id, conflict)) {
    if (answer_options(run.state, conflict, answer).empty()) {
      continue;
    }
    const std::string form =
        page_link({}, {{"run", run.id},
                       {"action", "resume"},
                       {"c." + std::to_string(step.index + 1), answer_name(answer)}});
    buttons += html(R"(<button type="button" class="{}" data-form="{}">{}…</button>)",
                    {answer.is_recommended ? "primary" : "", form, conflict_answer_label(answer)});
  }
  return buttons;
}

Html conflict_fields(const Site& site, Store& store, const RunView& run, const Fields& query) {
  std::vector<OpenConflict> conflicts = unanswered_conflicts(run.state);
  load_conflict_details(conflicts, site.project.state / "runs" / run.id, store.shared());
  Html fields;
  for (const OpenConflict& conflict : conflicts) {
    const std::string name = "c." + std::to_string(run.state.find_step(conflict.step)->index + 1);
    Html choices;
    const Suggestions answers = conflict_answers(run.state, run.id, conflict);
    for (const Suggestion& answer : answers) {
      const std::string meaning =
          run.text.line(titled_message(run.titles, answer.shown_meaning()), 2000);
      if (answer_options(run.state, conflict, answer).empty()) {
        choices += html("<p><code>{}</code> {}.</p>",
                        {run.text.line(site.state_option.render(answer, run.titles)), meaning});
        continue;
      }
      choices += html(
          R"(<label class="choice"><input type="radio" name="{}" value="{}" {}><span><b>{}</b> {}.</span></label>)",
          {name, answer_name(answer), query.text(name) == answer_name(answer) ? "checked" : "",
           conflict_answer_label(answer), meaning});
    }
    fields += html(
        R"(<fieldset><legend>Conflict in {}</legend><p>{}</p>{}{}{}<p class="muted">To fix the recipe, {}.</p></fieldset>)",
        {run.title(conflict.step),
         run.text.block(titled_message(run.titles, conflict.shown_text())),
         html_if("<pre>{}</pre>", run.text.block(conflict.details)),
         html_if("<p>{}</p>", must_choose(answers) ? kMustChoose : ""), choices,
         std::string(conflict.row().prevention)});
  }
  return fields;
}

}  // namespace runbook::web
