#include "engine/web/pages/conflict_forms.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <string>
#include <vector>

#include "engine/advice/conflict_answers.h"
#include "engine/advice/decision.h"
#include "engine/advice/input_answers.h"
#include "engine/web/pages/form_fields.h"

namespace runbook::web {
namespace {

/// Returns "Reuse" for --reuse.
std::string conflict_answer_label(const Answer& answer) {
  if (answer.key == PromptKey::from) {
    return "Apply the change";
  }
  if (answer.key == PromptKey::begin) {
    return "Start over";
  }
  const std::string_view id = answer_id(answer);
  std::string label(id.substr(id.find_first_not_of('-')));
  label.front() = static_cast<char>(std::toupper(label.front()));
  return label;
}

/// Returns the answer `select`, with a checkbox for each step, and the notes about all answers.
Html selection_fields(const RunView& run, const std::string& name) {
  constexpr std::size_t kMostCheckboxes = 100;
  const CorrectionList list = correction_list(run.state);
  Html fields;
  if (list.entries.size() > 1 && list.entries.size() <= kMostCheckboxes) {
    Html boxes;
    for (std::size_t i = 0; i < list.entries.size(); ++i) {
      boxes += checkbox_field(name + "." + std::to_string(i + 1),
                              run.text.line(list.entries[i].text(run.state)));
    }
    fields += html(
        R"(<div class="field"><label class="choice"><input type="radio" name="{}" value="select"><span><b>Select</b> repeats these steps:</span></label><div class="selection">{}</div><div class="problem"></div></div>)",
        {name, boxes});
  }
  for (const std::string& note : list.all_notes()) {
    fields += html("<p>{}</p>", {run.text.line(note)});
  }
  return fields;
}

}  // namespace

Html conflict_buttons(const RunView& run, const StepState& step, const ReplayConflict& conflict) {
  Html buttons;
  for (const Answer& answer : decision_of(run.state, run.id, conflict).answers) {
    if (!answer.key) {
      continue;
    }
    const std::string form =
        page_link({}, {{"run", run.id},
                       {"action", "resume"},
                       {"c." + std::to_string(step.index + 1), std::string(answer_id(answer))}});
    buttons += html(R"(<button type="button" class="{}" data-form="{}">{}…</button>)",
                    {answer.is_recommended ? "primary" : "", form, conflict_answer_label(answer)});
  }
  return buttons;
}

Html conflict_fields(const Site& site, Store& store, const RunView& run, const Fields& query) {
  std::vector<ReplayConflict> conflicts = unanswered_conflicts(run.state);
  load_conflict_details(conflicts, site.project.state / "runs" / run.id, store.shared());
  Html fields;
  for (const ReplayConflict& conflict : conflicts) {
    const std::string name = "c." + std::to_string(run.state.find_step(conflict.step)->index + 1);
    Html choices;
    Html commands;
    const Decision decision = decision_of(run.state, run.id, conflict);
    for (const Answer& answer : decision.answers) {
      const std::string meaning = run.text.line(answer.meaning, 2000);
      if (!answer.key) {
        commands += html("<p>On the command line ({}):<br><code>{}</code></p>",
                         {meaning, run.text.line(site.state_option.line(answer.command.value()))});
        continue;
      }
      choices += html(
          R"(<label class="choice"><input type="radio" name="{}" value="{}" {}><span><b>{}</b> {}.</span></label>)",
          {name, std::string(answer_id(answer)),
           query.text(name) == std::string(answer_id(answer)) ? "checked" : "",
           conflict_answer_label(answer), meaning});
    }
    fields += html(R"(<fieldset><legend>Conflict in {}</legend><p>{}</p>{}{}{}{}{}</fieldset>)",
                   {run.step_name(conflict.step), run.text.block(conflict.shown_text()),
                    html_if("<pre>{}</pre>", run.text.block(conflict.details)),
                    html_if("<p>{}</p>", decision.is_choice ? kMustChoose : ""), choices,
                    asks_about_correction(run.state, conflict)
                        ? selection_fields(run, name)
                        : html(R"(<p class="muted">To fix the recipe, {}.</p>)",
                               {std::string(conflict.row().prevention)}),
                    commands});
  }
  return fields;
}

Html answer_fields(const Site& site, const RunView& run, const OfferedAnswers& offered) {
  if (offered.answers.empty()) {
    return {};
  }
  Html fields;
  for (const std::string& finding : offered.findings) {
    fields += html("<p>{}</p>", {run.text.block(finding, std::string::npos)});
  }
  fields += html_if("<p>{}</p>", offered.is_choice ? kMustChoose : "");
  for (const OfferedAnswer& answer : offered.answers) {
    std::string meaning = run.text.block(answer.meaning, std::string::npos);
    if (!meaning.empty()) {
      meaning.front() =
          static_cast<char>(std::toupper(static_cast<unsigned char>(meaning.front())));
    }
    const Html command =
        html_if("<br><code>{}</code>",
                run.text.block(site.state_option.put_into(answer.command), std::string::npos));
    fields +=
        answer.options
            ? html(
                  R"(<label class="choice"><input type="radio" name="choice" value="{}"><span>{}{}</span></label>)",
                  {answer.id(), html_if("{}.", meaning), command})
            : html("<p>{}{}{}</p>",
                   {meaning, command.empty() ? "." : " (on the command line):", command});
    if (answer.needs_names()) {
      fields += text_field("renamed", kRenamePlaceholder,
                           "The new and the old path of the step, such as pay invoice=pay.");
    }
  }
  return html("<fieldset><legend>{}</legend>{}</fieldset>",
              {run.text.block(offered.heading, std::string::npos), fields});
}

}  // namespace runbook::web
