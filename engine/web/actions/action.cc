#include "engine/web/actions/action.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "engine/advice/correction_plan.h"
#include "engine/advice/decision.h"
#include "engine/advice/plan_answers.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/utf8.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/submission.h"
#include "engine/operator/typed_answer.h"
#include "engine/recipe/parameter_value.h"
#include "engine/session/opened_run.h"
#include "engine/session/prepared_run.h"
#include "engine/web/actions/permitted_actions.h"
#include "engine/web/model/offered_answers.h"
#include "engine/web/model/recipes.h"
#include "engine/web/model/resume_needs.h"

namespace runbook::web {

namespace {

/// Validates a value. Returns "NAME=..." if it must not be displayed, and otherwise "".
std::string check_value(Action& action, Invocation& command, const std::string& field,
                        const Parameter& parameter, const std::string& value) {
  const ParameterReading reading = read_parameter_text(parameter, value, {});
  if (!reading.problem.empty()) {
    action.problems[field] = parameter.name + " " + reading.problem;
    return parameter.name + "=...";
  }
  for (const SecretPart& secret : secret_parts(parameter, reading.value)) {
    if (secret.value.size() >= 6) {  // the command rejects shorter ones
      command.secrets.emplace_back(secret.name, secret.value);
    }
  }
  return may_hold_secret(parameter, reading.value) ? parameter.name + "=..." : "";
}

void add_session_options(Invocation& command, bool uses_mocks) {
  command.add_hidden({"--no-input", "--output", command.is_plan ? "plain" : "json"});
  if (command.is_plan) {
    command.add_hidden({"--color", "always", "--timeout", "15m"});
  }
  if (uses_mocks) {
    command.add_flag("--mocks");
  }
}

void add_checkbox(Invocation& command, const Fields& form, const std::string& name) {
  if (form.has(name)) {
    command.add_flag("--" + name);
  }
}

Action read_recipe_action(const Site& site, const Fields& form) {
  const ListedRecipe recipe = listed_recipe(site, form.text("recipe"));
  Action action;
  Invocation& command = action.first;
  command.command = form.text("action");
  command.is_plan = command.command == "plan";
  command.add_argument(recipe.name);
  command.add_option("--profile", form.text("profile"));
  for (const Parameter& parameter : recipe.header.parameters) {
    if (const std::string field = "p." + parameter.name; form.has(field)) {
      command.add_option("-p", parameter.name + "=" + form.text(field),
                         check_value(action, command, field, parameter, form.text(field)));
    }
  }
  command.add_option("--limit", form.text("limit"));
  if (!command.is_plan) {
    add_checkbox(command, form, "fresh");
    if (form.has("cluster")) {
      command.add_option("--on", form.text("cluster"));
      command.add_flag("--detach");
    }
  }
  add_session_options(command, site.uses_mocks);
  return action;
}

bool cancel_needs_secrets(Store& store, const RunView& run) {
  OpenedRun stored;
  stored.recorded = recorded_sources(store, run.id);
  return cancel_needs_recipe(stored, run.state);
}

class RunActionReader {
 public:
  RunActionReader(const Site& site, Store& store, const RunView& run, const User& user,
                  const Fields& form, const OfferedAnswers& rejection)
      : site_(site), store_(store), run_(run), user_(user), form_(form), rejection_(rejection) {}

  Action read() {
    const std::string& name = form_.text("action");
    if (form_.number("head") == 0 || form_.number("head") > run_.state.last) {
      reject(400, "the action does not name the journal event that the page showed");
    }
    command().command = name;
    command().add_argument(run_.id);
    command().add_hidden({"--if-head", form_.text("head")});
    if (is_answer_action(name)) {
      read_answer_form();
    } else if (name == "skip" || name == "mark") {
      read_repair_form();
    } else if (name == "stop") {
      add_checkbox(command(), form_, "now");
    } else if (name == "cancel") {
      read_cancel_form();
    } else {
      read_resume_form();
    }
    return std::move(action_);
  }

 private:
  Invocation& command() { return action_.first; }

  void add_session(Invocation& session, const ResumeNeeds& needs) {
    for (const MissingSecret& secret : needs.secrets) {
      const std::string field = "s." + secret.field.name;
      if (!form_.has(field)) {
        continue;
      }
      const std::string& value = form_.text(field);
      const std::string shown = check_value(action_, session, field, secret.field, value);
      if (secret.variable.empty()) {
        session.add_option("-p", secret.field.name + "=" + value, shown);
      } else {
        session.variables[secret.variable] = value;
      }
      Redactor unused;
      if (form_.has("rotated") && !is_answer_action(form_.text("action"))) {
        session.add_option("--may-change", secret.field.name);
      } else if (!secret.fingerprint.empty() &&
                 SecretVault(run_.id, unused).fingerprint(value) != secret.fingerprint) {
        action_.problems.emplace(field, "This is not the value that the run has used.");
      }
    }
    if (form_.has("may-change") && !is_answer_action(form_.text("action"))) {
      for (const std::string& variable : needs.changed_variables) {
        session.add_option("--may-change", variable);
      }
    }
    add_session_options(session, !run_.state.created.mocked.is_null());
  }

