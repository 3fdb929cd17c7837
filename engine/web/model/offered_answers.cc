#include "engine/web/model/offered_answers.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "engine/advice/command_scanner.h"
#include "engine/advice/invocation.h"
#include "engine/advice/plan_answers.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/numbers/hash.h"
#include "engine/journal/stops/open_conflicts.h"

namespace runbook::web {
namespace {

/// The values that an operator must replace before a printed command works. The form has no field
/// for these, because it cannot show which work the typed value would execute.
constexpr std::array<std::string_view, 2> kAnswerPlaceholders{"STEP", "PATTERN"};

std::optional<OfferedAnswer::Options> selectable_options(const CommandLine& command,
                                                         const std::string& run) {
  if (command.command != "resume" || command.run != run || !command.preparation.empty()) {
    return std::nullopt;
  }
  OfferedAnswer::Options options;
  for (const CommandLine::Option& option : command.options) {
    const std::string name(option_name(option));
    if (name == "-p" || name == "-P") {
      continue;  // the form has a field for each secret
    }
    const std::optional<std::string> value = option_value(option);
    if (!value || (option.step.empty() && std::ranges::count(kAnswerPlaceholders, *value) > 0)) {
      return std::nullopt;
    }
    options.emplace_back(name, *value);
  }
  return options;
}

OfferedAnswer offered_answer(const Answer& answer, const std::string& run) {
  if (!answer.command) {
    return {.meaning = answer.meaning};
  }
  const CommandLine command = confirmed(*answer.command, false);
  const bool has_questions = next_question(answer.plan).has_value();
  return {has_questions ? "apply the change, and decide about each step" : answer.meaning,
          line_text(command), selectable_options(command, run)};
}

}  // namespace

std::string OfferedAnswer::id() const {
  return to_hex(sha256(meaning + "\n" + command));
}

bool OfferedAnswer::needs_names() const {
  const Options::value_type rename("--same", kRenamePlaceholder);
  return options && std::ranges::count(*options, rename) > 0;
}

bool OfferedAnswers::has_selectable() const {
  return std::ranges::any_of(answers,
                             [](const OfferedAnswer& one) { return one.options.has_value(); });
}

OfferedAnswers recorded_answers(const RunState& state, const RunFacts& facts) {
  if (state.phase == RunPhase::waiting || !unanswered_conflicts(state).empty()) {
    return {};
  }
  const Decision decision = status_decision(state, facts, true);
  const CommandLine::Options plain = continuation(state, facts.row.id).options;
  OfferedAnswers offered{
      .heading = "Answers", .findings = decision.findings, .is_choice = decision.is_choice};
  bool has_alternative = false;
  for (const Answer& answer : decision.answers) {
    if (!answer.command || has_option(answer.command->options, "--retry-failed") ||
        (answer.is_minor && answer.command->command != "resume")) {
      continue;
    }
    OfferedAnswer& added = offered.answers.emplace_back(offered_answer(answer, facts.row.id));
    if (call_blocking_command(state, answer.command->options) != nullptr) {
      added.options.reset();  // a mark must come first
    }
    has_alternative =
        has_alternative || (added.options && !answer.is_minor && answer.command->options != plain);
  }
  return has_alternative ? offered : OfferedAnswers();
}

Json rejection_json(const Error& error, const std::string& run) {
  const Decision* decision = current_decision(error);
  if (decision == nullptr) {
    return nullptr;
  }
  std::vector<std::string> findings = decision->findings;
  findings.insert(findings.end(), decision->notes.begin(), decision->notes.end());
  for (const Answer& answer : decision->answers) {
    const std::vector<std::string> lines = plan_lines(answer.plan, answer.plan.size());
    findings.insert(findings.end(), lines.begin(), lines.end());
  }
  if (!decision->text.empty()) {
    findings.push_back(sentence_text(decision->text));
  }
  Json answers = Json::array();
  for (const Answer& answer : decision->answers) {
    const OfferedAnswer offered = offered_answer(answer, run);
    answers.push_back({{"meaning", offered.meaning},
                       {"command", offered.command},
                       {"options", offered.options ? Json(*offered.options) : Json()}});
  }
  return {{"heading", code_text(error.code) + ": " + error.message},
          {"findings", findings},
          {"answers", answers},
          {"is_choice", decision->is_choice}};
}

OfferedAnswers read_rejection(const Json& rejection) {
  if (!rejection.is_object()) {
    return {};
  }
  OfferedAnswers offered{.heading = string_field(rejection, "heading"),
                         .findings = rejection.at("findings").get<std::vector<std::string>>(),
                         .is_choice = rejection.at("is_choice").get<bool>()};
  for (const Json& answer : rejection.at("answers")) {
    offered.answers.push_back({string_field(answer, "meaning"), string_field(answer, "command")});
    if (!answer.at("options").is_null()) {
      offered.answers.back().options = answer.at("options").get<OfferedAnswer::Options>();
    }
  }
  return offered;
}

}  // namespace runbook::web
