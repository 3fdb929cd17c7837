#include "engine/lua/calls/effect_calls.h"

#include <fmt/core.h>

#include <memory>
#include <utility>

#include "engine/base/id.h"
#include "engine/base/numbers/hash.h"
#include "engine/lua/calls/call_inputs.h"
#include "engine/lua/calls/call_token.h"
#include "engine/lua/calls/child_recipe.h"
#include "engine/lua/calls/file_recorder.h"
#include "engine/lua/calls/last_effect.h"
#include "engine/lua/calls/partial_load.h"
#include "engine/lua/calls/recorded_intents.h"
#include "engine/lua/calls/secrets/kept_secrets.h"
#include "engine/lua/calls/secrets/live_credentials.h"
#include "engine/lua/calls/secrets/outside.h"
#include "engine/lua/calls/secrets/plain_hint.h"
#include "engine/lua/calls/secrets/resumed_secrets.h"
#include "engine/lua/calls/secrets/secret_numbers.h"
#include "engine/lua/calls/secrets/short_secrets.h"
#include "engine/lua/calls/store_reads.h"
#include "engine/lua/calls/stream_options.h"
#include "engine/lua/calls/told_calls.h"
#include "engine/lua/calls/traced_calls.h"
#include "engine/lua/calls/unusable.h"
#include "engine/lua/state.h"
#include "engine/lua/values.h"
#include "engine/step/once_matching.h"
#include "engine/step/replay/deployments.h"

