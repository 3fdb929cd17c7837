#include "modules/process/creation_memory.h"

namespace runbook::command {
namespace {

std::string creation_key(const std::string& key) {
  return "process." + key;
}

}  // namespace

bool is_creation_discarded(Call& call, const std::string& key) {
  return call.attempt() > 1 && !call.recall(Memory::run, creation_key(key)).is_null() &&
         call.recall(Memory::step, creation_key(key)).is_null();
}

Task<void> remember_creation(Call& call, std::string key, bool was_executed) {
  if (!call.intents().empty() || call.attempt() == 0 ||
      effect_by_options(call.options()) == Effect::read) {
    co_return;
  }
  key = creation_key(key);
  if (was_executed || !call.recall(Memory::run, key).is_null()) {
    co_await call.remember(Memory::step, key, true);
    co_await call.remember(Memory::run, key, true);
  }
}

}  // namespace runbook::command
