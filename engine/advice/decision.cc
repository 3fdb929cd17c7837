#include "engine/advice/decision.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "engine/advice/conflict_answers.h"
#include "engine/advice/correction_plan.h"
#include "engine/advice/decision_commands.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/offered_commands.h"
#include "engine/advice/plan_answers.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"

namespace runbook {
namespace {

/// By answer_name().
constexpr std::array<std::pair<std::string_view, PromptKey>, 6> kConflictKeys{
    {{"--reuse", PromptKey::reuse},
     {"--repeat", PromptKey::repeat},
     {"--new", PromptKey::new_call},
     {"--rerun", PromptKey::rerun},
     {"--from", PromptKey::from},
     {"rewind", PromptKey::rewind}}};

Answer plain_answer(const RankedAnswer& ranked) {
  return {.meaning = ranked.shown_meaning(),
          .command = ranked.line(),
          .is_recommended = ranked.is_recommended,
          .repeats_calls = ranked.repeats_calls,
          .repeats_failed_command = ranked.repeats_failed_command,
          .plan = ranked.plan};
}

Decision plain_decision(const RankedAnswers& ranked) {
  Decision decision{.is_choice = must_choose(ranked)};
  std::ranges::transform(ranked, std::back_inserter(decision.answers), plain_answer);
  return decision;
}

/// Marks the answers that a report omits.
Decision reported_decision(const RankedAnswers& ranked) {
  const RankedAnswers printed = printed_steps(ranked);
  Decision decision = plain_decision(ranked);
  for (std::size_t i = 0; i < ranked.size(); ++i) {
    decision.answers[i].is_minor = std::ranges::none_of(
        printed, [&](const RankedAnswer& one) { return one.is_same_command(ranked[i]); });
  }
  return decision;
}

/// Returns nothing if no single `resume` gives the answer, or an earlier answer has the key.
std::optional<PromptKey> free_key(const RunState& state, const RankedAnswer& ranked,
                                  const Decision& decision) {
  if (answer_options(state, ranked).empty()) {
    return std::nullopt;
  }
  for (const auto& [name, key] : kConflictKeys) {
    if (name == answer_name(ranked) &&
        std::ranges::count(decision.answers, std::optional(key), &Answer::key) == 0) {
      return key;
    }
  }
  return std::nullopt;
}

RankedAnswers answers_of_phase(const RunState& state, const DecisionFacts& facts) {
  using Obstacle = DecisionFacts::Obstacle;
  if (facts.obstacle == Obstacle::lost_events) {
    return steps_for_lost_events(facts.run);
  }
  if (facts.obstacle != Obstacle::none) {
    return steps_for_submitted(state, facts.run, facts.obstacle == Obstacle::ended_job);
  }
  // The run may have been cancelled or marked since the conflicts were read.
  return facts.conflicts.empty() || unanswered_conflicts(state).empty()
             ? next_steps(state, facts.run, facts.phase, facts.now)
             : steps_for_conflicts(state, facts.run, facts.conflicts);
}

RankedAnswer ranked_command(const CommandLine& command) {
  return {.command = command.command,
          .run = command.run,
          .step = command.step,
          .options = command.options};
}

}  // namespace

Decision decision_of(const RunState& state, const DecisionFacts& facts) {
  RankedAnswers ranked = answers_of_phase(state, facts);
  ranked = facts.is_for_scripts
               ? unattended_steps(state, std::move(ranked))
               : offered_steps(state, facts.run, std::move(ranked), !facts.can_ask);
  const bool is_choice = must_choose(ranked);
  // The first command looks like a default, and no mark is safe without a check.
  if (facts.inspection && is_choice && ranked.front().command == "mark") {
    ranked.insert(ranked.begin(), ranked_command(*facts.inspection))->meaning =
        "check this and the affected system first: a wrong mark repeats or omits work";
  }
  if (facts.shows_state && !ranked.empty() && ranked.front().command == "status") {
    ranked.erase(ranked.begin());
  }
  if (!facts.is_own || facts.obstacle == DecisionFacts::Obstacle::lost_events) {
    std::erase_if(ranked, [](const RankedAnswer& one) { return one.command == "run"; });
  }
  Decision decision = reported_decision(ranked);
  decision.is_choice = is_choice;
  return decision;
}

Decision decision_of(const RunState& state, const std::string& run, const ReplayConflict& conflict,
                     const CommandLine::Options& kept) {
  RankedAnswers ranked = conflict_answers(state, run, conflict);
  Decision decision{.is_choice = must_choose(ranked)};
  add_marks_of_blocking_call(ranked, state);
  const SuggestionContext context = kept_options(state, run);
  for (const RankedAnswer& one : ranked) {
    Answer answer = plain_answer(one);
    answer.key = free_key(state, one, decision);
    if (answer.key) {
      RankedAnswer resume = RankedAnswer{continuation(state, run).command, run}.with(kept).with(
          answer_options(state, one));
      if (resume.has("--from") || (one.has("--rerun") && conflict.row().is_about_finished_work)) {
        // A gate that asks again shows other values.
        resume.options = Invocation{.options = resume.options}.without("--approve").options;
      }
      answer.meaning = one.answer_meaning();
      answer.command = resume.line();
    }
    answer.command = with_kept_options(chosen_command(answer), context);
    decision.answers.push_back(std::move(answer));
  }
  return decision;
}

Decision decision_after_repair(const RunState& state, const std::string& run) {
  return reported_decision(steps_after_repair(state, run));
}

Decision decision_at_conflict(const RunState& state, const ReplayConflict& conflict,
                              const CommandLine& resume,
                              const CommandLine::Options& rerun_options) {
  const RankedAnswer rerun = RankedAnswer{resume.command, resume.run}.with(rerun_options);
  return plain_decision(
      unattended_steps(state, answer_commands(state, {conflict}, ranked_command(resume), rerun)));
}

Decision decision_in_plan(const RunState& state, const ReplayConflict& conflict,
                          const Invocation& typed) {
  const RankedAnswer plan = ranked_command(repeated_command(typed));
  RankedAnswers ranked = answer_commands(state, {conflict}, plan, plan);
  for (RankedAnswer& one : ranked) {
    if (one.command == "rewind") {
      const CommandLine preview = complete(one.line(), typed, CommandUse::repeat);
      one.command = preview.command;
      one.options = preview.options;
    }
  }
  return plain_decision(ranked);
}

Answer answer_for_changed_value(const RunState& outdated, const Invocation& invocation) {
  Answer answer = plain_answer(plan_answer({"resume", invocation.run}, correction_plan(outdated)));
  answer.command = complete(answer.command.value(), invocation, CommandUse::repeat);
  return answer;
}

CommandLine chosen_command(const Answer& answer) {
  CommandLine command = answer.command.value();
  if (has_option(command.options, "--from")) {
    command.options = with_confirmation(std::move(command.options));
  }
  return command;
}

CommandLine::Options answering_options(const Answer& answer) {
  CommandLine::Options options =
      answer.key ? answer.command.value().options : CommandLine::Options();
  std::erase_if(options, [](const CommandLine::Option& option) {
    return std::ranges::none_of(kConflictKeys,
                                [&option](const auto& row) { return row.first == option.flag; });
  });
  return options;
}

std::string_view answer_id(const Answer& answer) {
  for (const auto& [name, key] : kConflictKeys) {
    if (answer.key == key) {
      return name;
    }
  }
  return {};
}

std::vector<CommandLine> safe_commands(const Decision& decision) {
  std::vector<CommandLine> commands;
  for (const Answer& answer : decision.answers) {
    if (!answer.command || answer.repeats_calls) {
      continue;
    }
    if (next_question(answer.plan)) {
      commands.push_back({"status", answer.command->run});
      continue;
    }
    CommandLine& command = commands.emplace_back(*answer.command);
    if (std::exchange(command.needs_confirmation, false)) {
      std::erase(command.options, CommandLine::Option{"--yes"});
    }
  }
  return commands;
}

}  // namespace runbook
