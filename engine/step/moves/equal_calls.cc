#include "engine/step/moves/equal_calls.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/given_up.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/work_records.h"
#include "engine/step/fingerprint.h"
#include "engine/step/moves/work_accounting.h"
#include "engine/step/moves/work_status.h"

namespace runbook {
namespace {

void shorten_secret_names(Json& value, bool keeps_last_segment) {
  if (value.is_object() && value.contains("$secret") && value["$secret"].is_string()) {
    const std::string name = value["$secret"];
    value["$secret"] = keeps_last_segment ? std::string(last_segment(name)) : std::string();
  } else if (value.is_structured()) {
    for (Json& part : value) {
      shorten_secret_names(part, keeps_last_segment);
    }
  }
}

/// The names of a called recipe's secrets and handles begin with the path of its call.
Json with_short_names(const RunState& state, Json arguments, bool keeps_last_segment) {
  shorten_secret_names(arguments, keeps_last_segment);
  if (!arguments.is_object()) {
    return arguments;
  }
  for (const auto& entry : arguments.items()) {
    if (Json& value = entry.value(); value.is_string()) {
      const std::string name = value;
      if (entry.key() == "chain" || state.targets.contains(name)) {
        const bool is_kept = keeps_last_segment || entry.key() != "chain";
        value = is_kept ? std::string(last_segment(name)) : std::string();
      }
    }
  }
  return arguments;
}

std::string key_without_names(const RunState& state, const std::string& primitive,
                              const Json& arguments) {
  return primitive + '\n' + fingerprint(with_short_names(state, arguments, false));
}

}  // namespace

bool differ_only_in_scope(const RunState& state, const Json& one, const Json& other) {
  return one != other && with_short_names(state, one, true) == with_short_names(state, other, true);
}

EqualCalls& EqualCalls::of(Session& session) {
  if (!session.equal_calls) {
    session.equal_calls = std::make_shared<EqualCalls>(session);
  }
  return *session.equal_calls;
}

void EqualCalls::index() {
  edits_ = state_.edits.size();
  calls_.clear();
  for (std::uint32_t index = 0; index < state_.calls.size(); ++index) {
    const CallState& call = state_.calls[index];
    const bool precedes_edit = was_edited_between(state_, call.begun, state_.last + 1);
    if (is_ending(call.step) || (!precedes_edit && call.resource.empty())) {
      continue;
    }
    calls_[call.primitive + call.fingerprint].push_back(index);
    if (precedes_edit) {
      calls_[key_without_names(state_, call.primitive, call.arguments)].push_back(index);
    }
  }
}

/// A corrected file can give an item another key. Any equal call adopts or replaces a discarded
/// payment, so that needs no question.
bool EqualCalls::is_payment_of_former_item(const CallState& call, const StepState& own) const {
  const bool is_discarded = call.forgotten &&
                            state_.find_step(call.step)->state == State::pending &&
                            decided_ancestor(state_, call.step) == nullptr;
  const auto next_start = std::ranges::upper_bound(state_.starts, call.begun);
  return !call.resource.empty() && !is_discarded && next_start != state_.starts.end() &&
         *next_start < own.first_started && has_left_list(session_, call.step);
}

/// Returns whether a function that is replayed, and is unchanged, still has the call.
bool EqualCalls::is_in_unchanged_step(const CallState& call) {
  const StepState& old = *state_.find_step(call.step);
  if (records::kDroppedCall.exists(state_, call.step, std::to_string(call.begun)) ||
      !has_work_status(state_, old, "") || (call.forgotten && !has_operator_decision(old))) {
    return false;
  }
  for (std::string_view path = call.step; !path.empty(); path = parent_path(path)) {
    const StepState* holder = state_.find_step(path);
    if (holder == nullptr || holder->attempts == 0) {
      continue;
    }
    const bool is_kept = has_recorded_end(state_, *holder) && !has_changed_code(session_, *holder);
    if (session_.view.requested.contains(holder, path)) {
      return is_kept;
    }
    const ExpectedRequest* later =
        is_kept ? WorkAccounting::of(session_).expected().find(path) : nullptr;
    if (later != nullptr && later->body == holder->body) {
      return true;
    }
  }
  return false;
}

/// The items of one `each` run the same function, so each of them makes its own calls.
bool EqualCalls::are_in_sibling_items(const StepState& one, const StepState& other) {
  std::string_view left = one.path;
  std::string_view right = other.path;
  if (is_under(left, right) || is_under(right, left)) {
    return false;
  }
  while (!is_under(right, parent_path(left))) {
    left = parent_path(left);
  }
  while (parent_path(right) != parent_path(left)) {
    right = parent_path(right);
  }
  const StepState* first = state_.find_step(left);
  const StepState* second = state_.find_step(right);
  if (first == nullptr || second == nullptr || first->kind != Kind::item ||
      second->kind != Kind::item) {
    return false;
  }
  if (first->body == second->body) {
    return true;
  }
  // Either the function was edited, or they are branches of `parallel`.
  const ExpectedRequest* now = WorkAccounting::of(session_).expected().find(left);
  return now == nullptr || now->body == second->body;
}

EqualCall EqualCalls::find_among(std::vector<std::uint32_t>& calls, const CallRequest& request) {
  const StepState& own = *state_.find_step(request.step);
  std::erase_if(calls, [this](std::uint32_t index) {
    const CallState& call = state_.calls[index];
    return reached_.contains(call.begun) || !may_be_repeated(state_, call);
  });
  std::unordered_set<const StepState*> missing;
  if (!calls.empty()) {
    const std::vector<const StepState*> found = WorkAccounting::of(session_).find(request.step);
    missing.insert(found.begin(), found.end());
  }
  for (const std::uint32_t index : calls) {
    const CallState& call = state_.calls[index];
    const StepState& old = *state_.find_step(call.step);
    const bool is_removed = has_work_status(state_, old, records::kRemovedWork) &&
                            was_edited_between(state_, call.begun, state_.last + 1) &&
                            !session_.view.requested.contains(&old, old.path);
    if (&old != &own &&
        (missing.contains(&old) || is_removed || is_payment_of_former_item(call, own))) {
      return {&call, true};
    }
  }
  const bool is_retry = std::ranges::any_of(own.calls, [&](std::uint32_t index) {
    const CallState& call = state_.calls[index];
    return call.fingerprint == request.fingerprint && call.occurrence == request.occurrence;
  });
  for (const std::uint32_t index : is_retry ? std::vector<std::uint32_t>() : calls) {
    const CallState& call = state_.calls[index];
    const StepState& old = *state_.find_step(call.step);
    if (&old != &own && was_edited_between(state_, call.begun, state_.last + 1) &&
        !are_in_sibling_items(old, own) && !is_in_unchanged_step(call)) {
      return {&call, false};
    }
  }
  std::erase_if(calls, [this](std::uint32_t index) {  // keeps a long loop of equal calls linear
    const CallState& call = state_.calls[index];
    return (!state_.edits.empty() || session_.view.has_requested(state_, call.step)) &&
           is_in_unchanged_step(call);
  });
  return {};
}

EqualCall EqualCalls::find(const CallRequest& request, const Json& arguments) {
  if (is_ending(request.step)) {
    return {};
  }
  if (edits_ != state_.edits.size()) {
    index();
  }
  std::vector<std::string> keys{request.primitive + request.fingerprint};
  if (!state_.edits.empty() && !calls_.empty()) {
    keys.push_back(key_without_names(state_, request.primitive, arguments));
  }
  EqualCall found;
  for (const std::string& key : keys) {
    if (const auto equal = calls_.find(key); equal != calls_.end() && !found.is_step_missing) {
      const EqualCall next = find_among(equal->second, request);
      found = next.is_step_missing || found.call == nullptr ? next : found;
    }
  }
  return found;
}

}  // namespace runbook
