// The part of ReplayedCall that compares and traces the result or error of a call.

#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "engine/journal/open_call.h"
#include "engine/journal/records/change_records.h"
#include "engine/step/replay/applied_plan.h"
#include "engine/step/replay/changed_field.h"
#include "engine/step/replay/deployments.h"
#include "engine/step/replay/file_conversion.h"
#include "engine/step/replay/overwritten_edits.h"
#include "engine/step/replay/replayed_call.h"
#include "engine/step/replay/rollback_watch.h"
#include "engine/step/replay/rules/values.h"

namespace runbook {
namespace {

using replay::CallClass;
using replay::CallStatus;
using replay::TracedCall;

bool has_several_commands(std::string_view script) {
  script = script.substr(0, script.find_last_not_of(" ;\n") + 1);
  return script.find_first_of(";\n", script.find_first_not_of(" \n")) != std::string_view::npos ||
         script.find("&&") != std::string_view::npos;
}

/// The result of a change to a file or key is kept at any size: see CallTracer::seal().
bool keeps_only_digest(const MadeCall& call, const Json& result) {
  const bool has_target =
      !call.target.empty() || !call.traits->file.empty() || !call.traits->key.empty();
  return (call.type == CallClass::read || !has_target) &&
         replay::approximate_size(result) > CallTracer::kLargestValue;
}

}  // namespace

void ReplayedCall::set_end(CallStatus status, std::optional<Json> value) {
  const Attempt& attempt = replay_.attempt;
  if (in_lua_ && call_.type == CallClass::once && !has_inner_effect_) {
    call_.type = CallClass::read;  // such as a GET request by vault.run
  }
  call_.end.status = status;
  call_.end.sequence = replay_.session.state().last;
  call_.end.has_value = value && attempt.nested_steps == nested_steps_;
  if (!call_.end.has_value) {
    return;
  }
  call_.end.value = std::move(*value);
  if (in_lua_ || !once_calls_.empty()) {
    call_.end.counters = saved_counters(attempt, once_calls_);
  }
}

/// Returns the earlier execution if its result is to be reused.
const TracedCall* ReplayedCall::compare_read() {
  if (call_.type != CallClass::read || earlier_ == nullptr || call_.reverts_nothing) {
    return nullptr;
  }
  const CallTracer& tracer = replay_.tracer;
  const bool is_undo = replay_.session.settings.replay_only;
  const TracedCall* earlier = is_undo ? earlier_->latest : earlier_->acted_on;
  if (earlier == nullptr || earlier->end.digest.empty() || !call_.end.has_value) {
    return nullptr;
  }
  // A value in the earlier result may have been declared as a secret since.
  const std::string digest = tracer.digest_of(call_.end);
  call_.keeps_record = true;
  // A large result is hashed at once, and a secret that is declared later adds a fingerprint.
  if (digest == earlier->end.digest ||
      (!earlier->end.has_value &&
       digest == replay_.session.vault.fingerprint(earlier->end.digest))) {
    return nullptr;
  }
  const bool can_reuse = tracer.has_reusable_value(earlier->end);
  if (can_reuse && digest == tracer.digest_of(earlier->end)) {
    return nullptr;
  }
  if (is_undo) {
    throw RecordEnds();
  }
  if (!replay_.conflicts.awaits_kept_call() || !can_reuse) {
    call_.keeps_record = depends_on_input(*earlier_, replay_.present(call_));
    if (!call_.keeps_record ||
        !resolve(StopKind::changed_read, call_.key, *earlier,
                 "{} gives a different result than in the earlier attempt, which had already acted "
                 "on that result",
                 can_reuse)) {
      replay_.has_new_input = true;
      RollbackWatch::of(replay_.session).resolve_new_branch(replay_.attempt, *earlier);
      return nullptr;
    }
  }
  replay_.reused.insert(call_.target);
  return earlier;
}

void ReplayedCall::note_file_content() {
  if (call_.traits->replaces_content) {
    WatchedTargets& targets = replay_.tracer.targets;
    targets.watch(call_.target);
    call_.end.target_stamp = targets.stamp_of(call_.target);
  } else if (call_.type == CallClass::idempotent) {
    call_.end.target_stamp = conversion_stamp(replay_, call_);
  }
  const std::string& input = call_.traits->reads_content ? call_.target : call_.source;
  if (replay_.has_earlier_calls() && !input.empty()) {
    replay_.reread.insert(input);
  }
}

void ReplayedCall::note_created_path(const Json& result) {
  const std::string path = string_field(call_.arguments, "creates");
  const Attempt& attempt = replay_.attempt;
  if (!path.empty() && has_begun_ && !in_lua_ && result.is_object() &&
      result.value("skipped", Json()) != true) {
    replay_.session.journal.append(records::kCreatedPath.event(true, path), attempt.path,
                                   attempt.number);
  }
}

void ReplayedCall::note_deployments(const Json& result) {
  if (!has_begun_ || (call_.traits->deploys == nullptr && call_.traits->rolls_back == nullptr)) {
    return;
  }
  Session& session = replay_.session;
  DeployingCall call{replay_.attempt.path, call_.name(), call_.type == CallClass::once};
  if (const auto open = session.state().open_calls_of(call.step); call.is_once && !open.empty()) {
    call.name = call_command(*open.back());
  }
  record_deployments(session, call, *call_.traits, call_.arguments, result);
  RollbackWatch::of(session).update_failed_run();
}

bool ReplayedCall::finish(Json& result, bool is_data) {
  if (has_ended_) {
    return false;
  }
  note_deployments(result);
  // An empty plan proves that the configuration asks for nothing beyond the applied plan.
  if (const Json* applied = find_applied_plan(replay_, call_);
      applied != nullptr && call_.traits->plan.is_empty(result)) {
    result = *applied;
    earlier_ = nullptr;
  }
  bool is_replaced = false;
  if (change_) {
    replay_.has_change = true;
    is_replaced = change_->finish(earlier_, result);
    note_created_path(result);
  }
  if (call_.traits->is_temporary) {
    call_.target = result.get<std::string>();
  }
  const bool is_in_journal = call_.type == CallClass::once && !in_lua_;
  set_end(CallStatus::ok,
          is_data && !is_in_journal ? std::optional<Json>(std::in_place) : std::optional<Json>());
  const bool is_borrowed = call_.end.has_value && keeps_only_digest(call_, result);
  if (is_borrowed) {
    call_.end.value.swap(result);
  } else if (call_.end.has_value) {
    call_.end.value = result;
  }
  if (const TracedCall* earlier = compare_read()) {
    result = reuse(*earlier);
    return true;
  }
  if (is_borrowed) {
    call_.end.digest = replay_.tracer.digest_of(call_.end);
    call_.end.has_value = false;
    call_.end.value.swap(result);
  }
  note_file_content();
  std::error_code unknown;  // a copy of a directory keeps the other files at its destination
  if (call_.type == CallClass::idempotent && !call_.reverts_nothing && !call_.target.empty() &&
      (call_.source.empty() || std::filesystem::is_regular_file(call_.target, unknown))) {
    replay_.rewritten.insert(call_.target);
  }
  record();
  return is_replaced;
}

std::optional<Json> ReplayedCall::fail(const Error& error) {
  if (has_ended_) {
    return std::nullopt;
  }
  if (call_.type == CallClass::once && has_begun_ &&
      has_several_commands(string_field(call_.arguments, "script"))) {
    replay_.failed_script = replay_.session.vault.conceal(error.message);
  }
  if (change_) {
    change_->fail(error, has_finished_inner_effect_);
  }
  set_end(CallStatus::failed, std::optional<Json>(std::in_place, error.to_json()));
  if (const TracedCall* earlier = compare_read()) {
    return reuse(*earlier);
  }
  record();
  return std::nullopt;
}

void ReplayedCall::finish_inner_call(const CallSpec& spec, Json& result) {
  has_finished_inner_effect_ |= spec.effect != Effect::read && !spec.traced.reverts_nothing;
  if (inner_change_) {
    inner_change_->finish(nullptr, result);
  }
}

void ReplayedCall::fail_inner_call(const Error& error) {
  if (inner_change_) {
    inner_change_->fail(error, false);
  }
}

void ReplayedCall::interrupt() {
  if (!has_ended_ && !open_.empty()) {
    set_end(CallStatus::interrupted, std::nullopt);
    record();
  }
}

void ReplayedCall::record() {
  has_ended_ = true;
  replay_.has_reader |= call_.type == CallClass::read || call_.end.status == CallStatus::failed;
  bool is_recorded = false;
  for (const auto& [traced, effect] : open_) {
    replay::CallEnd end{.status = call_.end.status, .sequence = call_.end.sequence};
    if (traced == &replay_) {
      end = call_.end;
      is_recorded = true;
    }
    for (std::string& target : traced->tracer.end_effect(effect, std::move(end))) {
      traced->touched.insert(std::move(target));
    }
  }
  const bool is_in_journal =
      call_.type == CallClass::once && !in_lua_ && call_.end.status != CallStatus::failed;
  if (!is_recorded && !is_in_journal) {
    call_.is_skipped = call_.type == CallClass::once && !has_begun_;
    replay_.tracer.add(std::move(call_));
  }
}

}  // namespace runbook
