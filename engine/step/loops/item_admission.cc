#include "engine/step/loops/item_admission.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "engine/base/path.h"

namespace runbook {
namespace {

bool item_has_open_call(const RunState& state, const std::string& path) {
  return std::ranges::any_of(state.open_calls, [&](std::uint32_t index) {
    return is_under(state.calls[index].step, path);
  });
}

bool item_stopped_at_conflict(const StepState& item) {
  const Json error = item.value.empty() ? Json() : item.value.parse();
  return error.contains("detail") && error.at("detail").contains("conflict");
}

}  // namespace

Task<bool> ItemAdmission::admit(const std::string& path, Body& body) {
  const StepState* item = session_.state().find_step(path);
  const State state = item == nullptr ? State::pending : item->state;
  if (item != nullptr && (state == State::interrupted || state == State::unknown)) {
    if (item_stopped_at_conflict(*item)) {
      unresolved_.insert(path);
    } else if (item_has_open_call(session_.state(), path)) {
      unresolved_.insert(path);
      body = [this, path, inner = std::move(body)](Scope& scope) {
        if (!item_has_open_call(session_.state(), path)) {
          release(path);
        }
        return inner(scope);
      };
    }
    co_return true;
  }
  while (!is_closed_ && !unresolved_.empty() && !has_result(state)) {
    resolved_.close();
    session_.waiting->end_thread();  // the session must still stop if those items reach a gate
    co_await resolved_.wait(nullptr);
    session_.waiting->begin_threads(1);
  }
  co_return !is_closed_;
}

void ItemAdmission::release(const std::string& path) {
  if (unresolved_.erase(path) != 0 && unresolved_.empty()) {
    resolved_.open();
  }
}

}  // namespace runbook