  void add_recorded_options(Invocation& session) const {
    for (const std::string& argument : recorded_option_arguments(run_.state)) {
      session.add_flag(argument);
    }
  }

  void add_answers(const Question& question) {
    for (const Parameter& parameter : question_fields(question)) {
      const std::string field = "p." + parameter.name;
      const std::string& value = form_.text(field);
      if (!value.empty()) {  // a single @ would name a file on the server
        command().add_argument(parameter.name + (value.starts_with('@') ? "=@" : "=") + value,
                               check_value(action_, command(), field, parameter, value));
      }
    }
  }

  void read_answer_form() {
    const StepState& step = run_.step(form_.number("step"));
    command().add_argument(step.path, run_.text.line(step.path));
    command().add_option("--comment", form_.text("reason"));
    if (command().command == "answer" && run_.state.questions.contains(step.path)) {
      add_answers(run_.state.questions.at(step.path));
    }
    add_continuation("");
  }

  void add_continuation(std::string_view marked) {
    if (!form_.has("continue") || runs_on_cluster(run_.state)) {
      return;
    }
    const ResumeNeeds needs = resume_needs(site_, store_, run_, marked);
    const auto is_given = [this](const MissingSecret& secret) {
      return form_.has("s." + secret.field.name);
    };
    if (may_continue_after_answer(user_, needs) && std::ranges::all_of(needs.secrets, is_given)) {
      action_.resume.emplace().command = "resume";
      action_.resume->follows_answer = true;
      action_.resume->add_argument(run_.id);
      add_recorded_options(*action_.resume);
      add_session(*action_.resume, needs);
    }
  }

  void read_repair_form() {
    const StepState& step = run_.step(form_.number("step"));
    command().add_argument(step.path, run_.text.line(step.path));
    if (command().command == "mark") {
      command().add_argument(form_.text("as"), form_.has("as") ? "" : "...");
    }
    command().add_option("--reason", form_.has("reason") ? form_.text("reason") : "...");
    if (trimmed(form_.text("reason")).empty()) {
      action_.problems["reason"] = "Enter a reason.";
    }
    command().add_option("--result", form_.text("result"));
    if (form_.has("result") && !Json::accept(form_.text("result"))) {  // also rules out @FILE
      action_.problems["result"] = "The result must be JSON. A string needs double quotes.";
    }
    add_continuation(step.path);
  }

  CommandLine::Options chosen_options(const ReplayConflict& conflict, const std::string& field) {
    if (!form_.has(field)) {
      return {};
    }
    // The answers as the form has described them.
    for (const Answer& answer : decision_of(run_.state, run_.id, conflict).answers) {
      if (answer.key && answer_id(answer) == form_.text(field)) {
        return answering_options(answer);
      }
    }
    reject(400, "the conflict has no such answer");
  }

  /// Returns --rerun or --reuse; an empty string if the form has neither.
  std::string chosen_flag(std::size_t position) {
    const std::string& flag = form_.text(plan_field(position));
    if (flag == "--rerun" || flag == "--reuse") {
      return flag;
    }
    action_.problems[plan_field(position)] = "Choose Rerun or Reuse.";
    return {};
  }

  /// A form without any answer resumes, so that the session reads the recipe's present options.
  void add_plan_answers(const CorrectionPlan& shown) {
    bool has_answer = false;
    for (std::size_t i = 0; i < shown.size(); ++i) {
      has_answer = has_answer || form_.has(plan_field(i));
    }
    if (!has_answer) {
      return;
    }
    CorrectionPlan plan = shown;
    while (const auto position = next_question(plan)) {
      const std::string flag = chosen_flag(*position);
      const bool reuses = flag == "--reuse";
      has_answer = has_answer && !flag.empty();
      answer_question(plan, *position,
                      reuses ? CorrectionEntry::Verdict::reuse : CorrectionEntry::Verdict::rerun);
    }
    for (std::size_t i = 0; i < shown.size(); ++i) {  // it may be one that needed no answer
      if (shown[i].verdict == CorrectionEntry::Verdict::undecided &&
          form_.text(plan_field(i)) == "--rerun") {
        plan[i].steps = shown[i].steps;
        plan[i].verdict = CorrectionEntry::Verdict::rerun;
      }
    }
    for (const CommandLine::Option& option : plan_options(has_answer ? plan : CorrectionPlan())) {
      command().add_option(option.flag, option.step, run_.text.line(option.step));
    }
  }

