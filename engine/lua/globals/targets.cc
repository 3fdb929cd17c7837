#include "engine/lua/globals/targets.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/child_records.h"
#include "engine/lua/globals/handle_sites.h"
#include "engine/lua/state.h"
#include "engine/lua/values.h"
#include "engine/step/dry_run.h"

namespace runbook::lua {
namespace {

/// Returns the error for a target that is another now. `said` is what verify returned: a text,
/// nothing, or { message, step, again }, where `step` is the first step whose effect is gone.
/// `again` lists all of them, if it is enough to do those again.
Error target_error(Globals& globals, const std::string& name, const Json& recorded,
                   const Json& found, const Json& said) {
  const Json table = said.is_object() ? said : Json::object();
  const Json message = said.is_string() ? said : table.value("message", Json());
  const Json step = table.value("step", Json());
  Error error(Code::target_changed,
              fmt::format("{}: {}", name,
                          message.is_string()
                              ? message.get<std::string>()
                              : fmt::format("the run started with {}, but the target is now {}",
                                            recorded.dump(), found.dump())));
  const auto sites = handle_sites(globals.scheduler.state().main());
  if (const auto site = sites.find(name); site != sites.end()) {
    error.message += fmt::format(" (\"{}\" is the handle created at {})", name, site->second);
  }
  if (!message.is_string()) {
    error.hint +=
        ". If a step of the run changed the target, switching back also needs a rewind to that "
        "step";
  }
  if (step.is_string()) {
    const std::string run = globals.session.journal.run();
    const Json again = table.value("again", Json::array());
    CommandLine::Options reruns;
    for (const Json& one : again) {
      reruns.push_back({"--rerun", one.get<std::string>()});
    }
    Answer answer{"switch back to the original target, or redo the lost work",
                  {CommandLine{"rewind", run, {{"--to", step.get<std::string>()}}}}};
    if (!reruns.empty()) {
      error.detail = {{"again", again}};
      answer = {"to repeat only the lost work", {CommandLine{"resume", run, reruns}}};
    }
    set_decision(error, {.answers = {answer}});
  }
  return error;
}

/// Calls a target's verify or final function with the recorded value and the finished once calls
/// of the recipe that declares the target.
Task<Json> call_check(Globals& globals, const Target& target, Ref function, Json recorded) {
  Json calls = Json::array();
  for (const CallState& call : globals.session.state().calls) {
    if (call.end == CallState::End::ok && !call.forgotten &&
        child_of_step(globals.session.state(), call.step) == target.recipe_path) {
      calls.push_back({{"step", call.step},
                       {"primitive", call.primitive},
                       {"arguments", call.arguments},
                       {"intent", call.intents.back()},
                       {"result", call.result.parse()}});
    }
  }
  const Scheduler::Push arguments = [&](lua_State* L) {
    push(L, recorded);
    push(L, calls);
    return 2;
  };
  co_return co_await globals.look(function, globals.session.root, arguments);
}

/// The run itself may have stopped the target, and its next step may be the one that starts it.
/// Throws `error` unless the operator has said so.
void accept_unreadable_target(Globals& globals, const std::string& name, Error error) {
  if (!is_excused_target(globals, name)) {
    const RunState& state = globals.session.state();
    if (!state.cancel && !globals.session.settings.replay_only) {
      add_answer(error, {"if the run itself has stopped or removed this target",
                         {CommandLine{"resume",
                                      globals.session.journal.run(),
                                      {option_with_value("--may-change", name)}}}});
    }
    throw error;
  }
  globals.session.warn(
      "unchecked_target",
      fmt::format("continuing without checking the target \"{}\": {}", name, error.message));
}

/// A target that is named after a project path keeps its first name when the run moves.
std::string recorded_target_name(const Session& session, const std::string& name) {
  const auto& recorded = session.state().targets;
  if (!recorded.contains(name)) {
    for (const Json& form : session.locations.earlier_forms(name)) {
      if (recorded.contains(form.get<std::string>())) {
        return form.get<std::string>();
      }
    }
  }
  return name;
}

/// Whether a dry run has skipped a change that may start the server that it could not reach.
bool may_start_later(const Globals& globals, const Error& error) {
  const DryRun* dry_run = globals.session.dry_run;
  return dry_run != nullptr && error.code == Code::http_connection &&
         dry_run->is_caused_by_plan(error);
}

}  // namespace

Task<void> declare_target(Globals& globals, Scope& scope, Target target) {
  target.name = recorded_target_name(globals.session, target.name);
  globals.targets.push_back(target);
  const bool known = globals.session.state().targets.contains(target.name);
  if (!known && globals.session.settings.replay_only) {
    throw RecordEnds();
  }
  if (!known) {
    Json value;
    try {
      value = co_await globals.look(target.read, scope, target.arguments);
    } catch (const Error& error) {
      if (!may_start_later(globals, error)) {
        throw;
      }
      co_return;
    }
    value = recordable(globals.session.vault, value);
    globals.session.journal.append(
        event::TargetRecorded{.name = target.name, .value = std::move(value)},
        scope.path == scope.attempt->path ? std::string() : scope.path);
  } else if (!globals.session.is_replaying() && globals.session.state().sessions > 1) {
    co_await check_target(globals, target);
  } else if (scope.in_step() && !globals.session.settings.replay_only) {
    co_await globals.look(target.read, scope,
                          target.arguments);  // completes a new handle's options
  }
}

Task<void> check_target(Globals& globals, Target target) {
  const Json recorded =
      globals.session.vault.from_references(globals.session.state().targets.at(target.name));
  Json found;
  try {
    found = co_await globals.look(target.read, globals.session.root, target.arguments);
  } catch (Error& unreadable) {
    if (target.verify) {
      throw;
    }
    accept_unreadable_target(globals, target.name, unreadable);
    co_return;
  }
  const RunLocations& locations = globals.session.locations;
  Json same = locations.present_form(found) == locations.present_form(recorded);
  if (target.verify && globals.session.dry_run != nullptr) {
    co_return;  // verify may have side effects, such as sending a lost transaction again
  }
  if (target.verify) {
    same = co_await call_check(globals, target, target.verify, recorded);
  }
  if (same != true) {
    throw SessionStop(RunPhase::interrupted,
                      target_error(globals, target.name, recorded, found, same));
  }
}

Task<void> confirm_other_state(Globals& globals, const Scope& scope, std::string name,
                               std::string difference) {
  Session& session = globals.session;
  if (!session.state().targets.contains(name) || session.state().sessions <= 1) {
    co_return;
  }
  const std::string message = fmt::format("{}: {}", name, difference);
  if (is_excused_target(globals, name) || session.dry_run != nullptr) {
    session.warn("other_state", ForeignText{message});
    co_return;
  }
  Error refusal(Code::target_unconfirmed, message,
                "restore the environment that selected the run's state, then repeat the command");
  if (!session.state().cancel && !session.settings.replay_only) {
    add_answer(refusal,
               {"to continue with this state",
                {CommandLine{
                    "resume", session.journal.run(), {option_with_value("--may-change", name)}}}});
  }
  const SessionStop stop(RunPhase::interrupted, refusal);
  if (!session.confirm) {
    throw SessionStop(stop);
  }
  const std::vector<std::string> lines{message + ". Continue?"};
  co_await session.confirm(scope, stop, lines);
}

bool is_excused_target(const Globals& globals, const std::string& name) {
  return std::ranges::count(globals.hooks.excused_targets, name) > 0;
}

void stop_for_unchecked_target(const Globals& globals, const std::string& name,
                               const std::string& reason) {
  CommandLine::Options excuses;  // other handles may use the same system
  for (const Target& target : globals.targets) {
    if (target.final_check && globals.session.state().targets.contains(target.name)) {
      excuses.push_back(option_with_value("--may-change", target.name));
    }
  }
  const std::string run = globals.session.journal.run();
  throw SessionStop(
      RunPhase::interrupted,
      answered_error(
          Code::target_unconfirmed, fmt::format("{}: {}", name, reason),
          {{"all steps have finished. To repeat the check", {CommandLine{"resume", run}}},
           {"or finish without it, if the run itself has stopped or replaced this target",
            {CommandLine{"resume", run, excuses}}}}));
}

Task<void> check_target_finally(Globals& globals, Target target, bool may_have_stopped_it) {
  Session& session = globals.session;
  if (!session.state().targets.contains(target.name)) {
    co_return;  // it could not be read, and the recipe caught that error
  }
  const Json recorded = session.vault.from_references(session.state().targets.at(target.name));
  const Json found = co_await call_check(globals, target, target.final_check, recorded);
  const bool is_unknown = found.is_object() && found.contains("unknown");
  if (is_unknown && !is_excused_target(globals, target.name) &&
      !(may_have_stopped_it && string_field(found, "evidence") == "local")) {
    stop_for_unchecked_target(globals, target.name, value_text(found.at("unknown")));
  }
  if (is_unknown || (found.is_object() && found.contains("warning"))) {
    const std::string text = value_text(found.at(is_unknown ? "unknown" : "warning"));
    co_await session.journal.durable();  // the steps are shown first
    session.warn("target_remark", format_sentence("{}: {}", target.name, ForeignText{text}));
  } else if (found != true) {
    const Json message = found == false || found.is_null() ? Json("its final check failed") : found;
    throw SessionStop(RunPhase::interrupted,
                      target_error(globals, target.name, recorded, recorded, message));
  }
}

}  // namespace runbook::lua
