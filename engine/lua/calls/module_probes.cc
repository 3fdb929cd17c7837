#include "engine/lua/calls/module_probes.h"

#include <fmt/core.h>

#include <utility>

#include <lua.hpp>

#include "engine/base/secrets/secret.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/lua/calls/outcome.h"
#include "engine/lua/calls/passing.h"
#include "engine/lua/loader.h"
#include "engine/lua/state.h"
#include "engine/lua/values.h"
#include "engine/module/decoded_output.h"

namespace runbook::lua {

namespace {

/// Of calls that one step makes at a time.
std::string call_key(std::string_view step, std::string_view primitive, std::string_view print) {
  return fmt::format("{}\n{}\n{}", step, primitive, print);
}

}  // namespace

Task<void> ModuleProbes::watch(Scope& scope, CallSpec& spec, Json known) {
  co_await ask(scope, spec.primitive, nullptr, false);
  spec.asks_at_once = true;
  spec.run = [this, run = std::move(spec.run),
              key = call_key(scope.attempt->path, spec.primitive, spec.fingerprint())](
                 CancelPtr cancel, std::vector<Json> intents, CallSpec::Amend amend) -> Task<Json> {
    failures_.erase(key);  // that of an attempt before says nothing of this one
    try {
      co_return co_await run(std::move(cancel), std::move(intents), std::move(amend));
    } catch (const Error& error) {
      failures_.insert_or_assign(key, error);
      throw;
    }
  };
  spec.prepare = [prepare = std::move(spec.prepare), known = escape_keys(known)](
                     CancelPtr cancel, std::uint32_t occurrence) -> Task<Intent> {
    Intent intent;
    if (prepare) {
      intent = co_await prepare(std::move(cancel), occurrence);
    }
    intent.data["known"] = known;
    if (known.contains("text")) {
      intent.data["text"] = known["text"];
    }
    co_return intent;
  };
}

// As after a live command, output that cannot be decoded fails the step, but not the call.
void ModuleProbes::decode(const Json& options, Json& result) const {
  try {
    if (Json value = missing_decoded_value(options, result); !value.is_null()) {
      result["value"] = escape_keys(std::move(value));
    }
  } catch (const Error& error) {
    if (!session_.settings.replay_only) {
      throw Error(Code::tool_output, "the result of the command has no value: " + error.message,
                  "supply the result with runbook mark", {{"undecoded", true}})
          .with_effect(EffectDone::done);
    }
  }
}

/// What the module's probe returns; of null only whether there is one.
Task<Json> ModuleProbes::ask(Scope& scope, std::string name, Json call, bool is_real) {
  if (!probe_) {
    lua_State* L = scheduler_.state().main();
    run_stdlib(scheduler_.state(), "core/probe", 0);
    probe_ = Ref(L, L, -1);
    lua_pop(L, 1);
  }
  Json found;
  Scheduler::Push arguments = [&](lua_State* L) {
    lua_pushlstring(L, name.data(), name.size());
    push_result(L, call, Form::stored);
    lua_pushboolean(L, is_real ? 1 : 0);
    return 3;
  };
  Scheduler::Take take = [&found](lua_State* L, int /*count*/) {
    found = to_json(L, -1, "the result of the probe");
  };
  Ref probe = probe_of_child ? probe_of_child(scope.path) : Ref();
  if (!probe) {
    probe = probe_;
  }
  co_await scheduler_.run(std::move(probe), scope, std::move(arguments), std::move(take));
  co_return found;
}

Task<Outcome> ModuleProbes::settle(const CallState& call, Evidence declared, bool is_real,
                                   CancelPtr cancel) {
  Attempt attempt;
  attempt.path = call.step;
  attempt.number = call.attempt;
  Scope scope{
      .path = call.step, .attempt = &attempt, .cancel = std::move(cancel), .mode = Mode::look};
  Json record{{"arguments", call.arguments},
              {"intent", call.intents.front().value("known", Json::object())},
              {"attempt", call.attempt},
              {"begun", call.begun_time / 1000}};
  const auto ended = failures_.find(call_key(call.step, call.primitive, call.fingerprint));
  if (ended != failures_.end()) {
    record["failure"] = recordable(session_.vault, ended->second.to_json());
  }
  if (was_on_other_host(session_.state(), call.begun)) {
    record["elsewhere"] = directory_text(session_.state(), call.begun);
  }
  Outcome outcome = read_outcome(
      co_await ask(scope, call.primitive, session_.vault.from_references(record), is_real));
  // A library of the project may have the name of a built-in module.
  const bool is_built_in = record["intent"].value("built_in", Json()) == true;
  outcome.evidence = outcome.evidence.value_or(is_built_in ? declared : Evidence::local);
  co_return outcome;
}

}  // namespace runbook::lua