  void add_conflict_answers() {
    std::vector<ReplayConflict> conflicts = unanswered_conflicts(run_.state);
    if (asks_about_corrections(conflicts)) {
      add_plan_answers(correction_plan(run_.state, conflicts));
    }
    std::erase_if(conflicts, asks_about_correction);
    bool rewinds = false;
    for (const ReplayConflict& conflict : conflicts) {
      const std::string field =
          "c." + std::to_string(run_.state.find_step(conflict.step)->index + 1);
      for (const CommandLine::Option& option : chosen_options(conflict, field)) {
        if (option.flag != "--from" || !std::exchange(rewinds, true)) {
          command().add_option(option.flag, option.step, run_.text.line(option.step));
        }
      }
    }
    if (rewinds && !command().is_plan) {
      command().add_flag("--yes");  // the form has named the repeated steps
    }
  }

  void add_chosen_answer() {
    std::vector<OfferedAnswer> answers = recorded_answers(run_.state, run_.facts).answers;
    answers.insert(answers.end(), rejection_.answers.begin(), rejection_.answers.end());
    const auto chosen = std::ranges::find(answers, form_.text("choice"), &OfferedAnswer::id);
    if (chosen == answers.end() || !chosen->options) {
      throw stale_form_error("the list of answers");
    }
    const std::string& typed = form_.text("renamed");
    if (chosen->needs_names() && typed.find('=') == std::string::npos) {
      action_.problems["renamed"] = "Enter both names, separated by =.";
      return;
    }
    for (std::size_t i = 0; i < chosen->options->size(); ++i) {
      const auto& [flag, printed] = (*chosen->options)[i];
      const std::string name = flag == kAnswerPlaceholder ? chosen_flag(i) : flag;
      const std::string& value =
          name == "--same" && printed == kRenamePlaceholder ? typed : printed;
      if (name.empty() || command().contains(name, value) ||
          (name == "--yes" && command().is_plan)) {
        continue;
      }
      if (value.empty()) {
        command().add_flag(name);
      } else {
        command().add_option(name, value, run_.text.line(value));
      }
    }
  }

  void require_secrets(const ResumeNeeds& needs, const char* problem) {
    for (const MissingSecret& secret : needs.secrets) {
      if (secret.variable.empty() && !form_.has("s." + secret.field.name)) {
        action_.problems["s." + secret.field.name] = problem;
      }
    }
  }

  void read_cancel_form() {
    command().add_option("--reason", form_.text("reason"));
    add_checkbox(command(), form_, "force");
    add_checkbox(command(), form_, "host-gone");
    if (runs_on_cluster(run_.state)) {
      command().add_flag("--detach");
    }
    ResumeNeeds needs = resume_needs(site_, store_, run_);
    // A cancel executes the stored recipe, which has no secret that an edit has added.
    std::erase_if(needs.secrets,
                  [](const MissingSecret& secret) { return secret.fingerprint.empty(); });
    if (!needs.secrets.empty() && !run_.driven && !form_.has("force") &&
        cancel_needs_secrets(store_, run_)) {
      require_secrets(needs, "The cancel needs this secret, unless you select Force.");
    }
    add_session(command(), needs);
  }

  void read_resume_form() {
    const ResumeNeeds needs = resume_needs(site_, store_, run_);
    if (needs.sources != form_.text("sources")) {
      throw stale_form_error("the recipe or the checkout");
    }
    require_secrets(needs, "The run needs this secret.");
    command().is_plan = command().command == "plan-resume";
    command().command = "resume";
    if (command().is_plan) {
      command().add_flag("--dry-run");
    } else if (runs_on_cluster(run_.state)) {
      command().add_flag("--detach");
    }
    if (form_.has("options") && !command().is_plan) {
      add_recorded_options(command());
    }
    for (const char* name : {"retry-failed", "accept-changes", "accept-files", "host-gone"}) {
      add_checkbox(command(), form_, name);
    }
    add_conflict_answers();
    add_session(command(), needs);
    if (form_.has("choice")) {
      add_chosen_answer();
    }
    command().resumed_run = command().is_plan ? "" : run_.id;
  }

  const Site& site_;
  Store& store_;
  const RunView& run_;
  const User& user_;
  const Fields& form_;
  const OfferedAnswers& rejection_;
  Action action_;
};

}  // namespace

Action read_action(const Site& site, Runs& runs, const User& user, const Fields& form) {
  require_permission(user, form.text("action"));
  if (form.text("action") == "run" || form.text("action") == "plan") {
    return read_recipe_action(site, form);
  }
  Action action;
  runs.locked([&] {
    LiveRun& run = runs.updated(form.text("run"));
    action = RunActionReader(site, runs.store(), run.view(runs.store()), user, form, run.rejection)
                 .read();
  });
  return action;
}

}  // namespace runbook::web
