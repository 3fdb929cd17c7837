#include "engine/view/run_json.h"

#include <array>
#include <cstddef>

#include "engine/advice/next_commands.h"
#include "engine/advice/run_warnings.h"
#include "engine/base/ci_job.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/stops/other_commit.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/journal/waits/suspended_waits.h"

namespace runbook {

namespace {

constexpr int kVersion = 1;

OrderedJson time_or_null(Timestamp time) {
  return time == 0 ? OrderedJson(nullptr) : OrderedJson(format_timestamp(time));
}

bool is_error_state(State state) {
  return state == State::failed || state == State::cancelled || state == State::unknown ||
         state == State::interrupted;
}

OrderedJson error_json(const RawJson& value) {
  const Json error = value.parse();
  OrderedJson json;
  for (const char* key : {"code", "message", "hint"}) {
    const Json text = error.is_object() ? error.value(key, Json("")) : Json("");
    json[key] = text.is_string() ? text.get<std::string>() : value_text(text);
  }
  return json;
}

OrderedJson step_json(const StepState& step, bool driven, Timestamp now) {
  const State state = step_state_now(step, driven);
  const bool going = state == State::running || state == State::waiting;
  const Timestamp end = step.finished_time != 0 ? step.finished_time : now;
  OrderedJson json;
  json["path"] = step.path;
  json["state"] = state_name(state);
  json["kind"] = kind_name(step.kind);
  json["attempts"] = step.attempts;
  const bool timed = step.started_time != 0 && (going || step.finished_time != 0);
  json["ms"] = timed ? OrderedJson(end - step.started_time) : OrderedJson(nullptr);
  const bool failed = is_error_state(state) && !step.value.empty();
  json["result"] =
      failed || step.value.empty() ? OrderedJson(nullptr) : OrderedJson(step.value.parse());
  json["error"] = failed ? error_json(step.value) : OrderedJson(nullptr);
  return json;
}

OrderedJson text_or_null(const std::string& text) {
  return text.empty() ? OrderedJson(nullptr) : OrderedJson(text);
}

OrderedJson open_call_json(const CallState& call) {
  OrderedJson json;
  json["step"] = call.step;
  json["primitive"] = call.primitive;
  json["resource"] = text_or_null(call.resource);
  json["since"] = time_or_null(call.begun_time);
  const std::string text = intent_text(call);
  json["text"] = text.empty() ? arguments_text(call) : text;
  json["arguments"] = OrderedJson(call.arguments);
  json["intent"] = call.intents.empty() ? OrderedJson(nullptr) : OrderedJson(call.intents.back());
  return json;
}

OrderedJson approvals_json(const RunState& state) {
  OrderedJson list = OrderedJson::array();
  for (const auto& [path, question] : state.questions) {
    if (question.answer) {
      OrderedJson json;
      json["step"] = path;
      json["verdict"] = question.answer->verdict;
      json["by"] = question.answer->actor;
      if (question.answer->role.is_string()) {
        json["role"] = question.answer->role.get<std::string>();
      }
      json["time"] = time_or_null(question.answered_time);
      json["comment"] = text_or_null(question.answer->comment);
      list.push_back(std::move(json));
    }
  }
  return list;
}

void add_next_session_json(OrderedJson& json, const RunState& state) {
  const NextSession next = next_session(state);
  for (const StepState* step : next.nested) {
    json["on_resume"]["keep"].push_back(
        {{"step", step->path}, {"finished", time_or_null(step->finished_time)}});
  }
  for (const std::string& note : next.notes) {
    json["on_resume"]["notes"].push_back(note);
  }
  for (const std::string& text : abandoned_work(state)) {
    json["partly_done"].push_back(text);
  }
}

OrderedJson expected_steps_json(const ExpectedSteps& expected) {
  OrderedJson json = {{"complete", expected.is_complete}, {"steps", OrderedJson::array()}};
  for (const ExpectedSteps::Step& step : expected.steps) {
    json["steps"].push_back({{"path", step.path}});
    if (step.items > 0) {
      json["steps"].back()["items"] = step.items;
    }
  }
  return json;
}

OrderedJson plan_json(const CorrectionPlan& plan) {
  constexpr std::array kVerdicts{"rerun", "reuse", "undecided"};
  OrderedJson steps = OrderedJson::array();
  for (const CorrectionEntry& entry : plan) {
    for (const std::string& step : entry.steps) {
      steps.push_back({{"step", step},
                       {"verdict", kVerdicts.at(static_cast<std::size_t>(entry.verdict))},
                       {"outdated", entry.is_outdated}});
    }
  }
  return steps;
}

}  // namespace

OrderedJson run_head_json(const RunState& state, const RunFacts& facts) {
  const bool driven = facts.driver != 0;
  OrderedJson json;
  json["v"] = kVersion;
  json["run"] = facts.row.id;
  json["recipe"] = state.created.recipe;
  json["state"] = shown_phase(state, driven);
  const bool ended = !driven && !is_submitted(state) && !state.session_open && state.exit >= 0;
  json["exit"] = ended ? OrderedJson(state.exit) : OrderedJson(nullptr);
  json["started"] = time_or_null(state.created_time);
  json["finished"] = ended ? time_or_null(state.updated) : OrderedJson(nullptr);
  json["host"] = state.created.host;
  json["params"] = OrderedJson(state.created.parameters);
  json["target"] = OrderedJson(Json(state.targets));
  json["profile"] = OrderedJson(state.created.profile);
  json["once_for"] = OrderedJson(state.created.once_for);
  if (!facts.row.started_by.empty()) {
    json["started_by"] = one_line(facts.row.started_by);
  }
  if (const auto ci = recorded_ci_job(state.session.options)) {
    json["ci"] = OrderedJson(Json(*ci));
  }
  if (runs_on_cluster(state)) {
    json["submission"] = submission_json(*state.submission, facts.job);
  }
  for (const auto& [step, record] : suspended_waits(state)) {
    json["waits"].push_back({{"step", step->path},
                             {"why", step->waiting_for.text()},
                             {"shown", OrderedJson(record.shown)},
                             {"since", time_or_null(record.since)},
                             {"checked", time_or_null(step->started_time)},
                             {"until", time_or_null(step->waiting_until)}});
  }
  if (const Json requests = open_requests_json(state); !requests.empty()) {
    json["open_requests"] = OrderedJson(requests);
  }
  return json;
}

OrderedJson status_json(const RunState& state, const RunFacts& facts) {
  const bool driven = facts.driver != 0;
  OrderedJson json = run_head_json(state, facts);
  json["outputs"] = OrderedJson(Json(state.outputs));
  json["steps"] = OrderedJson::array();
  for (const StepState& step : state.steps) {
    if (!step.is_moved) {
      json["steps"].push_back(step_json(step, driven, facts.now));
    }
  }
  json["open"] = OrderedJson::array();
  for (const std::uint32_t index : state.open_calls) {
    json["open"].push_back(open_call_json(state.calls[index]));
  }
  json["next"] = OrderedJson::array();
  DecisionFacts known = decision_facts(state, facts);
  known.is_for_scripts = true;
  const Decision decision = decision_of(state, known);
  for (const CommandLine& command : safe_commands(decision)) {
    json["next"].push_back(facts.state_option.line(command));
  }
  for (const Answer& answer : decision.answers) {
    if (!answer.plan.empty()) {
      json["choices"].push_back({{"command", facts.state_option.line(answer.command.value())},
                                 {"steps", plan_json(answer.plan)}});
    }
  }
  if (decision.is_choice) {
    json["must_choose"] = true;
  }
  if (!driven) {
    add_next_session_json(json, state);
  }
  if (!facts.outline.steps.empty()) {
    json["expected"] = expected_steps_json(expected_steps(facts.outline, state));
  }
  json["limit"] = text_or_null(facts.item_limit);
  json["approvals"] = approvals_json(state);
  json["tolerated"] = OrderedJson::array();
  for (const StepState* item : tolerated_items(state)) {
    json["tolerated"].push_back(item->path);
  }
  if (const auto context = recorded_context(state)) {
    json["context"] = OrderedJson(Json(*context));
  }
  if (const Json changes = git_changes_json(state); !changes.empty()) {
    json["git_changes"] = OrderedJson(changes);
  }
  for (const ReplayConflict& conflict : unanswered_conflicts(state)) {
    json["conflicts"].push_back({{"step", conflict.step},
                                 {"kind", stop_name(conflict.kind)},
                                 {"text", conflict.text},
                                 {"can_reuse", conflict.can_reuse}});
  }
  for (const ReplayWarning& warning : replay_warnings(state)) {
    json["warnings"].push_back({{"step", warning.step},
                                {"kind", warning.recorded_kind()},
                                {"call", warning.call},
                                {"text", warning.text}});
  }
  if (const auto commits = recorded_other_commit(state)) {
    json["warnings"].push_back(commits->warning_json());
  }
  if (!facts.later_run.empty()) {
    json["later_run"] = facts.later_run;
  }
  if (!facts.lost_events.empty()) {
    json["lost_events"] = facts.lost_events;
  }
  for (const SilentHost& host : facts.silent_hosts) {
    json["silent_hosts"].push_back(
        {{"host", host.name},
         {"deadline",
          host.deadline == 0 ? OrderedJson() : OrderedJson(format_timestamp(host.deadline))}});
  }
  return json;
}

}  // namespace runbook
