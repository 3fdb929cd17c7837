#include "engine/journal/former_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/decided_calls.h"
#include "engine/journal/given_up.h"
#include "engine/journal/replaced_calls.h"

namespace runbook {
namespace {

std::string key_of(std::string_view primitive, std::string_view fingerprint) {
  std::string key(primitive);
  key.append(1, '\n').append(fingerprint);
  return key;
}

/// `path` is the first part of the old step's path that nobody has asked for.
bool is_gone(const SessionView& view, std::string_view path, const StepState& old,
             const NewStep& asked) {
  if (view.lists.contains(parent_path(path))) {
    return true;  // all that its each or parallel still has is known
  }
  const std::string_view name = last_segment(path);
  const std::vector<std::string_view> segments = path_segments(asked.path);
  const bool has_moved = std::ranges::find(segments, name) != segments.end();
  const NameUse use = view.use_of_name ? view.use_of_name(name) : NameUse{};
  if (has_moved) {
    return use.places < 2;  // the one place is the one that made the new path
  }
  const bool is_sibling = use.is_listed && old.body != 0 && old.body == asked.body;
  return use.places == 0 && !is_sibling;
}

bool has_one_between(const std::vector<Sequence>& events, Sequence from, Sequence to) {
  const auto next = std::ranges::upper_bound(events, from);
  return next != events.end() && *next < to;
}

/// It is, or lies in, an item that its each no longer has.
bool has_left_list(const RunState& state, const SessionView& view, std::string_view path) {
  for (; !path.empty(); path = parent_path(path)) {
    if (view.lists.contains(parent_path(path)) && !view.has_requested(state, path)) {
      return true;
    }
  }
  return false;
}

/// Whether the recipe had no such step when the call was made: the step is younger, or its name was
/// gone meanwhile.
bool is_new_since(const RunState& state, const StepState& step, Sequence call) {
  return was_edited_between(state, call, step.first_started) ||
         (was_edited_between(state, step.first_started, call) &&
          was_edited_between(state, call, step.started));
}

/// Returns whether an equal call would repeat this one without, or against, an operator's request.
bool may_be_repeated(const RunState& state, const CallState& call) {
  const bool counts =
      call.forgotten ? is_open_payment(state, call) : call.end != CallState::End::failed;
  return counts || deciding_step(state, call) != nullptr;
}

}  // namespace

bool was_edited_between(const RunState& state, Sequence from, Sequence to) {
  return has_one_between(state.edits, from, to);
}

bool is_left_behind(const RunState& state, const SessionView& view, const StepState& old,
                    const NewStep& asked) {
  const std::string_view path = old.path;
  if (is_ending(path) || view.has_requested(state, path)) {
    return false;
  }
  for (std::size_t end = path.find('/'); end != std::string_view::npos;
       end = path.find('/', end + 1)) {
    const std::string_view around = path.substr(0, end);
    if (view.has_requested(state, around) && !is_under(asked.path, around)) {
      const StepState* step = state.find_step(around);
      if (step == nullptr || !has_result(step->state)) {
        return false;
      }
      // --same has transferred all nested steps, even those that an edit has moved elsewhere.
      const bool has_inherited = is_named(state.said_same, around) &&
                                 was_edited_between(state, old.started, step->started);
      if (!view.changed.contains(around) && !has_inherited) {
        return false;
      }
    } else if (!view.has_requested(state, around) && !view.scopes.contains(around)) {
      return is_gone(view, around, old, asked);
    }
  }
  return is_gone(view, path, old, asked);
}

bool is_named(const std::vector<std::string>& said, std::string_view path) {
  return std::ranges::any_of(said, [&](const std::string& name) { return is_under(path, name); });
}

Error looks_former(std::string_view path, std::string_view old, std::string why) {
  const std::string step(path);
  while (last_segment(path) == last_segment(old) && !parent_path(path).empty() &&
         !parent_path(old).empty() && parent_path(path) != parent_path(old)) {
    path = parent_path(path);
    old = parent_path(old);
  }
  const std::string name = shell_word(path);
  Error error(Code::step_renamed, std::move(why),
              fmt::format("if renamed:  runbook resume --same {2}   (or set renamed_from = \"{0}\" "
                          "in the options of \"{1}\")\nif new:      runbook resume --new {2}   (or "
                          "use --accept-new to treat all such steps as new)",
                          old, path, name),
              Json{{"step", path}, {"renamed_from", old}});
  error.path = step;
  error.effect = EffectDone::none;
  return error;
}

FormerCalls::FormerCalls(const RunState& state) : edits_(state.edits.size()) {
  const Sequence edited = state.edits.empty() ? 0 : state.edits.back();
  for (std::uint32_t index = 0; index < state.calls.size(); ++index) {
    const CallState& call = state.calls[index];
    if ((call.begun < edited || !call.resource.empty()) && may_be_repeated(state, call)) {
      calls_[key_of(call.primitive, call.fingerprint)].push_back(index);
    }
  }
}

const CallState* FormerCalls::find(const RunState& state, const SessionView& view,
                                   const CallRequest& request) {
  const auto entry = calls_.find(key_of(request.primitive, request.fingerprint));
  const StepState* step = state.find_step(request.step);
  if (entry == calls_.end() || step == nullptr || is_ending(request.step)) {
    return nullptr;
  }
  std::vector<std::uint32_t>& same = entry->second;
  std::erase_if(same, [&](std::uint32_t index) {  // once asked for, a step is no candidate any more
    return view.has_requested(state, state.calls[index].step);
  });
  for (const std::uint32_t index : same) {
    const CallState& call = state.calls[index];
    const StepState* old = state.find_step(call.step);
    const bool was_edited = is_new_since(state, *step, call.begun);
    // Any equal call adopts or replaces such a payment, so a new key needs no question.
    const bool is_discarded = call.forgotten && old != nullptr && old->state == State::pending &&
                              decided_ancestor(state, call.step) == nullptr;
    const bool is_payment_of_item =
        !call.resource.empty() && !is_discarded &&
        has_one_between(state.starts, call.begun, step->first_started) &&
        has_left_list(state, view, call.step);
    if (may_be_repeated(state, call) && old != nullptr && (was_edited || is_payment_of_item) &&
        is_left_behind(state, view, *old, {request.step, step->body})) {
      return &call;
    }
  }
  return nullptr;
}

}  // namespace runbook
