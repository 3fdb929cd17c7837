#include "engine/lua/calls/planned_calls.h"

#include <fmt/format.h>

#include <exception>
#include <optional>
#include <utility>

#include <boost/algorithm/string/replace.hpp>
#include <lua.hpp>

#include "engine/io/rpc/skipped_time.h"
#include "engine/lua/calls/arguments.h"
#include "engine/lua/calls/call_description.h"
#include "engine/lua/calls/lua_previews.h"
#include "engine/lua/calls/secrets/outside.h"
#include "engine/lua/calls/stream_options.h"
#include "engine/lua/values.h"
#include "engine/module/planned_wait.h"
#include "engine/step/options.h"

namespace runbook::lua {
namespace {

/// A once call has a side effect by definition. An idempotent call may find nothing to do.
Preview without_preview(Effect effect) {
  if (effect == Effect::once) {
    return Preview::change();
  }
  return Preview::unpredicted();
}

bool is_declared_idempotent(const PlannedCall& call) {
  const Retries* retries = call.scope.attempt->retries;
  return call.effect != Effect::once || (retries != nullptr && retries->options.idempotent);
}

/// Returns the result of a skipped call that is not completely predicted.
Json incomplete_result(DryRun& dry_run, const PlannedCall& call, Json fields, bool is_guess) {
  const Primitive& primitive = call.primitive;
  const Result& declared = primitive.function->returns;
  const std::string origin = "the result of " + primitive.name;
  if (declared.type == "nil") {
    return nullptr;
  }
  const bool is_inline_class = declared.type == "any" && declared.words.starts_with('{');
  if (declared.type == "table" || is_inline_class) {
    return partial_table(origin, fields.is_object() ? std::move(fields) : Json(), is_guess);
  }
  if (!declared.type.ends_with("[]") && !declared.type.starts_with("table<")) {
    // Lua cannot intercept a comparison with a string, a number or nil.
    dry_run.use_unknown(call.scope.attempt->path, call.site, origin);
  }
  return unknown_value(origin);
}

/// Takes the objects that a preview has named when it returns or throws.
struct ObjectCollector {
  ObjectsByPreview& all;
  const Call& call;
  PreviewedObjects& objects;

