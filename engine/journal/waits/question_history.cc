#include "engine/journal/waits/question_history.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/path.h"
#include "engine/journal/locations/path_prefixes.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/session_context.h"

namespace runbook {
namespace {

void note_input_of_all_questions(RunState& state, const Event& event) {
  for (auto& entry : state.questions) {
    entry.second.inputs_changed = event.sequence;
  }
}

/// Returns the step with this path, or the first step of the group or loop; null if there is none.
const StepState* first_step_at(const RunState& state, std::string_view path) {
  if (const StepState* step = state.find_step(path)) {
    return step;
  }
  const auto first = std::ranges::find_if(
      state.steps, [path](const StepState& step) { return is_under(step.path, path); });
  return first == state.steps.end() ? nullptr : &*first;
}

/// A path that has moved with the project is unchanged, and so is the default of a new parameter.
bool has_other_parameter_values(const RunState& state, const SessionContext& before,
                                const SessionContext::Parameters& now, const std::string& root) {
  std::vector<PrefixChange> moves = {{state.created.root, root}};
  for (const SessionPlace& place : state.places) {
    moves.push_back({place.root, root});
  }
  std::erase_if(moves, [](const PrefixChange& move) { return move.from.empty(); });
  return std::ranges::any_of(now, [&](const auto& entry) {
    const auto& [name, parameter] = entry;
    const bool is_in_context = before.parameters && before.parameters->contains(name);
    if (!is_in_context && !state.created.parameters.contains(name)) {
      return !parameter.value.is_null() && parameter.source != "default";
    }
    const Json& earlier =
        is_in_context ? before.parameters->at(name).value : state.created.parameters.at(name);
    return earlier != parameter.value &&
           replace_directories(earlier, moves) != replace_directories(parameter.value, moves);
  });
}

void note_decision(RunState& state, const Event& event, const std::string& verdict,
                   const std::string& actor, const std::string& comment) {
  if (const auto found = state.questions.find(event.step); found != state.questions.end()) {
    Question& question = found->second;
    question.decisions.push_back(
        {verdict, actor, comment, event.time, question.asked.text, question.asked.shown});
  }
}

/// A replaced result concerns the questions that were asked after its step began.
void note_replaced_result(RunState& state, const Event& event, std::string_view path) {
  const StepState* step = first_step_at(state, path);
  if (step == nullptr) {
    return;
  }
  // A step that was skipped in advance has no start.
  const Sequence position = step->first_started != 0 ? step->first_started : step->finished;
  for (auto& [asking, question] : state.questions) {
    if (asking != path && position < question.opened) {
      question.inputs_changed = event.sequence;
    }
  }
}

/// The steps after a reopened question keep their results, unless a rewind forgets them too.
void note_former_results(RunState& state, const event::RunRewound& rewound) {
  for (const std::string& path : rewound.forgotten) {
    const auto question = state.questions.find(path);
    const StepState* step = state.find_step(path);
    if (question == state.questions.end() || step == nullptr) {
      continue;
    }
    if (rewound.kind == "question") {
      question->second.former_result = step->value;
    } else if (rewound.kind == "rewind") {
      question->second.former_result.reset();
    }
  }
}

void note_session_inputs(RunState& state, const Event& event,
                         const event::SessionStarted& started) {
  const SessionContext before = recorded_context(state).value_or(SessionContext());
  const SessionContext now = recorded_context(started, state.created).value_or(SessionContext());
  const std::string root(string_field(started.options, "root"));
  if ((now.parameters && has_other_parameter_values(state, before, *now.parameters,
                                                    root.empty() ? state.created.root : root)) ||
      (before.variables && now.variables && before.variables != now.variables)) {
    note_input_of_all_questions(state, event);
  }
}

/// Notes an edit, --retry-failed or --may-change.
void note_recorded_input(RunState& state, const Event& event,
                         const event::ValueRecorded& recorded) {
  if (records::kSource.matches(recorded) && records::kSource.exists(state, recorded.key)) {
    for (auto& entry : state.questions) {
      if (entry.second.follows_edits) {
        entry.second.inputs_changed = event.sequence;
      }
    }
  } else if (records::kTolerated.matches(recorded) && recorded.value == 0) {
    note_replaced_result(state, event, event.step);
  } else if (records::kMayChange.matches(recorded) &&
             !state.created.secrets.contains(recorded.key) &&
             !records::kSecretFingerprint.exists(state, recorded.key)) {
    note_input_of_all_questions(state, event);  // the context lacks a called recipe's parameters
  }
}

}  // namespace

const Question* latest_question(const RunState& state, std::string_view path) {
  for (const auto* questions : {&state.questions, &state.forgotten_questions}) {
    if (const auto found = questions->find(path); found != questions->end()) {
      return &found->second;
    }
  }
  return nullptr;
}

void note_question(RunState& state, const Event& event, event::GateOpened asked) {
  Question question{.asked = std::move(asked)};
  question.opened = event.sequence;
  question.opened_time = event.time;
  if (const Question* earlier = latest_question(state, event.step)) {
    question.decisions = earlier->decisions;
    question.former_result = earlier->former_result;
  }
  // Reworded instructions must not repeat a manual task. A session without a context was run by
  // an older program, whose shipped recipes have other texts.
  const StepState* step = state.find_step(event.step);
  question.follows_edits =
      step != nullptr && step->kind == Kind::gate && recorded_context(state).has_value();
  state.forgotten_questions.erase(event.step);
  state.questions.insert_or_assign(event.step, std::move(question));
}

void fold_question_history(RunState& state, const Event& event) {
  if (state.questions.empty()) {
    return;
  }
  if (const auto* answer = std::get_if<event::AnswerRecorded>(&event.payload)) {
    note_decision(state, event, answer->verdict, answer->actor, answer->comment);
  } else if (const auto* skipped = std::get_if<event::StepSkipped>(&event.payload)) {
    note_decision(state, event, "skipped", skipped->actor, skipped->reason);
    note_replaced_result(state, event, event.step);
  } else if (const auto* marked = std::get_if<event::StepMarked>(&event.payload);
             marked != nullptr && marked->renamed_from.empty()) {
    note_decision(state, event, marked->state == State::ok ? "marked done" : "marked failed",
                  marked->actor, marked->reason);
    note_replaced_result(state, event, event.step);
  } else if (const auto* rewound = std::get_if<event::RunRewound>(&event.payload)) {
    note_former_results(state, *rewound);
    note_replaced_result(state, event, rewound->to);
  } else if (const auto* started = std::get_if<event::SessionStarted>(&event.payload)) {
    note_session_inputs(state, event, *started);
  } else if (const auto* recorded = std::get_if<event::ValueRecorded>(&event.payload)) {
    note_recorded_input(state, event, *recorded);
  }
}

}  // namespace runbook
