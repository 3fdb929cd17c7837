#include "engine/web/pages/conflict_forms.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <string>
#include <vector>

#include "engine/advice/correction_plan.h"
#include "engine/advice/decision.h"
#include "engine/advice/plan_answers.h"
#include "engine/web/pages/form_fields.h"

namespace runbook::web {
namespace {

/// Returns "Reuse" for --reuse.
std::string conflict_answer_label(const Answer& answer) {
  const std::string_view id = answer_id(answer);
  std::string label(id.substr(id.find_first_not_of('-')));
  label.front() = static_cast<char>(std::toupper(label.front()));
  return label;
}

Html verdict_field(const Html& label, const Html& lines, std::size_t position) {
  const std::string name = plan_field(position);
  return html(
      R"(<div class="field selection" role="radiogroup" aria-label="{}">{}<label class="choice"><input type="radio" name="{}" value="--rerun"><span><b>Rerun</b> runs it again, with all its side effects.</span></label><label class="choice"><input type="radio" name="{}" value="--reuse"><span><b>Reuse</b> keeps its old work.</span></label><div class="problem"></div></div>)",
      {label, lines, name, name});
}

/// Returns a group of two choices for each undecided entry.
Html plan_fields(const RunView& run, const std::vector<ReplayConflict>& conflicts) {
  const CorrectionPlan plan = correction_plan(run.state, conflicts);
  Html fields = html("<p>{}.</p>", {run.text.block(correction_heading(conflicts))});
  std::string advice;
  for (std::size_t i = 0; i < plan.size(); ++i) {
    if (plan[i].verdict != CorrectionEntry::Verdict::undecided) {
      continue;
    }
    Html lines;
    for (const std::string& line : entry_lines(plan[i])) {
      lines += lines.empty() ? html("<p><b>{}</b></p>", {run.text.block(line)})
                             : html(R"(<p class="muted">{}</p>)", {run.text.block(line)});
    }
    fields += plan[i].same_as ? lines : verdict_field(run.text.line(plan[i].title), lines, i);
    advice = advice.empty() ? option_advice(plan[i]) : advice;
  }
  return html("<fieldset><legend>Outdated work</legend>{}{}{}</fieldset>",
              {fields, html_if("<p>The resume {}.</p>", run.text.block(decided_text(plan))),
               html_if(R"(<p class="muted">{}</p>)", advice)});
}

}  // namespace

Html conflict_buttons(const RunView& run, const StepState& step, const ReplayConflict& conflict) {
  if (asks_about_correction(conflict)) {
    return html(R"(<button type="button" data-form="{}">Decide…</button>)",
                {page_link({}, {{"run", run.id}, {"action", "resume"}})});
  }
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
  if (asks_about_corrections(conflicts)) {
    return plan_fields(run, conflicts);
  }
  std::erase_if(conflicts, asks_about_correction);  // the next session asks about them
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
                    html(R"(<p class="muted">To fix the recipe, {}.</p>)",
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
    for (std::size_t i = 0; answer.options && i < answer.options->size(); ++i) {
      if (const auto& [flag, step] = (*answer.options)[i]; flag == kAnswerPlaceholder) {
        const Html label = run.text.line(step);
        fields += verdict_field(label, html("<p><b>{}</b></p>", {label}), i);
      }
    }
    if (answer.needs_names()) {
      fields += text_field("renamed", kRenamePlaceholder,
                           "The new and the old path of the step, such as pay invoice=pay.");
    }
  }
  return html("<fieldset><legend>{}</legend>{}</fieldset>",
              {run.text.block(offered.heading, std::string::npos), fields});
}

}  // namespace runbook::web
