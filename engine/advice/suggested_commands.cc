#include "engine/advice/suggested_commands.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/advice/command_scanner.h"
#include "engine/advice/invocation.h"
#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/pending_until.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/journal/waits/suspended_waits.h"

namespace runbook {
namespace {

/// `is_unnamed`: the command would select the latest run.
Sentence shown_mention(CommandLine command, bool is_unnamed, const SuggestionContext& context) {
  // Only -p means the same to every command.
  const bool continues = is_unnamed && command.command == "resume" &&
                         (command.options.empty() || option_name(command.options[0]) == "-p");
  if (continues && context.continuation == Continuation::repeat_command) {
    return (command.options.empty() ? "repeat the command" : "repeat the command with ") +
           options_text(command.options);
  }
  if (continues && context.continuation == Continuation::undo) {
    command.command = "undo";
  }
  if (is_unnamed) {
    command.run = context.run;
  }
  return Sentence(shown_command(std::move(command), context));
}

/// Returns whether a rewind has discarded the step, or what the latest session did inside it.
bool is_rewound(const RunState& state, const std::string& path) {
  return std::ranges::any_of(state.steps, [&](const StepState& step) {
    return step.state == State::pending && !step.is_moved && is_under(step.path, path) &&
           (step.path == path || step.session == state.sessions);
  });
}

/// Returns the pending --until, or the one whose step a rewind has discarded since.
std::string suggested_until(const RunState& state) {
  if (state.cancel || is_submitted(state)) {
    return {};  // a resume without options keeps all those of the job
  }
  if (std::string pending = pending_until(state); !pending.empty()) {
    return pending;
  }
  std::string until = recorded_until(state);
  return !until.empty() && is_rewound(state, until) ? until : std::string();
}

/// A session that only stopped for an answer has not used its --cancel-on-failure yet. A resume
/// without options keeps all those of a submitted job.
bool keeps_cancel_on_failure(const RunState& state) {
  const Json& options = state.session.options;
  return state.phase == RunPhase::waiting && !is_submitted(state) && !state.cancel &&
         suspended_waits(state).empty() && options.is_object() &&
         options.value("cancel_on_failure", false);
}

}  // namespace

CommandLine with_kept_options(CommandLine command, const SuggestionContext& context) {
  return complete(std::move(command), {.run = context.run, .options = context.kept});
}

CommandLine with_shown_steps(CommandLine command, const RunState& state) {
  command.step = typed_step(state, command.step);
  for (CommandLine::Option& option : command.options) {
    option.step = typed_step(state, option.step);
  }
  return command;
}

CommandLine shown_command(CommandLine command, const SuggestionContext& context) {
  if (command.command == "run" && !command.run.empty()) {
    command.preparation =
        line_text(shown_command({"cancel", std::exchange(command.run, {})}, context));
  }
  command = with_kept_options(std::move(command), context);
  const std::string name = command.command.substr(0, command.command.find(' '));
  if (std::ranges::count(context.state_commands, name) > 0 &&
      !has_option(command.options, "--state")) {
    command.command += " --state " + shell_word(context.state);
  }
  if (context.is_verbose && !has_option(command.options, "-v")) {
    if (name == "run") {  // it precedes the recipe
      command.command += " -v";
    } else if (name == "resume" || name == "undo" || name == "cancel") {
      command.options.insert(command.options.begin(), {"-v"});
    }
  }
  return command;
}

Sentence shown_sentence(const Sentence& sentence, const SuggestionContext& context) {
  Sentence shown;
  for (const Sentence::Part& part : sentence.parts) {
    if (const auto* command = std::get_if<CommandLine>(&part)) {
      const bool is_unnamed =
          command->run.empty() && command->words.empty() && selects_latest_run(command->command);
      shown += shown_mention(*command, is_unnamed, context);
    } else if (const auto* foreign = std::get_if<ForeignText>(&part)) {
      shown.append(ForeignText{render_suggestions(foreign->text, context)});
    } else {
      shown.append(part);
    }
  }
  return shown;
}

void complete_hint(Error& error, const SuggestionContext& context) {
  const Decision* current = current_decision(error);
  if (current == nullptr && !has_default_hint(error)) {
    error.hint = render_suggestions(error.hint, context);
    return;
  }
  Decision advice = current != nullptr ? *current : Decision{.text = hint_sentence(error)};
  advice.text = shown_sentence(advice.text, context);
  for (Answer& answer : advice.answers) {
    if (answer.command) {
      answer.command = shown_command(*answer.command, context);
    }
  }
  set_decision(error, std::move(advice));
}

std::string StateOption::line(const CommandLine& command) const {
  return line_text(shown_command(command, context_));
}

std::string StateOption::text(const Sentence& sentence) const {
  return sentence_text(shown(sentence));
}

Error StateOption::completed(Error error) const {
  complete_hint(error, context_);
  return error;
}

std::string render_suggestions(std::string_view text, const SuggestionContext& context) {
  std::string prose;
  bool follows_new_run = false;  // @last then refers to that run
  while (std::optional<CommandLine> found = take_command(text, prose)) {
    const bool is_unnamed = lacks_run(*found, text, context.run);
    if (!context.run.empty() && found->run == "@last" && !follows_new_run) {
      found->run = context.run;
    }
    follows_new_run = follows_new_run || found->command == "run";
    prose += sentence_text(shown_mention(*found, is_unnamed, context));
  }
  return prose;
}

SuggestionContext kept_options(const RunState& state, const std::string& run) {
  SuggestionContext context{.run = run};
  if (std::string until = suggested_until(state); !until.empty()) {
    context.kept.push_back({"--until", std::move(until)});
  }
  if (!state.created.mocked.is_null()) {
    context.kept.push_back({"--mocks"});
  }
  return context;
}

CommandLine recorded_resume(const RunState& state, const std::string& run,
                            CommandLine::Options own) {
  return with_kept_options({"resume", run, std::move(own)}, kept_options(state, run));
}

CommandLine continuation(const RunState& state, const std::string& run) {
  const bool undoes = is_undo_submitted(state) || is_being_undone(state);
  CommandLine command =
      with_kept_options({undoes ? "undo" : "resume", run}, kept_options(state, run));
  if (!undoes && keeps_cancel_on_failure(state)) {
    command.options.push_back({"--cancel-on-failure"});
  }
  return command;
}

}  // namespace runbook
