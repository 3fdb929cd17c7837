#include "engine/web/pages/action_forms.h"

#include <cstddef>
#include <string>

#include "engine/base/error.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"
#include "engine/journal/rewind.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/operator/settled_call.h"
#include "engine/operator/typed_answer.h"
#include "engine/web/actions/permitted_actions.h"
#include "engine/web/pages/conflict_forms.h"
#include "engine/web/pages/form_fields.h"
#include "engine/web/pages/gate_history.h"
#include "engine/web/pages/resume_preview.h"
#include "engine/web/pages/rich_text.h"
#include "engine/web/pages/run_context.h"
#include "engine/web/pages/session_forms.h"

namespace runbook::web {

namespace {

struct DialogParts {
  std::string title;
  Html body, buttons;
};

DialogParts answer_dialog(const RunView& run, const StepState& step, const std::string& action) {
  const Question* question = run.open_question(step);
  if (question == nullptr) {
    throw Error(Code::run_changed, run.step_name(step.path) + " is no longer waiting for an answer",
                run.text.line(approval_text(run.state, step)));
  }
  Html body = html(
      R"(<dl class="summary"><div><dt>Recipe</dt><dd>{}</dd></div><div><dt>Started by</dt><dd>{}</dd></div>{}</dl>)",
      {run.state.created.recipe, run.state.created.user, run_scope(run)});
  body += question_review(run, step, *question);
  if (action == "answer") {
    for (const Parameter& field : question_fields(*question)) {
      body += parameter_field("p.", field);
    }
  } else if (action == "deny") {
    body += html("<p>This makes the step fail.</p>");
  }
  body += text_field("reason", "Comment");
  const std::string name = run.step_name(step.path);
  const std::string subject = name.starts_with("approve ") ? name.substr(name.find(' ') + 1) : name;
  const std::string verb = answer_label(step, action);
  return {
      step.kind == Kind::manual && action != "answer" ? verb + ": " + name : verb + " " + subject,
      body, submit_button(action, verb, action == "deny" ? "danger" : "primary")};
}

Html mark_choice(const char* value, const char* label, const char* meaning) {
  return html(
      R"(<label class="choice"><input type="radio" name="as" value="{}" required><span><b>{}</b> {}</span></label>)",
      {value, label, meaning});
}

/// Offers the verdicts that `runbook mark` accepts for the step.
Html mark_fields(const RunView& run, const StepState& step) {
  Html fields;
  Html choices;
  const bool is_decided = has_operator_decision(step);
  if (is_decided) {
    fields += html("<p>The step is {}. Your choice replaces that.</p>", {decision_text(step)});
  }
  if (const CallState* call = call_meant(run.state, step, true)) {
    if (call->said_done.has_value() && call->end != CallState::End::open) {
      fields += html("<p>This call counts as {}:</p><pre>{}</pre>",
                     {call->said_done.value_or(false) ? "done" : "not done",
                      run.text.line(open_call_text(*call), 1000)});
    }
    if (!has_unfinished_call(step)) {
      choices += mark_choice("call-done", "The call took effect.",
                             "The step continues after the call, which returns the result below.");
    }
  }
  if (call_meant(run.state, step, false) != nullptr) {
    choices += mark_choice("not-done", "The call did not finish.",
                           "It runs again from its start. Any partial changes remain.");
  } else if (is_decided) {
    choices +=
        mark_choice("not-done", "The step is not done.",
                    "It runs again, but does not repeat its completed non-idempotent calls.");
  }
  choices += mark_choice("done", "The whole step is done.", "The rest of it will not run.");
  if (step.state != State::ok) {
    choices += mark_choice("failed", "The step has failed.",
                           "It will not run again, and raises an error.");
  }
  return html("{}<fieldset><legend>What happened?</legend>{}</fieldset>", {fields, choices});
}

DialogParts repair_dialog(const RunView& run, const StepState& step, const std::string& action) {
  Html body = open_calls_html(run, step);
  body += action == "skip"
              ? html("<p>The step will not run again, and a resume continues after it.</p>")
              : mark_fields(run, step);
  body += open_requests_html(run);
  body += text_field("reason", "Reason", "Recorded in the journal with your name.", true);
  body += text_field(
      "result", "Result",
      R"(Needed if the recipe reads the result: a JSON value, such as {"text": "1.4.0"}.)");
  const std::string verb = action == "skip" ? "Skip" : "Mark";
  return {verb + " " + run.step_name(step.path), body, submit_button(action, verb, "primary")};
}

DialogParts resume_dialog(const Site& site, Store& store, const RunView& run, const Fields& query) {
  if (run.driven) {
    throw Error(Code::run_changed, "the run has already been resumed", "nothing was changed");
  }
  const ResumeNeeds needs = resume_needs(site, store, run);
  Html body = html(R"({}<div class="answers">{}</div>{}{})",
                   {conflict_fields(site, store, run, query),
                    answer_fields(site, run, recorded_answers(run.state, run.facts)),
                    resume_preview(run), hidden_field("sources", needs.sources)});
  if (!held_failures(run.state).empty()) {
    body += checkbox_field("retry-failed", "Also retry the failed items");
  } else if (const std::size_t count = tolerated_items(run.state).size(); count > 0) {
    body += checkbox_field("retry-failed",
                           "Also retry the " + report_count(count, "tolerated failure"));
  }
  body += session_fields(site, run, needs);
  body += resume_choices(run, needs);
  return {"Resume " + run.id, body,
          html("{}{}", {submit_button("plan-resume", "Plan"),
                        submit_button("resume", "Resume", "primary")})};
}

DialogParts stop_dialog(const RunView& run) {
  if (!run.driven && !is_submitted(run.state)) {
    throw Error(Code::run_changed, "the run has already stopped", "nothing was changed");
  }
  const Html body = html(
      "<p>The running steps finish, and no further step starts. The run stays unfinished, so you "
      "can resume it, and its finally steps do not run yet.</p>{}"
      R"(<p class="muted">This form waits until the run has stopped. You can close it meanwhile.</p>)",
      {checkbox_field("now",
                      "Stop now: interrupt the running steps. Remote commands, rollouts and "
                      "pending transactions may continue, and tools may leave locks behind.")});
  return {"Stop " + run.id, body, submit_button("stop", "Stop run", "primary")};
}

DialogParts cancel_dialog(const Site& site, Store& store, const RunView& run) {
  Html body = html(
      "<p>This ends the run <b>permanently</b>, and does not undo its finished steps.</p>"
      "<p>Only the finally handlers that the run has reached will run. One that the recipe "
      "declares after the step where the run stops will not.</p>{}{}",
      {open_requests_html(run), text_field("reason", "Reason")});
  if (!run.driven) {
    body += session_fields(site, run, resume_needs(site, store, run));
    body += checkbox_field("force", "Force: do not run the finally steps");
  }
  return {"Cancel " + run.id, body, submit_button("cancel", "Cancel run", "danger")};
}

}  // namespace

Html action_form(const Site& site, Store& store, const RunView& run, const User& user,
                 const Fields& query) {
  const std::string& action = query.text("action");
  require_permission(user, action);
  if (run.state.finished) {
    throw Error(Code::run_changed, "the run has already ended", "nothing was changed");
  }
  DialogParts dialog;
  if (is_answer_action(action)) {
    dialog = answer_dialog(run, run.step(query.number("step")), action);
  } else if (action == "skip" || action == "mark") {
    dialog = repair_dialog(run, run.step(query.number("step")), action);
  } else if (action == "stop") {
    dialog = stop_dialog(run);
  } else {
    dialog = action == "cancel" ? cancel_dialog(site, store, run)
                                : resume_dialog(site, store, run, query);
  }
  if (is_answer_action(action) || (action == "mark" && runs_on_cluster(run.state))) {
    dialog.body += continuation_fields(site, store, run, user, run.step(query.number("step")));
  } else if (action == "skip" || action == "mark") {
    dialog.body += repair_continuation_fields(site, store, run, run.step(query.number("step")));
  }
  return html(
      R"(<form data-action="{}"><h2 id="dialog-title" tabindex="-1" autofocus>{}</h2>{}{}{}{}{}</form>)",
      {action, run.text.line(dialog.title), hidden_field("run", run.id),
       hidden_field("step", query.text("step")), hidden_field("head", run.state.last), dialog.body,
       form_footer(
           html(R"(<button type="button" data-close>Close</button>{})", {dialog.buttons}))});
}

Html action_button(const RunView& run, const StepState* step, const char* action, const char* label,
                   const char* style) {
  return html(R"(<button type="button" class="{}" data-form="{}">{}…</button>)",
              {style,
               page_link({}, {{"run", run.id},
                              {"action", action},
                              {"step", step == nullptr ? "" : std::to_string(step->index + 1)}}),
               label});
}

const char* answer_label(const StepState& step, const std::string& action) {
  if (action == "answer") {
    return "Answer";
  }
  if (step.kind == Kind::manual) {
    return action == "deny" ? "It cannot be done" : "It is done";
  }
  return action == "deny" ? "Deny" : "Approve";
}

Html repair_buttons(const RunView& run, const User& user, const StepState& step) {
  const bool is_acting = run.driven && step.state == State::running && !only_waits(step.kind);
  if (!user.may_operate || run.state.finished || is_acting) {
    return {};
  }
  if (has_result(step.state)) {
    return has_operator_decision(step) && !run.driven ? action_button(run, &step, "mark", "Mark")
                                                      : Html();
  }
  return html("{}{}", {action_button(run, &step, "mark", "Mark",
                                     step.state == State::unknown ? "primary" : ""),
                       action_button(run, &step, "skip", "Skip")});
}

Html question_content(const RunView& run, const Question& question) {
  Html content = markdown_html(run.text.block(question.asked.text, std::string::npos));
  if (!question.asked.shown.is_null()) {
    content += outline_html(run.text.value(question.asked.shown, std::string::npos));
  }
  return content;
}

Html question_review(const RunView& run, const StepState& step, const Question& question) {
  Html warnings;
  for (const std::string& warning : run.report.warnings) {
    warnings += html(R"(<p class="notice"><b>Warning:</b> {}</p>)", {warning});
  }
  return html("{}{}{}{}{}", {gate_history(run, question), question_content(run, question),
                             enclosing_loops(run, step.path), steps_to_come(run), warnings});
}

Html open_calls_html(const RunView& run, const StepState& step) {
  Html calls;
  std::vector<const CallState*> uncertain = run.state.open_calls_of(step.path);
  if (const CallState* failed = failed_command(run.state, step)) {
    uncertain.push_back(failed);
  }
  for (const CallState* call : uncertain) {
    calls += html("<pre>{}</pre>", {run.text.line(open_call_text(*call), 1000)});
  }
  return html_if("<p>This call may or may not have taken effect:</p>{}", calls);
}

Html open_requests_html(const RunView& run) {
  Html notices;
  for (const auto& request : open_requests(run.state)) {
    notices +=
        html(R"(<p class="notice">Open request: {}</p>)", {run.text.line(request.second, 2000)});
  }
  return notices;
}

}  // namespace runbook::web
