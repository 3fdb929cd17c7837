#include "engine/journal/run_state.h"

#include <algorithm>

namespace runbook {

bool PathOrder::operator()(std::string_view left, std::string_view right) const {
  const auto [l, r] = std::ranges::mismatch(left, right);
  if (l == left.end() || r == right.end()) {
    return l == left.end() && r != right.end();
  }
  if (*l == '/' || *r == '/') {
    return *l == '/';
  }
  return static_cast<unsigned char>(*l) < static_cast<unsigned char>(*r);
}

std::vector<const CallState*> RunState::calls_of(const StepState& step) const {
  std::vector<const CallState*> found;
  for (const std::uint32_t index : step.calls) {
    if (!calls[index].forgotten) {
      found.push_back(&calls[index]);
    }
  }
  return found;
}

std::vector<const CallState*> RunState::open_calls_of(std::string_view path) const {
  std::vector<const CallState*> found;
  for (const std::uint32_t index : open_calls) {
    if (calls[index].step == path) {
      found.push_back(&calls[index]);
    }
  }
  return found;
}

bool is_ending(std::string_view path) {
  const std::string_view first = path.substr(0, path.find('/'));
  return first == "finally" || first == "on_fail" || first == "undo";
}

bool has_result_or_failed_mark(const StepState& step) {
  return has_result(step.state) || (step.state == State::failed && step.marked);
}

bool has_operator_decision(const StepState& step) {
  return step.state == State::skipped ? step.is_skipped_by_operator
                                      : step.marked && has_result_or_failed_mark(step);
}

}  // namespace runbook
