#include "engine/web/pages/conflict_forms.h"

#include <cctype>
#include <string>
#include <vector>

#include "engine/advice/conflict_answers.h"

namespace runbook::web {
namespace {

/// Returns "Reuse" for --reuse.
std::string conflict_answer_label(const ConflictAnswer& answer) {
  std::string label = answer.name.substr(answer.is_flag() ? 2 : 0);
  label.front() = static_cast<char>(std::toupper(label.front()));
  return label;
}

}  // namespace

Html conflict_buttons(const RunView& run, const StepState& step, const OpenConflict& conflict) {
  Html buttons;
  for (const ConflictAnswer& answer : conflict_answers(run.state, conflict)) {
    if (!answer.is_selectable()) {
      continue;
    }
    const std::string form = page_link({}, {{"run", run.id},
                                            {"action", "resume"},
                                            {"c." + std::to_string(step.index + 1), answer.name}});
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
    for (const ConflictAnswer& answer : conflict_answers(run.state, conflict)) {
      if (!answer.is_selectable()) {
        choices += html("<p><code>{}</code> {}.</p>",
                        {run.text.line(conflict_command(conflict, answer, run.id)),
                         run.text.line(answer.meaning)});
        continue;
      }
      choices += html(
          R"(<label class="choice"><input type="radio" name="{}" value="{}" {}><span><b>{}</b> {}.</span></label>)",
          {name, answer.name, query.text(name) == answer.name ? "checked" : "",
           conflict_answer_label(answer), run.text.line(answer.shown_meaning(), 2000)});
    }
    fields += html(
        R"(<fieldset><legend>Conflict in {}</legend><p>{}</p>{}<p>{}</p>{}<p class="muted">To fix the recipe, {}.</p></fieldset>)",
        {run.title(conflict.step), run.text.block(conflict.shown_text()),
         html_if("<pre>{}</pre>", run.text.block(conflict.details)), conflict_advice(conflict),
         choices, conflict_prevention(conflict.kind)});
  }
  return fields;
}

}  // namespace runbook::web
