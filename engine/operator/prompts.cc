#include "engine/operator/prompts.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/advice/suggested_commands.h"
#include "engine/base/command_text.h"
#include "engine/base/duration.h"
#include "engine/base/formats/decoded_result.h"
#include "engine/base/text/markdown_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/value_outline.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/rewind.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/earlier_decisions.h"
#include "engine/operator/typed_answer.h"
#include "engine/recipe/parameter_messages.h"

namespace runbook {
namespace {

std::string expiry(const Question& question, Timestamp now) {
  return question.asked.expires == 0
             ? std::string()
             : fmt::format(
                   "; expires in {}",
                   format_duration(std::chrono::milliseconds(question.asked.expires - now)));
}

void add_text(std::vector<std::string>& lines, const std::string& text) {
  const std::string plain = plain_text(text);
  for (std::size_t begin = 0; begin < plain.size();) {
    const std::size_t end = std::min(plain.find('\n', begin), plain.size());
    lines.push_back("  " + plain.substr(begin, end - begin));
    begin = end + 1;
  }
}

/// Who is waited for, the text, and what is shown.
std::vector<std::string> described(const StepState& step, const Question& question, Timestamp now) {
  std::vector<std::string> lines = {fmt::format("{} is waiting for {}{}", step.path,
                                                step.waiting_for.text(), expiry(question, now))};
  add_text(lines, markdown_as_text(question.asked.text));
  for (const std::string& line : value_outline(question.asked.shown)) {
    lines.push_back("  " + line);
  }
  for (const std::string& line : earlier_decision_lines(question)) {
    lines.push_back("  " + line);
  }
  return lines;
}

bool has_open_resource(const RunState& state, const std::string& step) {
  for (const CallState* call : state.open_calls_of(step)) {
    if (!call->resource.empty()) {
      return true;
    }
  }
  return false;
}

/// "--approve STEP" or "--answer STEP.field=value", once for each field.
std::string flags_for(const std::string& step, const Question& question) {
  std::string flags;
  for (const Parameter& field : question_fields(question)) {
    flags += fmt::format("{}--answer {}", flags.empty() ? "" : " ",
                         shell_word(fmt::format("{}.{}=VALUE", step, field.name)));
  }
  return question.asked.fields.is_null() ? "--approve " + shell_word(step) : flags;
}

std::string command_for(const std::string& run, const std::string& step, const Question& question) {
  if (question.asked.fields.is_null()) {
    return command_text("approve", {run, step});
  }
  std::vector<std::string> words = {run, step};
  for (const Parameter& field : question_fields(question)) {
    words.push_back(field.name + "=VALUE");
  }
  return command_text("answer", words);
}

/// No other prompt offers this key, and no word contains it.
Prompt::Choice run_all_choice() {
  return choice_of(PromptKey::all, "run everything that remains; gates still ask");
}

}  // namespace

Prompt verdict_prompt(const StepState& step, const Question& question, Timestamp now) {
  Prompt prompt;
  prompt.step = step.path;
  prompt.lines = described(step, question, now);
  const bool manual = step.kind == Kind::manual;
  prompt.choices = {
      choice_of(PromptKey::approve, "the run continues", manual ? "[a] it is done" : ""),
      choice_of(PromptKey::deny, "the step fails; you are asked again on resume",
                manual ? "[d] it cannot be done" : ""),
      choice_of(PromptKey::leave, "the question stays open; others can answer it")};
  prompt.choices.front().is_yes = true;
  return prompt;
}

Prompt field_prompt(const StepState& step, const Question& question, const Parameter& field,
                    bool first, Timestamp now) {
  Prompt prompt;
  prompt.step = step.path;
  if (first) {
    prompt.lines = described(step, question, now);
  }
  if (!field.help.empty()) {
    prompt.lines.push_back("  " + field.help);
  }
  prompt.label = field_label(field);
  prompt.secret = field.type == ParameterType::secret;
  return prompt;
}

Prompt comment_prompt(const std::string& step) {
  Prompt prompt;
  prompt.step = step;
  prompt.label = "reason (optional)";
  return prompt;
}

Prompt attempt_prompt(const std::string& step, Kind kind, const StepState* before) {
  Prompt prompt;
  prompt.step = step;
  std::string history;
  if (before != nullptr && before->attempts > 0) {
    history = fmt::format("; attempt {}, previous attempt: {}", before->attempts + 1,
                          state_name(before->state));
  }
  prompt.lines = {fmt::format("next: {} ({}{})", step, kind_name(kind), history)};
  prompt.choices = {choice_of(PromptKey::yes, "run this step"),
                    choice_of(PromptKey::skip, "skip this step permanently; its result is nil"),
                    run_all_choice(), choice_of(PromptKey::quit, "stop here; the state is saved")};
  return prompt;
}

Prompt call_prompt(const std::string& step, const std::string& description) {
  Prompt prompt;
  prompt.step = step;
  prompt.lines = {fmt::format("next call in {}:", step)};
  add_text(prompt.lines, description);
  prompt.choices = {
      choice_of(PromptKey::yes, "make this call"),
      choice_of(PromptKey::this_step, "make this call and the remaining calls of this step"),
      choice_of(PromptKey::only_steps, "make this call, and from now on ask only before steps"),
      run_all_choice(), choice_of(PromptKey::quit, "stop before this call; the state is saved")};
  return prompt;
}

Prompt unknown_prompt(const StepState& step, const RunState& state, const std::string& evidence) {
  Prompt prompt;
  prompt.step = step.path;
  prompt.lines = {fmt::format("the outcome of {} is unknown", step.path)};
  for (const CallState* call : state.open_calls_of(step.path)) {
    const std::string description = call_description(*call);
    prompt.lines.push_back("  intended  " + (description.empty() ? call->primitive : description));
    prompt.lines.push_back(fmt::format("  started   {}, attempt {}",
                                       format_timestamp(call->begun_time), call->attempt));
  }
  prompt.lines.push_back("  evidence  " + one_line(evidence, 2000));
  const std::string repeated = finished_call_names(
      calls_among(repeated_by_rewind(state, step.path, forgotten_by_rerun(state, step.path)),
                  EffectSource::finished_call));
  const std::string settled =
      has_open_resource(state, step.path) ? "; open calls are resolved first" : "";
  if (!state.open_calls_of(step.path).empty()) {
    prompt.choices = {
        choice_of(PromptKey::yes, "or you have finished it by hand: the step continues",
                  "[y]es, it finished"),
        choice_of(PromptKey::no,
                  "repeat this call, with any part that it did; keep the step's progress",
                  "[n]o, or only partly")};
    if (has_unfinished_call(step)) {
      prompt.choices.erase(prompt.choices.begin());
    }
  }
  const std::vector<Prompt::Choice> whole = {
      choice_of(PromptKey::rerun,
                "discard the whole step's progress, and " +
                    (repeated.empty() ? "start it over" : "also repeat " + repeated) + settled),
      choice_of(PromptKey::mark_done, "mark the whole step done, enter its result and continue"),
      choice_of(PromptKey::mark_failed, "mark the step failed; the recipe receives the error"),
      choice_of(PromptKey::leave, "decide later with runbook mark, or start from an earlier step")};
  prompt.choices.insert(prompt.choices.end(), whole.begin(), whole.end());
  return prompt;
}

Prompt result_prompt(const RunState& state, const std::string& step, bool is_of_call) {
  const auto decodes = [](const CallState* call) {
    return lacks_decoded_value(call->arguments, Json());
  };
  Prompt prompt;
  prompt.step = step;
  if (is_of_call && std::ranges::any_of(state.open_calls_of(step), decodes)) {
    prompt.lines = {fmt::format("The recipe decodes this command's output. Enter it as {}.",
                                kDecodedResultForm)};
  }
  prompt.label = "result as JSON (leave empty for nil)";
  return prompt;
}

Error input_needed(const RunState& state, const std::string& run, Timestamp now) {
  std::string message;
  std::string flags;
  std::string hint;
  bool needs_second_person = false;
  Json open = Json::array();
  for (const StepState& step : state.steps) {
    const auto found = state.questions.find(step.path);
    if (step.state != State::waiting || found == state.questions.end() ||
        !found->second.is_open(now)) {
      continue;
    }
    message += fmt::format("{}{} is waiting for {}", message.empty() ? "" : "; ", step.path,
                           step.waiting_for.text());
    flags += " " + flags_for(step.path, found->second);
    if (found->second.asked.excludes_starter()) {
      needs_second_person = true;
      hint += fmt::format("someone other than {} must run: ", state.created.user);
    }
    hint += command_for(run, step.path, found->second) + ", then ";
    open.push_back({{"step", step.path},
                    {"kind", kind_name(step.kind)},
                    {"flags", flags_for(step.path, found->second)}});
  }
  const std::string resume = line_text(recorded_resume(state, run, {}));
  Error error(Code::input_needed, message,
              fmt::format("{0}{1}; or in one command: {1}{2}", hint, resume, flags),
              Json{{"questions", open}});
  if (runs_on_cluster(state)) {
    error.hint = hint + "a new job continues the run";
  } else if (needs_second_person) {
    error.hint = hint + resume;
  }
  error.path = open.empty() ? std::string() : open.front()["step"].get<std::string>();
  return error.with_effect(EffectDone::none);
}

}  // namespace runbook
