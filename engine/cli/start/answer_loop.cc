#include "engine/cli/start/answer_loop.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "engine/advice/plan_answers.h"
#include "engine/base/advice_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/terminal.h"
#include "engine/operator/plan_prompt.h"
#include "engine/resume/parameters/changed_parameters.h"
#include "engine/session/chosen_answer.h"
#include "engine/session/held_runs.h"
#include "engine/session/run_reporter.h"
#include "engine/session/stale_view.h"
#include "engine/view/errors/decision_cards.h"
#include "engine/view/formats/quiet.h"

namespace runbook {
namespace {

bool offers_keys(const Context& context, const std::optional<Error>& stop) {
  const Decision* decision = stop && can_ask(context.arguments) ? current_decision(*stop) : nullptr;
  return decision != nullptr && std::ranges::any_of(decision->answers, [](const Answer& answer) {
           return answer.key || !answer.plan.empty();
         });
}

Style question_style(const Context& context) {
  Style style = screen_style(context.arguments, output_format(context.arguments, true));
  style.width = context.err.size().columns;
  return style;
}

/// Returns `leave` at the end of the input.
PromptKey read_choice(Context& context, std::vector<Prompt::Choice> choices) {
  std::size_t margin = 0;
  for (const Prompt::Choice& choice : choices) {
    margin = std::max(margin, choice.word.size() + 4);
  }
  const std::size_t columns = context.err.size().columns;
  const std::string line_break = "\n" + std::string(margin, ' ');
  for (Prompt::Choice& choice : choices) {
    const auto lines = wrapped(choice.meaning, columns > margin ? columns - margin - 1 : 0);
    choice.meaning = fmt::format("{}", fmt::join(lines, line_break));
  }
  Prompt prompt;
  prompt.choices = std::move(choices);
  QuestionObserver observer(context);
  RunReporter reporter(observer);
  const std::optional<std::string> key = ask_before_session(reporter, std::move(prompt));
  return key ? static_cast<PromptKey>(key->front()) : PromptKey::leave;
}

/// Of the answers without a key, a prompt shows those that apply a change after a manual step.
bool is_shown_at_prompt(const CommandLine& command) {
  return command.command == "mark" ||
         (command.command == "resume" &&
          (has_option(command.options, "--from") || !command.preparation.empty()));
}

PromptKey ask_for_key(Context& context, const Error& stop, const std::string& question) {
  context.err.write(stop_findings(stop, question_style(context), question));
  std::vector<Prompt::Choice> choices;
  for (const Answer& answer : stop.decision->answers) {
    const std::optional<CommandLine>& command = answer.command;
    if (answer.key) {
      choices.push_back(choice_of(*answer.key, answer.meaning));
      choices.back().is_yes = answer.key == PromptKey::resume;
    } else if (command && is_shown_at_prompt(*command)) {
      context.err.write(
          screen_paragraph(context, "Or leave, and run this command; " + answer.meaning + ":") +
          "  " + plain_text(context.state_option.line(*command)) + "\n");
    }
  }
  choices.push_back(choice_of(PromptKey::leave, "prints the commands, to decide later"));
  return read_choice(context, std::move(choices));
}

/// Asks about each undecided entry of the answer's plan. Returns false if one is left open.
bool ask_about_plan(Context& context, const Error& stop, const std::string& question,
                    Answer& answer) {
  context.err.write(stop_findings(stop, question_style(context), question));
  QuestionObserver observer(context);
  RunReporter reporter(observer);
  while (const std::optional<std::size_t> position = next_question(answer.plan)) {
    const auto reply = ask_before_session(reporter, plan_prompt(answer.plan[*position]));
    if (!apply_plan_reply(answer.plan, *position, reply)) {
      return false;
    }
  }
  return true;
}

/// Returns false if the operator leaves. REQUIRES: the command holds the run.
bool ask_and_apply(Context& context, const Error& stop, const std::string& question,
                   RunOptions& options) {
  for (Answer answer : stop.decision->answers) {
    if (next_question(answer.plan)) {
      const bool is_answered = ask_about_plan(context, stop, question, answer);
      if (is_answered) {
        apply_answer(options, answer);
      }
      return is_answered;
    }
  }
  const PromptKey key = ask_for_key(context, stop, question);
  std::optional<Answer> chosen;
  for (const Answer& answer : stop.decision->answers) {
    if (answer.key == key) {
      chosen = answer;
    }
  }
  if (chosen) {
    apply_answer(options, *chosen);
  }
  return chosen.has_value();
}

}  // namespace

bool resolve_finding(Context& context, RunOptions& options,
                     const std::function<ResumeFinding()>& check) {
  ResumeFinding finding = check();
  if (offers_keys(context, finding.stop) && !is_run_held(options)) {
    options.held_runs->hold(options.run);
    finding = check();  // the run may have changed before it was locked
  }
  if (!finding.note.empty()) {
    context.err.write(plain_text(finding.note) + "\n");
  }
  if (!finding.stop) {
    return false;
  }
  if (!offers_keys(context, finding.stop) ||
      !ask_and_apply(context, *finding.stop, finding.question, options)) {
    throw Error(*finding.stop);
  }
  return true;
}

RunReport answer_rejections(Context& context, Store& store, RunOptions& options,
                            const SessionStarter& start) {
  const OutputFormat format = output_format(context.arguments, true);
  const auto asks = [&](const RunReport& report) {
    return offers_keys(context, report.error) && report.error->detail.contains("head") &&
           format != OutputFormat::json && format != OutputFormat::quiet;
  };
  for (;;) {
    RunReport report = start(asks);
    if (!report.error || !asks(report)) {
      return report;
    }
    const Error& stop = *report.error;
    options.held_runs->hold(options.run);  // the rejected session has released the lock
    require_head(store, options.run, stop.detail.at("head").get<Sequence>());
    if (const Answer* implied = implied_answer(stop, options)) {
      apply_answer(options, *implied);
    } else if (!ask_and_apply(context, stop, "Continue with the new value?", options)) {
      options.held_runs->release_all();
      context.err.write(
          rejection_card(stop, question_style(context), context.state_option, true, false));
      return report;
    }
  }
}

QuestionObserver::QuestionObserver(Context& context)
    : view_(make_quiet_view({.out = context.out,
                             .err = context.err,
                             .log_file = {},
                             .can_ask = runbook::can_ask(context.arguments)})) {}

Task<std::optional<std::string>> QuestionObserver::ask(Loop& loop, Prompt prompt,
                                                       CancelPtr cancel) {
  return view_->ask(loop, std::move(prompt), std::move(cancel));
}

}  // namespace runbook
