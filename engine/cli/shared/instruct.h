#pragma once
// Gives an instruction to whoever drives the run, or carries it out here if nobody does.

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>

#include "engine/base/advice.h"
#include "engine/base/clock.h"
#include "engine/operator/steering.h"
#include "engine/store/store.h"

namespace runbook {

struct InstructionContext {
  Clock& clock;
  Store& store;
  std::filesystem::path run_folder;  ///< must exist
  /// Called with one sentence when the driver takes more than 2 s. Must be set.
  std::function<void(const std::string&)> notice;
  std::chrono::milliseconds patience{60'000};  ///< with a driver that does not reply
};

struct InstructionResult {
  Sentence sentence;       ///< what was done
  bool by_driver = false;  ///< the run goes on with it
};

/// Returns what was done; it is durable then. Fails as steer() and the store do, and with
/// Error(run_locked) if the driver does not reply in time: a session may still do it.
InstructionResult instruct(const InstructionContext& with, Instruction instruction);

}  // namespace runbook