namespace runbook::lua {

/// A call as the recipe asked for it.
struct EffectCalls::Asked {
  Scope& scope;
  const Primitive& primitive;
  Json options;                    ///< with the values of secrets
  bool is_named = false;           ///< by a module in Lua, whose probe settles it
  bool is_answered = false;        ///< by a test
  bool has_failed = false;         ///< within this attempt
  CallAnswers* answers = nullptr;  ///< of a test that is told of it
  ToldCall told{};
  Source source = Source::world;  ///< of its data, once it has run
  Json with_numbers{};            ///< options with secret numbers, which `options` has as strings
  std::shared_ptr<OutputSource> output{};
  bool has_outside_effect = false;
  ShortSecrets short_secrets{};
};

EffectCalls::EffectCalls(Scheduler& scheduler, Session& session, Host& host, Primitives& primitives,
                         MadeSecrets& secrets)
    : lua_(scheduler.state().main()),
      session_(session),
      host_(host),
      primitives_(primitives),
      secrets_(secrets),
      probes_(scheduler, session),
      planned_(scheduler, session, host, secrets),
      prompts_(session, host),
      leases_(session) {}

Task<Json> EffectCalls::perform(Scope& scope, const Primitive& primitive, Json options,
                                Caller caller) {
  const Function& function = *primitive.function;
  check_call(permissions_, primitive, options, host_.root);
  qualify_kept_names(primitive.recipe, options);
  if (options.contains("keep")) {
    check_keep(options.at("keep"));
  }
  const auto owned = std::make_unique<CallSpec>();  // a frame of more than 1 kB is slow to allocate
  CallSpec& spec = *owned;
  spec.is_handled = caller.handles_error;
  spec.effect = declared_effect(function, options);
  if (scope.mode == Mode::look && only_writes_stdout_file(options)) {
    spec.effect = Effect::read;  // a probe may recover the output of an interrupted command
  }
  secrets_.require_key(scope, primitive.name, options, spec.effect);
  const std::string name = spec.effect == Effect::once ? options.value("as", "") : "";
  const Json known = name.empty() ? Json() : options.value("intent", Json::object());
  options.erase("as");
  options.erase("intent");
  const SecretVault& vault = session_.vault;
  spec.primitive = name.empty() ? primitive.name : name;
  spec.arguments = recordable(vault, function.takes_tagged ? options : escape_keys(options));
  if (options.contains("keep")) {  // adding these to a recipe must not repeat a finished call
    spec.arguments.erase("plain");
    spec.arguments.erase("unencrypted");
  }
  if (primitive.name == "process.run") {  // it affects only how a status is judged
    spec.arguments.erase("remote");
  }
  spec.description = name.empty() ? journal_description(session_, host_, primitive, options) : "";
  check_partial_load(session_, scope, spec);
  check_store_reads(session_, host_, scope, spec.effect);
  Json with_numbers = options_with_numbers(vault, function, options);
  if (session_.before_call && spec.effect != Effect::read && spec.effect != Effect::pure) {
    spec.confirm = prompts_.confirmation(scope, {primitive, options}, caller.enclosing);
  }
  allow_literal_masks(session_, host_, primitive, options);
  Json concealed = session_.dry_run != nullptr ? options : Json();
  ShortSecrets short_secrets = find_short_secrets(session_.state(), vault, options);
  const auto asked = std::make_shared<Asked>(
      Asked{.scope = scope, .primitive = primitive, .options = vault.reveal(std::move(options))});
  asked->with_numbers = std::move(with_numbers);
  asked->output = caller.output;
  asked->has_outside_effect = spec.effect != Effect::read && spec.effect != Effect::pure &&
                              !function.is_local && !primitive.module->is_local;
  asked->short_secrets = std::move(short_secrets);
  asked->is_named = !name.empty();
  tell_test(*asked, spec.effect, caller.is_real);
  if (asked->is_named && known.contains("identity")) {
    spec.identity = recordable(vault, escape_keys(known["identity"]));
  } else if (function.identity != nullptr) {
    spec.identity = identity_of(*asked);
  }
  spec.recorded_fingerprint = session_.relocated_calls.recorded_fingerprint(
      session_.state(), session_.locations, *scope.attempt, spec);
  spec.prepare = preparation(asked, spec);
  spec.run = [this, asked](CancelPtr cancel, std::vector<Json> intents, CallSpec::Amend amend) {
    return run(asked, std::move(cancel), std::move(intents), std::move(amend));
  };
  spec.traced = std::move(caller.traced);
  if (function.will_change != nullptr) {
    spec.traced.will_change = [this, asked] {
      LiveCall call(session_, nullptr, host_, asked->options, nullptr, {}, {});
      return asked->primitive.function->will_change(call);
    };
  }
  if (function.replay.previews_repeat && !asked->is_answered) {
    spec.traced.changes_nothing = [this, asked] {
      return previews_no_change(session_, host_, asked->scope, *asked->primitive.function,
                                asked->options);
    };
  }
  if (function.replay.is_temporary) {
    spec.traced.use_directory = [asked](const std::string& path) { asked->options["path"] = path; };
  }
  if (asked->is_named) {
    if (const Primitive* own = primitives_.find(name); own != nullptr && !own->function->in_lua) {
      refuse(Code::option_invalid,
             fmt::format("as = \"{}\" is the name of another primitive", name));
    }
    co_await probes_.watch(scope, spec, known);
  }
  if (session_.dry_run != nullptr) {
    plan(asked, spec, std::move(concealed), std::move(caller));
  }
  record_rotations(session_, spec);
  Task<Json> call = make_call(session_, scope, std::move(spec));
  Json result = co_await with_plain_hint(vault, asked->options, std::move(call));
  retry_decoding(host_, asked->options, result);
  throw_unusable(result);
  if (!asked->is_answered && session_.dry_run == nullptr) {
    probes_.decode(asked->options, result);
  }
  check_stdout_file(session_, host_, asked->options, result);
  inspect_result(session_, host_, primitive, asked->options, result);
  co_return result;
}

/// Returns the result of Function::identity in stored form, or null if it cannot be known.
Json EffectCalls::identity_of(const Asked& asked) const {
  LiveCall call(session_, &asked.scope, host_, recipe_options(asked.options), asked.scope.cancel,
                {}, {});
  try {
    return recordable(session_.vault, escape_keys(asked.primitive.function->identity(call)));
  } catch (const Error& error) {  // in a test or a dry run the files may not exist
    const bool may_lack_files = asked.is_answered || session_.dry_run != nullptr;
    if (!may_lack_files || error.code != Code::file_not_found) {
      throw;
    }
    return nullptr;
  }
}

/// In a dry run: sets `spec` up to skip the call, or to record that it was executed.
void EffectCalls::plan(const AskedPtr& asked, CallSpec& spec, Json options, Caller caller) {
  const Primitive& primitive = asked->primitive;
  planned_.adapt(spec,
                 {.scope = asked->scope,
                  .primitive = primitive,
                  .effect = spec.effect,
                  .options = std::move(options),
                  .site = std::move(caller.site),
                  .lua_preview = std::move(caller.lua_preview),
                  .is_mocked = asked->is_answered,
                  .must_execute = caller.is_executed || primitive.function->executes_in_dry_run,
                  .net_check = net_check(primitive)},
                 std::shared_ptr<const Source>(asked, &asked->source));
}

/// A test is told of what reaches outside, and of what changes something.
void EffectCalls::tell_test(Asked& asked, Effect effect, bool is_real) const {
  const Function& function = *asked.primitive.function;
  const bool is_local = asked.primitive.module->is_local || function.is_local;
  if (host_.answers == nullptr || (is_local && effect == Effect::read)) {
    return;
  }
  asked.answers = host_.answers;
  asked.is_answered = !is_local && !is_real && host_.answers->answers(asked.primitive.name);
  asked.told = {
      .name = asked.primitive.name,
      .step = asked.scope.path,
      .options = masked_for_test(
          session_.vault, function.takes_tagged ? asked.options : escape_keys(asked.options)),
      .effect = effect,
      .is_local = is_local,
      .is_within = is_real};
  if (is_local) {
    check_changed_files(asked.primitive.name, function, asked.options, host_);
  }
}

ToldCall EffectCalls::begin_body(const Scope& scope, const Primitive& primitive,
                                 const Json& options) const {
  ToldCall told{.name = primitive.name,
                .step = scope.path,
                .options = masked_for_test(session_.vault, session_.vault.reveal(options)),
                .effect = declared_effect(*primitive.function, options),
                .is_body = true};
  host_.answers->begins(told);
  return told;
}

void EffectCalls::end_body(const ToldCall& told, const Json& result) const {
  host_.answers->ends(told, masked_for_test(session_.vault, result));
}

/// Empty if nothing has to be found out before the call.
decltype(CallSpec::prepare) EffectCalls::preparation(const AskedPtr& asked, const CallSpec& spec) {
  if (asked->is_answered) {
    const Function& function = *asked->primitive.function;
    const bool is_probed = asked->is_named || function.probe != nullptr || function.probed_in_lua;
    return [is_probed](CancelPtr /*cancel*/, std::uint32_t /*occurrence*/) -> Task<Intent> {
      co_return Intent{{{kToken, new_uuid()}, {kProbed, is_probed}}, {}};
    };
  }
  if (asked->primitive.function->prepare == nullptr || spec.effect != Effect::once) {
    return {};
  }
  const std::string& path = asked->scope.attempt->path;
  return [this, asked, begun_before = was_begun_before(session_, *asked->scope.attempt, spec),
          name = fmt::format("{}\n{}\n{}\n{}", host_.run_id, path, spec.primitive,
                             spec.fingerprint())](CancelPtr cancel, std::uint32_t occurrence) {
    return prepare(asked, begun_before, fmt::format("{}\n{}", name, occurrence), std::move(cancel));
  };
}

/// `name`: no other call of any run has it.
Task<Intent> EffectCalls::prepare(AskedPtr asked, bool begun_before, std::string name,
                                  CancelPtr cancel) {
  LiveCall call(session_, &asked->scope, host_, asked->options, std::move(cancel), {}, {});
  call.set_failed_intents(
      [&] { return failed_intents(session_, asked->scope.attempt->path, asked->primitive.name); });
  call.begin(asked->primitive, net_check(asked->primitive), leases_);
  call.set_begun_before(begun_before || asked->has_failed);
  const Digest own = sha256(name);
  call.set_own_bytes({own.begin(), own.end()});
  Task<Intent> work = asked->primitive.function->prepare(call);
  Intent intent = co_await with_log(call, std::move(work));
  intent.data = stored_from_outside(session_.vault, std::move(intent.data));
  co_return intent;
}

Task<Json> EffectCalls::run(AskedPtr asked, CancelPtr cancel, std::vector<Json> intents,
                            CallSpec::Amend amend) {
  for (Json& intent : intents) {
    intent = unescape_keys(std::move(intent));
  }
  const Function& function = *asked->primitive.function;
  Json options = asked->options;
  if (!asked->with_numbers.empty()) {
    options.update(asked->with_numbers);
  }
  LiveCall call(session_, &asked->scope, host_, std::move(options), std::move(cancel),
                std::move(intents), std::move(amend));
  call.begin(asked->primitive, net_check(asked->primitive), leases_);
  co_await call.record_if_command(asked->primitive);
  call.set_begun_before(std::exchange(asked->has_failed, true));  // called again only if it fails
  call.set_probed(asked->is_named);
  call.set_output_source(asked->output);
  call.keep_source_in(asked->source);
  call.set_short_secrets(asked->short_secrets);
  if (asked->has_outside_effect) {
    host_.of_session<LastEffect>().primitive = asked->primitive.name;
  }
  Json result;
  try {
    if (asked->is_answered) {
      ToldCall told = asked->told;
      told.token = token_in(call.intents());
      result = asked->answers->answer(told);
      result = function.tagged ? std::move(result) : unescape_keys(std::move(result));
    } else {
      const MadeForReal made(asked->answers, asked->told, host_.loop.clock());
      Task<Json> work = run_and_record_files(session_, asked->scope, asked->primitive, call);
      result = co_await with_log(
          call, with_setup_reads(lua_, session_, asked->scope, call, std::move(work)));
      result = without_placeholders(session_.vault, std::move(result));
      if (!call.keeps()) {
        quote_secret_numbers(session_.vault, result);
        asked->short_secrets.conceal_output(result);
      }
      made.ends(session_.vault, result, function.tagged);
    }
  } catch (Unusable& unusable) {
    asked->short_secrets.mask_error(unusable);
    asked->short_secrets.conceal_output(unusable.result);
    co_return unusable_record(unusable);
  } catch (Error& error) {
    asked->short_secrets.mask_error(error);
    throw;
  }
  try {
    secrets_.keep_and_log(call, asked->primitive.name, result);
  } catch (const Error& error) {  // the secret may stand anywhere in it: nothing is recorded
    co_return unusable_record({error, Json::object()});
  }
  if (!call.keeps()) {
    report_replaced_fields(session_, asked->scope.path, result, asked->options);
  }
  if (protect_credentials(session_, asked->primitive, result)) {
    if (call.intents().empty()) {  // the journal must get the result of a once call in any case
      require_key_for_credentials(session_, asked->scope, asked->primitive);
    }
    secrets_.keep_protected_values_local();
  }
  co_return function.tagged ? std::move(result) : escape_keys(std::move(result));
}

}  // namespace runbook::lua
