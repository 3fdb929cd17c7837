#pragma once
// Finds another step's earlier call that a once call is about to repeat. A call is identified by
// its step, so an edit that moves it would make it a second time.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "engine/step/session.h"

namespace runbook {

/// Returns whether the arguments differ, but only in the called recipes that their secrets and
/// handles belong to.
bool differ_only_in_scope(const RunState& state, const Json& one, const Json& other);

struct EqualCall {
  const CallState* call = nullptr;
  bool is_step_missing = false;  ///< otherwise the call may have left a step that still exists
};

class EqualCalls {
 public:
  explicit EqualCalls(Session& session) : session_(session), state_(session.state()) {}
  static EqualCalls& of(Session& session);

  /// Notes that the call's own step has reached it again.
  void note_reached(const CallState& call) { reached_.insert(call.begun); }
  /// The names of secrets and handles do not count. Without an edit, only the payment of an item
  /// that has left its list is found.
  EqualCall find(const CallRequest& request, const Json& arguments);

 private:
  void index();
  EqualCall find_among(std::vector<std::uint32_t>& calls, const CallRequest& request);
  bool is_payment_of_former_item(const CallState& call, const StepState& own) const;
  bool is_in_unchanged_step(const CallState& call);
  bool are_in_sibling_items(const StepState& one, const StepState& other);

  Session& session_;
  const RunState& state_;
  std::optional<std::size_t> edits_;  ///< for which `calls_` was built
  std::unordered_map<std::string, std::vector<std::uint32_t>> calls_;
  std::unordered_set<Sequence> reached_;
};

}  // namespace runbook
