#include "engine/step/replay/replayed_call.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "engine/base/text/shown_text.h"
#include "engine/step/replay/applied_plan.h"
#include "engine/step/replay/changed_field.h"
#include "engine/step/replay/conflict_details.h"
#include "engine/step/replay/file_conversion.h"
#include "engine/step/replay/overwritten_edits.h"
#include "engine/step/replay/rollback_watch.h"
#include "engine/step/replay/rules/targets.h"
#include "engine/step/replay/temporary_path.h"
#include "engine/step/replay/trace_history.h"

namespace runbook {
namespace {

using replay::CallClass;
using replay::CallStatus;
using replay::TracedCall;

/// Ends the key of an fs.temp call that got another directory than in an earlier attempt.
constexpr const char* kNewDirectory = " new";

CallClass class_of(Effect effect) {
  if (effect == Effect::once) {
    return CallClass::once;
  }
  return effect == Effect::idempotent ? CallClass::idempotent : CallClass::read;
}

}  // namespace

bool ReplayedCall::is_traced(const Session& session, const Scope& scope) {
  const bool only_replays = session.dry_run != nullptr || session.settings.replay_only;
  return scope.mode == Mode::act && scope.in_step() && !session.settings.trace_folder.empty() &&
         (!only_replays || scope.attempt->replay);
}

ReplayedCall::ReplayedCall(Session& session, Attempt& attempt, CallSpec& spec)
    : replay_(AttemptReplay::of(session, attempt)),
      in_lua_(!spec.run),
      can_preview_(spec.traced.changes_nothing),
      reports_change_(spec.traced.reports_change),
      nested_steps_(attempt.nested_steps) {
  call_.type = class_of(spec.effect);
  call_.primitive = spec.primitive;
  call_.site = std::move(spec.traced.site);
  call_.time = session.loop.clock().now();
  call_.sequence = session.state().last;
  call_.reverts_nothing = spec.traced.reverts_nothing;
  call_.traits = spec.traced.traits;
  call_.describe = std::move(spec.traced.describe);
  if (spec.effect == Effect::once && !in_lua_) {
    const auto& identity = once_calls_.emplace_back(spec.primitive, spec.fingerprint());
    call_.key =
        fmt::format("{} {} {}", identity.first, identity.second, attempt.occurrences[identity]);
    call_.arguments = spec.arguments;
  } else {
    call_.arguments = std::move(spec.arguments);
  }
  if (spec.effect == Effect::idempotent) {
    change_.emplace(replay_, call_, spec);
  }
}

ReplayedCall::ReplayedCall(Session& session, Attempt& attempt, const std::string& failed_path)
    : replay_(AttemptReplay::of(session, attempt)), nested_steps_(attempt.nested_steps) {
  static constexpr ReplayTraits kNoTraits;
  call_.type = CallClass::failed_step;
  call_.key = fmt::format("step \"{}\"", failed_path.substr(attempt.path.size() + 1));
  call_.primitive = call_.key;
  call_.traits = &kNoTraits;
}

std::optional<Json> ReplayedCall::replay() {
  replay_.check_used_fields();
  CallTracer& tracer = replay_.tracer;
  if (!call_.traits->source.empty()) {
    tracer.locate(call_);
    tracer.targets.watch(call_.source);
    call_.source_stamp = tracer.targets.stamp_of(call_.source);
  }
  if (replay_.has_earlier_calls()) {
    tracer.identify(call_);
    earlier_ = replay_.match(call_.key);
  }
  if (replay_.session.settings.replay_only) {
    return replay_for_undo();
  }
  if (earlier_ != nullptr && earlier_->caught != nullptr && !call_.reverts_nothing) {
    if (resolve(StopKind::caught_failure, kAllChanges, *earlier_->caught,
                "{} is about to be retried, although the step caught its failure and continued "
                "with other side effects",
                true)) {
      return reuse(*earlier_->caught);
    }
    RollbackWatch::of(replay_.session).resolve_new_branch(replay_.attempt, *earlier_->caught);
  }
  if (call_.type != CallClass::idempotent || !replay_.has_earlier_calls()) {
    return std::nullopt;
  }
  std::optional<Json> kept = replay_change();
  if (!kept && !has_conflict_) {
    kept = resolve_overwritten_edit();
  }
  if (!kept && !earlier_directory().empty() && !must_keep_temporary_path(replay_, call_.target)) {
    call_.target.clear();
  }
  return kept;
}

std::optional<Json> ReplayedCall::replay_for_undo() {
  const TracedCall* latest = earlier_ == nullptr ? nullptr : earlier_->latest;
  if (const replay::EarlierCall* renewed = replay_.match(call_.key + kNewDirectory)) {
    latest = std::max(latest, renewed->latest, std::less<>());  // both point into the trace
  }
  if (latest != nullptr && latest->end.has_value) {
    return reuse(*latest);
  }
  // The journal has once calls. A read is made again, and compared with its digest.
  const bool may_read =
      call_.type == CallClass::read && (latest != nullptr || call_.reverts_nothing);
  if (!may_read && !in_lua_ && call_.type != CallClass::once) {
    throw RecordEnds();
  }
  return std::nullopt;
}

std::optional<Json> ReplayedCall::replay_change() {
  // In another branch, the count of fs.temp calls may lead to the directory of other work.
  if (call_.traits->is_temporary && !replay_.misread.empty()) {
    call_.key += kNewDirectory;
    return std::nullopt;
  }
  if (const TracedCall* same = find_unchanged_conversion(replay_, call_, earlier_)) {
    // Without a kept result, the command writes the same content again.
    return same->end.has_value ? std::make_optional<Json>(reuse(*same)) : std::nullopt;
  }
  const replay::EarlierCall* earlier = earlier_;
  if (earlier == nullptr || earlier->follower == nullptr) {
    if (const replay::EarlierCall* other = replay_.match_by_position(call_)) {
      earlier = other;
    }
  }
  if (earlier == nullptr || earlier->finished == nullptr) {
    return std::nullopt;
  }
  const TracedCall& finished = *earlier->finished;
  call_.target = finished.target;
  std::error_code unknown;
  if (call_.traits->is_temporary && !std::filesystem::exists(call_.target, unknown)) {
    return std::nullopt;
  }
  replay::PresentCall present = replay_.present(call_);
  present.is_identical = earlier == earlier_;
  present.is_temporary = call_.traits->is_temporary;
  const replay::Verdict verdict = judge_change(*earlier, present);
  bool is_kept = verdict == replay::Verdict::keep;
  if (present.is_identical && overwrites_export(replay_.trace, finished, call_.arguments)) {
    is_kept = resolve(StopKind::repeated_change, kOverwrittenExport, finished,
                      "{} is about to overwrite its stdout_file, although the step has made other "
                      "changes since it was written",
                      true);
  } else if (verdict == replay::Verdict::changed_source) {
    call_.keeps_record = true;
    is_kept = resolve(StopKind::changed_read, call_.key, finished,
                      "{} is about to copy its source again, which the step may have changed since",
                      is_in_place(*earlier, present));
  } else if (verdict == replay::Verdict::repeated_change) {
    const OnReplay policy = replay_.conflicts.policy_for(kAllChanges, true);
    if (policy != OnReplay::reuse && find_applied_plan(replay_, call_) != nullptr) {
      return std::nullopt;  // the new plan shows whether the applied one is still right
    }
    if (can_preview_ && policy == OnReplay::ask) {
      conflicting_ = earlier;
      return std::nullopt;
    }
    return resolve_repeated_change(*earlier);
  }
  if (!is_kept) {
    return std::nullopt;
  }
  call_.key = finished.key;
  return reuse(finished);
}

std::optional<Json> ReplayedCall::replay_after_preview(bool is_unchanged) {
  if (is_unchanged) {
    return std::nullopt;
  }
  return resolve_repeated_change(*conflicting_);
}

std::optional<Json> ReplayedCall::resolve_repeated_change(const replay::EarlierCall& earlier) {
  const TracedCall& finished = *earlier.finished;
  const bool is_identical = &earlier == earlier_;
  const bool may_be_inserted =
      !is_identical && call_.target.empty() && replay_.is_edited_since(finished.sequence);
  if (!resolve(StopKind::repeated_change, may_be_inserted ? kEditedCall + call_.key : kAllChanges,
               finished, repeated_change_text(replay_.trace, earlier.follower, is_identical), true,
               earlier.follower)) {
    return std::nullopt;
  }
  RollbackWatch::of(replay_.session).resolve_skipped_change(replay_.attempt, finished);
  call_.key = finished.key;
  return reuse(finished);
}

std::optional<Json> ReplayedCall::resolve_overwritten_edit() {
  const TracedCall* finished = find_overwriting_repeat(replay_, call_, earlier_);
  if (finished == nullptr) {
    return std::nullopt;
  }
  Session& session = replay_.session;
  const std::string subject = kOverwrittenEdit + replay_.tracer.stored.hash_of(Json(call_.target));
  if (!resolve(StopKind::repeated_change, subject, *finished,
               "{} is about to be repeated, and would overwrite an edit from outside the step",
               true)) {
    return std::nullopt;
  }
  RollbackWatch::of(session).resolve_skipped_change(replay_.attempt, *finished);
  replay_.match(finished->key);
  call_.key = finished->key;
  return reuse(*finished);
}

bool ReplayedCall::retries_failure() const {
  return earlier_ != nullptr && earlier_->latest != nullptr &&
         earlier_->latest->end.status == CallStatus::failed && once_calls_.size() == 1 &&
         (earlier_->caught == nullptr ||
          replay_.conflicts.answer_for(kAllChanges) == OnReplay::repeat);
}

std::string ReplayedCall::earlier_directory() const {
  return call_.traits->is_temporary && replay_.session.dry_run == nullptr ? call_.target : "";
}

bool ReplayedCall::resolve(StopKind kind, const std::string& subject, const TracedCall& earlier,
                           const std::string& problem, bool can_reuse, const TracedCall* follower) {
  has_conflict_ = true;
  const Session& session = replay_.session;
  const auto details = [&] {
    std::string lines = call_details(session, earlier, call_);
    if (call_.type == CallClass::read) {
      lines += result_details(session, earlier, call_);
    }
    lines += later_effects_details(session, replay_.attempt.path, replay_.trace, earlier);
    if (subject == kAllChanges && replay_.conflicts.policy_for(subject, true) == OnReplay::ask) {
      lines += covered_changes_details(session, replay_.conflicting_changes_after(earlier));
    }
    return lines;
  };
  const TracedCall backup{.primitive = "fs.copy"};  // the only later work that is not a follower
  const TracedCall& later = follower == nullptr ? backup : *follower;
  ReplayConflict conflict{.kind = kind,
                          .call = call_.name(),
                          .text = fmt::format(fmt::runtime(problem), call_.name(), later.name()),
                          .can_reuse = can_reuse && earlier.end.has_value};
  conflict.headline = fmt::format(fmt::runtime(problem), command_and_site(session, call_),
                                  command_and_site(session, later));
  if (call_.type == CallClass::read) {
    conflict.earlier = short_result(session, earlier);
    conflict.present = short_result(session, call_);
    conflict.prefers_repeat = has_led_to_fail(replay_.trace, earlier);
  } else if (conflict.kind == StopKind::repeated_change && subject != kOverwrittenExport &&
             !subject.starts_with(kOverwrittenEdit)) {
    conflict.prefers_repeat = precedes_only_reaction(replay_.trace, earlier);
  }
  if (earlier_ != nullptr && (call_.type == CallClass::read || &earlier == earlier_->caught)) {
    conflict.prefers_repeat |= has_failed_after_reuse(replay_.trace, earlier_->latest);
  }
  const bool is_reused = replay_.conflicts.resolve(conflict, subject, details);
  if (!is_reused && conflict.kind == StopKind::changed_read) {
    replay_.misread.insert(call_.source.empty() ? call_.target : call_.source);
  }
  return is_reused;
}

Json ReplayedCall::reuse(const TracedCall& earlier) {
  if (call_.end.status == CallStatus::open) {
    restore_counters(replay_.session.state(), replay_.attempt, earlier.end.counters);
  }
  replay_.attempt.has_recorded_values = true;
  call_.is_skipped = true;
  call_.end = earlier.end;
  has_ended_ = true;
  replay_.tracer.add(std::move(call_));
  if (earlier.end.status == CallStatus::failed) {
    throw Error::from_json(earlier.end.value).with_effect(EffectDone::none);
  }
  return earlier.end.value;
}

void ReplayedCall::add_inner_call(const CallSpec& spec) {
  has_inner_effect_ |= spec.effect != Effect::read && !spec.traced.reverts_nothing;
  if (spec.effect == Effect::once) {
    once_calls_.emplace_back(spec.primitive, spec.fingerprint());
  }
  const auto changes = spec.arguments.find("changes");  // an option of process.run
  if (changes != spec.arguments.end() && *changes == call_.primitive && change_) {
    change_->note_certain_change(earlier_);
  }
  inner_change_.reset();
  if (reports_change_ && spec.effect == Effect::idempotent) {  // the body may use the field too
    inner_call_.primitive = call_.primitive + "/" + spec.primitive;
    inner_call_.traits = spec.traced.traits;
    inner_call_.arguments = spec.arguments;
    inner_call_.target.clear();
    inner_change_.emplace(replay_, inner_call_, spec);
  }
}

bool ReplayedCall::begin_effect() {
  if (inner_change_) {
    inner_change_->begin(nullptr);
  }
  // A new temporary directory affects nothing, and its path is not known yet.
  const bool is_new_directory = call_.traits->is_temporary && call_.target.empty();
  if (call_.type == CallClass::read || (in_lua_ && !has_inner_effect_) || is_new_directory ||
      replay_.session.dry_run != nullptr || std::exchange(has_begun_, true)) {
    return false;
  }
  if (!call_.reverts_nothing) {
    RollbackWatch::of(replay_.session).note_effect(replay_.attempt, call_.name());
  }
  if (change_) {
    change_->begin(earlier_);
  }
  replay_.has_reader |= call_.type == CallClass::idempotent && call_.traits->key.empty() &&
                        (call_.traits->file.empty() || !call_.source.empty());
  if (replay_.tracer.is_active()) {
    replay_.tracer.identify(call_);
    const TracedCall& traced = call_;
    open_.emplace_back(&replay_, replay_.tracer.begin_effect(traced));
  }
  for (Attempt* outer = replay_.attempt.parent; outer != nullptr; outer = outer->parent) {
    if (outer->replay && outer->replay->tracer.is_active()) {
      replay_.tracer.locate(call_);
      open_.emplace_back(outer->replay.get(), outer->replay->tracer.begin_effect(
                                                  nested_form(call_, replay_.attempt, *outer)));
    }
  }
  return !open_.empty();
}

Task<void> ReplayedCall::save() {
  for (const auto& open : open_) {
    co_await open.first->tracer.save();
  }
}

bool ReplayedCall::ends_in_journal() const {
  return !open_.empty() && !call_.traits->key.empty();
}

}  // namespace runbook