  ~ObjectCollector() {
    if (auto entry = all.extract(&call)) {
      objects = std::move(entry.mapped());
    }
  }
};

/// Returns the item, with only `preview` and `failure`, of a call whose preview threw `error`.
PlanItem item_of_failed_preview(const DryRun& dry_run, const Error& error, Source source,
                                const PreviewedObjects& objects) {
  using enum PlanItem::Failure;
  if (error.code == Code::unknown_in_plan) {
    return {.preview = Preview::unknown(error.message)};
  }
  const bool is_revert = error.code == Code::transaction_reverted;
  const bool is_on_fork =
      dry_run.simulation.forks && (is_revert || error.code == Code::transaction_refused);
  const bool is_stale = objects.is_rejected
                            ? dry_run.may_cure_rejection(objects.names)
                            : dry_run.is_stale(source) || !dry_run.assumption().empty();
  const bool follows_pause = is_on_fork && dry_run.has_paused() && dry_run.is_stale(Source::world);
  if (error.code == Code::mask_in_input || (!is_stale && !follows_pause)) {
    return {.preview = Preview::unknown("would fail: " + error.message), .failure = certain};
  }
  if (is_on_fork) {
    return {.preview = Preview::unknown("fails on the fork, after the transactions above: " +
                                        error.message),
            .failure = possible};
  }
  return {
      .preview = Preview::unknown(fmt::format("its preview fails without the changes above: {} {}",
                                              code_text(error.code), error.message),
                                  Preview::Reason::stale),
      .failure = is_revert || objects.is_rejected ? possible : none};
}

/// Withdraws what a preview found if it looked at a placeholder or at an outdated object.
void withdraw_unfounded_verdict(const DryRun& dry_run, const Json& options, PlanItem& item) {
  Preview& preview = item.preview;
  const bool is_unchanged = preview.verdict == Preview::Verdict::unchanged;
  std::string text = preview.text;
  if (is_unchanged && has_unknown_text(options)) {
    preview = Preview::unknown("depends on a value that is known only after the run");
  } else if (is_unchanged && dry_run.has_touched(item.objects)) {
    preview = Preview::unknown("will run; an earlier call changes the same object",
                               Preview::Reason::will_run);
  }
  preview.text = std::move(text);
}

/// Abandons the step instead of executing a call that would write a file, or read a simulated one.
void require_no_streamed_file(const Simulation& simulation, const PlannedCall& call) {
  const std::string input = string_field(call.options, "stdin_file");
  if (call.options.contains("stdout_file") ||
      (!input.empty() && !simulation.changed_file_at(input).empty())) {
    abandon_step(call.primitive.name + " uses a file that a dry run does not write");
  }
}

/// Lets later calls find the file that a skipped command would write.
void simulate_stdout_file(Simulation& simulation, const Json& options, PlanItem& item) {
  const std::string path = string_field(options, "stdout_file");
  if (path.empty() || item.failure != PlanItem::Failure::none ||
      item.preview.verdict == Preview::Verdict::unchanged) {
    return;
  }
  simulation.changed_files.insert(path);
  simulation.streamed_files.emplace_back(path);
  if (only_writes_stdout_file(options)) {
    item.preview.verdict = Preview::Verdict::change;
    item.preview.note.clear();
    item.preview.reason = Preview::Reason::other;
    item.preview.is_simulated = true;
  }
}

/// Returns the value with a note in place of all private output.
Json without_private_output(const Simulation& simulation, Json value) {
  for (std::string_view output : simulation.private_outputs) {
    constexpr std::size_t kShortest = 6;  // as for secrets
    output = output.substr(0, output.find_last_not_of('\n') + 1);
    if (output.size() >= kShortest) {
      value = change_strings(std::move(value), [output](std::string_view text) {
        return boost::algorithm::replace_all_copy(std::string(text), output, "(not shown)");
      });
    }
  }
  return value;
}

}  // namespace

bool lacks_input(const Scope& scope, const Function& function, const Json& options) {
  if (scope.is_preview || !has_unknown_text(options)) {
    return false;
  }
  const Effect effect = declared_effect(function, options);
  return function.compute != nullptr || function.executes_in_dry_run || effect == Effect::read ||
         (effect == Effect::pure && !unknown_numbers(function, options).empty());
}

int push_unknown_result(lua_State* L, const Primitive& primitive) {
  const bool is_take = primitive.function->in_lua;  // core/declared.lua expects `true` first
  if (is_take) {
    lua_pushboolean(L, 1);
  }
  push(L, unknown_value("the result of " + primitive.name));
  return is_take ? 2 : 1;
}

void PlannedCalls::adapt(CallSpec& spec, PlannedCall call, std::shared_ptr<const Source> source) {
  host_.of_session<SkippedTime>().total = session_.dry_run->skipped_time();
  if (call.effect != Effect::read && !call.must_execute) {
    spec.skip = [this, call = std::move(call)] { return skip(call); };
    return;
  }
  if (!unknown_numbers(*call.primitive.function, call.options).empty()) {
    abandon_step(call.primitive.name + " needs a number that is known only after the run");
  }
  require_no_streamed_file(session_.dry_run->simulation, call);
  if (call.primitive.function->executes_in_dry_run) {
    require_current_files(call);
  }
  spec.run = [this, call = std::move(call), source = std::move(source), run = std::move(spec.run)](
                 CancelPtr cancel, std::vector<Json> intents, CallSpec::Amend amend) {
    return execute(call, run(std::move(cancel), std::move(intents), std::move(amend)), source);
  };
}

Task<Json> PlannedCalls::execute(PlannedCall call, Task<Json> work,
                                 std::shared_ptr<const Source> source) {
  const std::vector<std::string>& private_outputs = session_.dry_run->simulation.private_outputs;
  const std::size_t count = private_outputs.size();
  try {
    Json result = co_await std::move(work);
    if (private_outputs.size() > count) {
      private_steps_.insert(call.scope.attempt->path);
    }
    add_executed(call, *source);
    co_return result;
  } catch (const Error& error) {
    add_executed(call, *source);  // the recipe may catch the error and act on it
    if (!is_skipped_wait(error) || call.scope.is_preview ||
        !session_.dry_run->passes_wait(call.scope.attempt->path, call.site, error.message)) {
      throw;
    }
  }
  co_return incomplete_result(*session_.dry_run, call, Json(), false);
}

Task<Json> PlannedCalls::skip(PlannedCall call) {
  DryRun& dry_run = *session_.dry_run;
  PlanItem item;
  Source source = Source::world;
  PreviewedObjects objects;
  std::optional<Error> failure;
  Json shown_options = without_private_output(dry_run.simulation, call.options);
  const bool is_private =
      shown_options != call.options || private_steps_.contains(call.scope.attempt->path);
  if (is_private) {
    call.options["diff"] = false;  // also hides later copies of a file
  }
  try {
    item.preview = co_await preview(call, source, objects);
  } catch (const Error& error) {
    item = item_of_failed_preview(dry_run, error, source, objects);
    if (item.failure == PlanItem::Failure::certain) {
      source = Source::run;  // a call that fails changes nothing
      failure = error;
      if (failure->detail.is_null() || failure->detail.is_object()) {
        failure->detail["previewed"] = true;
      }
    }
  }
  if (item.preview.text.empty() && call.lua_preview) {
    item.preview.text = co_await describe_in_lua(scheduler_, call);
  }
  item.objects = std::move(objects.names);
  item.changes = std::move(objects.changes);
  item.is_idempotent = is_declared_idempotent(call);
  withdraw_unfounded_verdict(dry_run, call.options, item);
  simulate_stdout_file(dry_run.simulation, call.options, item);
  for (Difference& difference : item.preview.differences) {
    difference.is_sensitive = difference.is_sensitive || is_private;
  }
  call.options = std::move(shown_options);
  Json result = std::exchange(item.preview.result, nullptr);
  const bool is_complete = item.preview.is_complete;
  const bool is_stale = dry_run.is_stale(source);
  if (item.preview.verdict != Preview::Verdict::scratch) {
    item.step = call.scope.attempt->path;
    item.site = call.site;
    item.text = item.preview.text.empty()
                    ? describe(call)
                    : item.preview.text + redirection_text(call.options, host_.root);
    item.primitive = call.primitive.name;
    item.role = call.primitive.function->role;
    item.options = call.primitive.function->takes_tagged ? call.options : escape_keys(call.options);
    item.options = session_.journal.protect(std::move(item.options));
    dry_run.add_call(std::move(item), source);
  }
  if (failure) {
    throw *failure;
  }
  result = session_.vault.conceal(std::move(result));
  co_return is_complete ? result : incomplete_result(dry_run, call, std::move(result), is_stale);
}

/// Sets `source` and `objects` even if the preview throws.
Task<Preview> PlannedCalls::preview(const PlannedCall& call, Source& source,
                                    PreviewedObjects& objects) {
  const Function& function = *call.primitive.function;
  if (const auto names = unknown_numbers(function, call.options); !names.empty()) {
    Preview unpredicted = without_preview(call.effect);
    unpredicted.note =
        fmt::format("will run; known only after the run: {}", fmt::join(names, ", "));
    unpredicted.reason = Preview::Reason::will_run;
    co_return unpredicted;
  }
  if (call.is_mocked || (function.preview == nullptr && !call.lua_preview)) {
    co_return without_preview(call.effect);
  }
  require_current_files(call);
  if (call.lua_preview) {
    co_return co_await preview_in_lua(scheduler_, call, objects.changes);
  }
  co_return co_await preview_in_cpp(call, source, objects);
}

Task<Preview> PlannedCalls::preview_in_cpp(const PlannedCall& call, Source& source,
                                           PreviewedObjects& objects) {
  const Function& function = *call.primitive.function;
  LiveCall live(session_, &call.scope, host_, session_.vault.reveal(call.options),
                call.scope.cancel, {}, {});
  live.set_net_check(call.net_check);
  live.keep_source_in(source);
  const ObjectCollector collector{host_.of_session<ObjectsByPreview>(), live, objects};
  Task<Preview> work = function.preview(live);
  Preview preview = co_await with_log(live, std::move(work));
  preview.result = without_placeholders(session_.vault, std::move(preview.result));
  if (live.keeps() && preview.is_complete) {
    secrets_.keep_produced(live.options(), preview.result);
  } else if (live.keeps()) {
    preview.result = nullptr;  // any field may be a secret
  }
  if (!function.tagged) {
    preview.result = escape_keys(std::move(preview.result));
  }
  co_return preview;
}

/// Returns an overlaid file that the call's options name, directly or by its directory.
std::string PlannedCalls::overlaid_input(const PlannedCall& call) const {
  const Simulation& simulation = session_.dry_run->simulation;
  for (const Json& value : call.options) {
    for (const Json& item : value.is_array() ? value : Json::array({value})) {
      if (!item.is_string() || item.get_ref<const std::string&>().empty()) {
        continue;
      }
      const std::filesystem::path changed =
          simulation.changed_file_at(host_.root / item.get<std::string>());
      if (!changed.empty()) {
        return changed.lexically_proximate(host_.root).string();
      }
    }
  }
  return {};
}

/// Abandons the step if a tool would read an overlaid file from the disk.
void PlannedCalls::require_current_files(const PlannedCall& call) const {
  const Function& function = *call.primitive.function;
  if (call.is_mocked || call.primitive.module->is_local || function.handles_overlay) {
    return;
  }
  if (const std::string file = overlaid_input(call); !file.empty()) {
    abandon_step(
        fmt::format("{} would read {}, which a dry run does not write", call.primitive.name, file));
  }
}

void PlannedCalls::add_executed(const PlannedCall& call, Source source) {
  if (call.scope.is_preview) {
    return;
  }
  DryRun& dry_run = *session_.dry_run;
  const std::string& step = call.scope.attempt->path;
  if (call.options.value("reads", Json()) == true) {
    dry_run.add(
        {.type = PlanItem::Type::command, .step = step, .site = call.site, .text = describe(call)});
  }
  dry_run.add_read(step, call.site, call.primitive.name, source);
}

std::string PlannedCalls::describe(const PlannedCall& call) {
  LiveCall live(session_, nullptr, host_, call.options, call.scope.cancel, {}, {});
  try {
    return session_.journal.protect(describe_call(call.primitive, live)).get<std::string>();
  } catch (const std::exception&) {
    if (unknown_numbers(*call.primitive.function, call.options).empty()) {
      throw;
    }
    return call.primitive.name;  // its description computes with an unknown number
  }
}

}  // namespace runbook::lua
