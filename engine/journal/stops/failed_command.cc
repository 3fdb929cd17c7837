#include "engine/journal/stops/failed_command.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

constexpr const char* kMarkedCall = "marked_call";  // in the intent of the copy

bool has_failed_after_start(const CallState& call) {
  if (call.end != CallState::End::failed) {
    return false;
  }
  const Json detail = Error::from_json(call.error).detail;
  return detail.contains("exit") && !detail.contains("not_done");
}

/// A module may have replaced the message and the code, but it passes the detail on.
bool is_cause_of(const CallState& call, const Error& error) {
  if (!has_failed_after_start(call) || !error.detail.contains("exit") ||
      error.detail.contains("reads")) {
    return false;
  }
  const Json detail = Error::from_json(call.error).detail;
  const auto agrees = [&](const char* field) {
    return !detail.contains(field) || !error.detail.contains(field) ||
           detail.at(field) == error.detail.at(field);
  };
  return agrees("exit") && agrees("command");
}

const CallState* cause_of_failure(const StepState& step,
                                  const std::vector<const CallState*>& calls) {
  const Error error = Error::from_json(step.value.empty() ? Json() : step.value.parse());
  if (error.code == Code::outcome_unknown && calls.back()->end == CallState::End::failed) {
    return calls.back();  // on_unknown = 'fail'
  }
  const auto cause = std::find_if(calls.rbegin(), calls.rend(), [&error](const CallState* call) {
    return is_cause_of(*call, error);
  });
  return cause == calls.rend() ? nullptr : *cause;
}

bool has_continued_after(const RunState& state, const CallState& call) {
  return std::ranges::any_of(state.steps.under(call.step), [&call](const StepState* nested) {
    return nested->started > call.begun;
  });
}

}  // namespace

const CallState* failed_command(const RunState& state, const StepState& step) {
  std::vector<const CallState*> calls = state.calls_of(step);
  std::erase_if(calls, [&step](const CallState* call) { return call->begun < step.started; });
  // A waiting step was about to be retried.
  if (calls.empty() || has_result(step.state) || step.state == State::waiting) {
    return nullptr;
  }
  if (step.state == State::failed) {
    return cause_of_failure(step, calls);
  }
  const CallState& last = *calls.back();
  return has_failed_after_start(last) && !has_continued_after(state, last) ? &last : nullptr;
}

std::string finished_commands(const Json& error) {
  const Json detail = Error::from_json(error).detail;
  std::string text;
  for (const Json& name : detail.contains("finished") ? detail.at("finished") : Json::array()) {
    if (name.is_string()) {
      text += text.empty() ? "" : ", ";
      text += name == "..." ? "commands that were not recorded" : name.get<std::string>();
    }
  }
  const std::string& line = string_field(detail, "failed_line");
  const std::size_t start = line.find_first_not_of(" \t\n");
  if (!text.empty() && start != std::string::npos) {
    constexpr std::size_t kLongestLine = 120;
    return fmt::format("{}; the line that failed is `{}`", one_line(text),
                       one_line(line.substr(start, line.find('\n', start) - start), kLongestLine));
  }
  return one_line(text);
}

bool is_partly_done_script(const RunState& state, const CallState& failed) {
  const Json detail = Error::from_json(failed.error).detail;
  if (detail.contains("finished")) {
    return !detail.at("finished").empty();
  }
  // A mock runs no commands.
  return state.created.mocked.is_null() &&
         (failed.primitive == "process.sh" || failed.primitive == "ssh.sh");
}

bool is_partial_load(const CallState& failed) {
  return failed.arguments.contains("stdin_file") &&
         dump_json(failed.arguments).find("--single-transaction") == std::string::npos;
}

event::CallBegun copy_for_mark(const CallState& failed) {
  Json intent = failed.intents.back().is_object() ? failed.intents.back() : Json::object();
  intent[kMarkedCall] = failed.begun;
  return {.primitive = failed.primitive,
          .fingerprint = failed.fingerprint,
          .occurrence = failed.occurrence,
          .arguments = failed.arguments,
          .intent = std::move(intent),
          .description = failed.description};
}

bool is_copy_for_mark(const event::CallBegun& begun) {
  return begun.intent.contains(kMarkedCall);
}

const CallState& as_marked(const RunState& state, const CallState& call) {
  const StepState* step = state.find_step(call.step);
  if (call.end != CallState::End::failed || step == nullptr) {
    return call;
  }
  for (const CallState* copy : state.calls_of(*step)) {
    const Json& intent = copy->intents.front();
    if (intent.contains(kMarkedCall) && intent.at(kMarkedCall) == call.begun) {
      return *copy;
    }
  }
  return call;
}

}  // namespace runbook
